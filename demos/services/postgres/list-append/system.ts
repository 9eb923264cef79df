/** Random transactions append to lists and read them. The isolation checker shows what each level of Postgres allows. */
import * as fc from "fast-check"
import { defineScenario } from "snowglobe"
import { defineNodeSystem } from "snowglobe/node"
import { postgres } from "snowglobe/postgres"
import { storm } from "../storm.ts"
import { isolatedAt } from "./invariant.ts"
import type { Step } from "./steps.ts"

const setup = `
  CREATE TABLE lists (key text PRIMARY KEY, list text[] DEFAULT '{}');
  INSERT INTO lists VALUES ('x'), ('y')`

const step = fc.constantFrom<Step>("read x", "read y", "append x", "append y")

const system = defineNodeSystem({
  name: "list-append",
  description: "Transactions append to two lists in Postgres, and read them.",
  designs: {
    isolation: {
      values: {
        serializable: "Transactions run at SERIALIZABLE.",
        "repeatable-read": { description: "Transactions run at REPEATABLE READ.", breaks: ["serializable"] },
        "read-committed": {
          description: "Transactions run at READ COMMITTED.",
          breaks: ["snapshot-isolation", "serializable"],
        },
        autocommit: {
          description: "The client sends no BEGIN, so each statement commits on its own.",
          breaks: ["read-committed", "snapshot-isolation", "serializable"],
        },
      },
    },
  },
  nodes: { db: postgres({ setup }) },
  calls: { transact: fc.array(step, { minLength: 2, maxLength: 4 }) },
  client: "./client.ts",
  clients: 4,
  invariants: (events) => ({
    "read-committed": isolatedAt("read-committed", events),
    "snapshot-isolation": isolatedAt("snapshot-isolation", events),
    serializable: isolatedAt("serializable", events),
  }),
})

export const listAppend = defineScenario({ system, storm })
