/** Lost update: two transactions read the same counter, and the second write overwrites the first. */
import * as fc from "fast-check"
import { defineScenario, Invariant } from "snowglobe"
import { defineNodeSystem } from "snowglobe/node"
import { postgres } from "snowglobe/postgres"
import { storm } from "../storm.ts"

const system = defineNodeSystem({
  name: "lost-update",
  description: "Clients take invoice numbers from a counter in Postgres.",
  designs: {
    counter: {
      values: {
        "for-update": "The read locks the row with FOR UPDATE.",
        "repeatable-read": "The transaction runs at REPEATABLE READ, and the client retries it after a conflict.",
        unlocked: { description: "The read takes no lock, at READ COMMITTED.", breaks: ["unique"] },
      },
    },
  },
  nodes: { db: postgres({ setup: "CREATE TABLE counter AS SELECT 0 AS n" }) },
  calls: { next: fc.constant(null) },
  client: "./client.ts",
  invariants: ({ successes }) => ({
    unique: Invariant.atMostOnce(
      "No invoice number is issued twice.",
      successes("next").map(({ response }) => `invoice ${response}`),
    ),
  }),
})

export const lostUpdate = defineScenario({ system, storm })
