/** Write skew: each of two doctors sees that the other is on call, and both leave. */
import * as fc from "fast-check"
import { always, defineScenario } from "snowglobe"
import { defineNodeSystem } from "snowglobe/node"
import { postgres } from "snowglobe/postgres"
import { storm } from "../storm.ts"

const doctor = fc.constantFrom("Alice", "Bob")

const system = defineNodeSystem({
  name: "write-skew",
  description: "Two doctors share an on-call schedule in Postgres.",
  designs: {
    isolation: {
      values: {
        serializable: "The transaction runs at SERIALIZABLE, and the client retries it after a conflict.",
        "repeatable-read": { description: "The transaction runs at REPEATABLE READ.", breaks: ["covered"] },
      },
    },
  },
  nodes: {
    db: postgres({
      setup: `CREATE TABLE doctors (name text PRIMARY KEY, on_call boolean);
              INSERT INTO doctors VALUES ('Alice', true), ('Bob', true)`,
      watch: { "on call": "SELECT name FROM doctors WHERE on_call ORDER BY name" },
    }),
  },
  calls: { leave: doctor, join: doctor },
  client: "./client.ts",
  invariants: ({ facts }) => ({
    covered: always("At least 1 doctor is on call.", ({ on, check }) =>
      on(facts("on call"), (rows) => check((rows as unknown[]).length > 0, () => "no doctor is on call")),
    ),
  }),
})

export const writeSkew = defineScenario({ system, storm })
