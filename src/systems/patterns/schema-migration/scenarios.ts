/** The scenarios of the `schema-migration` system. */
import { defineScenario, every, type Scenario, type ScriptCall } from "#simulator/run"
import * as cards from "./cards.ts"
import { schemaMigration } from "./index.ts"

const request = (at: number, client: number, call: ScriptCall["call"]): ScriptCall => ({ at, client, call })

/**
 * A migration adds a nullable column and backfills it in batches, while the application keeps writing the old column.
 * This scenario has 20 batches, where a large table needs 20,000. Each holds its locks for 100 ms, with a pause of 1 s
 * between batches.
 */
const backfillBehindTheCursor = defineScenario({
  system: schemaMigration,
  name: "schema-migration/backfill-behind-the-cursor",
  summary: "Backfill race: without dual writes, rows that change after their backfill keep a stale new column.",
  design: { migrate: "backfill-first" },
  parameters: { orders: 200, batch: 10, fill: 10, pause: 1000 },
  expects: "violated",
  about: ["old-and-new-shape-agree"],
  opening: {
    at: 3000,
    question: "Rows of store change during a backfill. Is the new column correct?",
    selects: "store",
  },
  card: cards.backfillBehindTheCursor,
  script: {
    calls: [
      every(170, 150, (at, nth) => request(at, 1, { _tag: "price", order: (nth * 37) % 200, euros: 300 + nth }), 300),
      every(230, 110, (at, nth) => request(at, 2, { _tag: "quote", order: (nth * 37) % 200 }), 500),
    ],
    calmAt: 26_000,
    until: 60_000,
  },
  storm: { millis: 4000, operations: 60, faults: 8, settleMillis: 60_000, parameters: ["clients"] },
})

/**
 * The last step of a migration adds a NOT NULL constraint. The database locks the table while it scans every row for
 * nulls, unless the constraint was validated online beforehand.
 */
const notNull = defineScenario({
  system: schemaMigration,
  name: "schema-migration/not-null",
  summary: "Table lock: adding a NOT NULL constraint blocks all writes while the database scans every row.",
  design: { constraint: "at-once" },
  parameters: { orders: 200, batch: 10, fill: 10, pause: 50 },
  expects: "violated",
  about: ["migration-does-not-block-writes"],
  opening: {
    at: 3900,
    question: "store adds NOT NULL to a column that is filled. Does that block writes?",
    selects: "store",
  },
  card: cards.notNull,
  script: {
    calls: [
      every(110, 60, (at, nth) => request(at, 1, { _tag: "price", order: (nth * 37) % 200, euros: 300 + nth }), 300),
      every(130, 50, (at, nth) => request(at, 2, { _tag: "quote", order: (nth * 37) % 200 }), 500),
    ],
    calmAt: 7500,
    until: 20_000,
  },
  storm: { millis: 3000, operations: 60, parameters: ["clients"] },
})

/**
 * Two services share a table. One team migrates it correctly, step by step, but does not notify the other team, which
 * reads it.
 */
const sharedTable = defineScenario({
  system: schemaMigration,
  name: "schema-migration/shared-table",
  summary: "Shared database: a schema migration breaks another team's service that reads the old column.",
  design: { neighbour: "table" },
  parameters: { clients: 3, pause: 200 },
  expects: "violated",
  about: ["other-services-keep-working"],
  opening: {
    at: 900,
    question: "store replaces a column. Can another team's service still read prices?",
    selects: "store",
  },
  card: cards.sharedTable,
  script: {
    calls: [
      every(90, 50, (at, nth) => request(at, 1, { _tag: "price", order: nth % 12, euros: 100 + nth }), 300),
      every(110, 40, (at, nth) => request(at, 2, { _tag: "quote", order: nth % 12 }), 350),
      every(130, 35, (at, nth) => request(at, 3, { _tag: "bill", order: nth % 12 }), 400),
    ],
    calmAt: 5500,
    until: 20_000,
  },
  storm: { millis: 4000, operations: 60, faults: 8, settleMillis: 60_000, parameters: ["clients"] },
})

const storm = defineScenario({
  system: schemaMigration,
  summary: "A table is migrated under random faults, while 2 releases and another service use it.",
  // A scan of the whole table takes longer than a request's timeout.
  parameters: { clients: 4, fill: 60 },
  // Slow disks make crashes likely to interrupt a write.
  topology: { sync: [2, 20] },
  script: {
    calls: [
      every(60, 30, (at, nth) => request(at, 3, { _tag: "price", order: nth % 4, euros: 10 + nth }), 10),
      every(130, 14, (at, nth) => request(at, 2, { _tag: "quote", order: nth % 4 }), 50),
      every(190, 13, (at, nth) => request(at, 4, { _tag: "bill", order: nth % 4 }), 70),
    ],
    faults: "crash:ops@400+200,crash:store@1400+150,loss:*->*=15%@1600+500",
    calmAt: 2600,
    until: 25_000,
  },
  storm: { millis: 3000, operations: 60, parameters: [] },
})

export const scenarios: readonly Scenario[] = [backfillBehindTheCursor, notNull, sharedTable, storm]
