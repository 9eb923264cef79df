/** The `schema-migration` system: its designs, parameters and workload. README.md explains it. */
import * as fc from "fast-check"
import { defineSystem, facts, itemSet } from "#simulator/kit"
import { counterexamples } from "./counterexamples.ts"
import { application, Calls, columnsAgree, migrator, Recovered, StepDone, store } from "./expand-contract.ts"
import { invariants, writes } from "./invariants.ts"
import { messageLabels, metrics } from "./view.ts"

/** Random calls use at most 5 rows, so that they contend. */
const orderBelow = (orders: number) => fc.nat({ max: Math.min(5, orders) - 1 })

export const schemaMigration = defineSystem({
  name: "schema-migration",
  description: "An online schema migration (expand and contract) replaces a column while the table is in use.",
  parameters: {
    clients: { description: "Number of application instances", min: 1, max: 4, default: 2 },
    orders: { description: "Number of rows in the orders table", min: 1, max: 2000, default: 12 },
    batch: { description: "Number of rows in a backfill batch", min: 1, max: 2000, default: 3 },
    fill: { description: "Lock time for each row of a backfill batch, in ms", min: 0, max: 100, default: 2 },
    pause: {
      description: "Pause between backfill batches and between migration steps, in ms",
      min: 0,
      max: 10_000,
      default: 40,
    },
  },
  designs: {
    migrate: {
      description: "In which order does an online schema migration run its steps?",
      values: {
        "dual-write-first":
          "The migration starts dual writes, backfills, verifies, switches reads, and then drops the old column.",
        "backfill-first": {
          description: "The backfill runs before dual writes start.",
          breaks: ["old-and-new-shape-agree"],
        },
        "contract-first": {
          description: "The old column is dropped as soon as the backfill ends.",
          breaks: ["every-release-works"],
        },
        script: {
          description: "One script runs the whole migration and keeps its progress only in memory.",
          breaks: ["the-migration-ends"],
        },
      },
    },
    constraint: {
      description: "How is the NOT NULL constraint added to the new column?",
      values: {
        validated: "Rows are validated online first, so adding the NOT NULL constraint is instant.",
        "at-once": {
          description: "Adding NOT NULL blocks all writes while the database scans every row.",
          breaks: ["migration-does-not-block-writes"],
        },
      },
    },
    neighbour: {
      description: "How does another team's service read the migrated table?",
      values: {
        view: "The other service reads a database view that keeps the old schema.",
        table: {
          description: "The other service reads the table directly, and is not updated when its columns change.",
          breaks: ["other-services-keep-working"],
        },
      },
    },
  },
  counterexamples,
  // The migrator keeps no state, so it may lose its disk.
  nodes: { store, migrator: { names: ["ops"], program: migrator, damages: ["wipe"] } },
  clients: "clients",
  calls: Calls,
  client: application,
  arbitraries: {
    price: ({ orders }) => fc.record({ order: orderBelow(orders), euros: fc.integer({ min: 1, max: 99 }) }),
    quote: ({ orders }) => fc.record({ order: orderBelow(orders) }),
    bill: ({ orders }) => fc.record({ order: orderBelow(orders) }),
  },
  weights: { price: 5, quote: 3, bill: 2 },
  invariants,
  leads: facts(Recovered).map(() => ""),
  state: {
    "rows filled": itemSet(
      // The old column stops being written and is then dropped, so only the price that a client wrote shows that a row is wrong.
      writes.map(({ order, row, price }) => {
        if (row.cents === null) return { [order]: null }
        if (price !== undefined) return { [order]: row.cents === 100 * price ? "here" : "wrong" }
        return columnsAgree(row) ? { [order]: "here" } : undefined
      }),
    ),
  },
  labels: messageLabels,
  metrics,
  turningPoints: facts(StepDone),
  tolerates: { drift: 200_000, jump: 10_000 },
})
