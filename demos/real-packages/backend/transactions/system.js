/** A ledger writes to Postgres through one of five libraries, with a timeout of 500 ms for each statement. */
import * as fc from "fast-check"
import { Events } from "snowglobe"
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
          breaks: ["committed"],
        },
      },
    },
  },
  nodes: { db: postgres({ setup: schema, watch: { ids: "SELECT DISTINCT id FROM entries ORDER BY id" } }) },
  calls: { transfer: fc.constant(null), deposit: fc.constant(null) },
  client: "./client.js",
  invariants: ({ facts, successes, noLostWrites }) => ({
    committed: noLostWrites(
      "Every acknowledged write is committed.",
      Events.merge(successes("transfer"), successes("deposit")).map(({ id }) => id),
      facts("ids").map((rows) => rows.map(({ id }) => id)),
    ),
  }),
})
