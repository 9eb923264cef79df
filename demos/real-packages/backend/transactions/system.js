/** A ledger writes to Postgres through one of five libraries, with a timeout of 500 ms for each statement. */
import * as fc from "fast-check"
import { always, Events } from "snowglobe"
import { defineNodeSystem } from "snowglobe/node"
import { postgres } from "snowglobe/postgres"
import { schema } from "./ledger.js"

export const transactions = defineNodeSystem({
  name: "transactions",
  description: "A transfer writes two rows in a transaction, and a deposit writes one row without a transaction.",
  designs: {
    library: {
      values: {
        drizzle: "The ledger uses Drizzle.",
        knex: "The ledger uses Knex.",
        kysely: "The ledger uses Kysely.",
        prisma: "The ledger uses Prisma with its adapter for pg.",
        typeorm: "The ledger uses TypeORM.",
      },
    },
    timeout: {
      values: {
        statement: "With statement_timeout, the server cancels a slow statement.",
        query: {
          description: "With query_timeout, the driver stops waiting, and the connection can stay in its transaction.",
          breaks: ["committed", "kept"],
        },
      },
    },
  },
  nodes: { db: postgres({ setup: schema, watch: { ids: "SELECT DISTINCT id FROM entries ORDER BY id" } }) },
  calls: { transfer: fc.constant(null), deposit: fc.constant(null) },
  client: "./client.js",
  invariants: ({ facts, successes, noLostWrites }) => {
    const acknowledged = Events.merge(successes("transfer"), successes("deposit")).map(({ id }) => id)
    const stored = facts("ids").map((rows) => rows.map(({ id }) => id))
    return {
      // A later transaction on the same connection can commit the write by chance, so this fails more often than `kept`.
      committed: always("A write is committed when it is acknowledged.", ({ on, check }) => {
        let ids = []
        on(stored, (latest) => {
          ids = latest
        })
        on(acknowledged, (id) => check(ids.includes(id), () => `${id} is acknowledged, but not committed`))
      }),
      kept: noLostWrites("Every acknowledged write is stored in the end.", acknowledged, stored),
    }
  },
})
