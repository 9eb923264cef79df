/**
 * Index scenarios. An index avoids a table scan, but costs an extra page for each row written. It is both the cheapest
 * fix for a slow page and a cause of a slow database.
 */
import { defineScenario, every, type Scenario } from "#simulator/run"
import * as cards from "./cards.ts"
import { table } from "./index.ts"

const stormOptions = { parameters: ["clients"] } as const

const repeated = (tag: "act" | "find", millis: number, times: number, client: number) =>
  every(millis, times, (at, nth) => ({ at, client, call: { _tag: tag, person: nth % 5 } }), 100)

const missingIndex = defineScenario({
  system: table,
  name: "table/missing-index",
  summary: "Full table scan: a lookup reads a million rows, because the searched column has no index.",
  design: { index: "none" },
  expects: "violated",
  about: ["lookups-are-quick"],
  opening: {
    at: 900,
    question: "db has a million rows and no index. How many pages does a lookup read?",
    selects: "db",
  },
  card: cards.missingIndex,
  script: {
    calls: [repeated("act", 100, 20, 1), { at: 1000, client: 2, call: { _tag: "find", person: 1 } }],
    calmAt: 2500,
    until: 9000,
  },
  storm: stormOptions,
})

const eightCounters = defineScenario({
  system: table,
  name: "table/eight-counters",
  summary: "Write amplification: each user action updates 8 counter tables and their indexes.",
  design: { action: "eight-counters" },
  expects: "violated",
  about: ["actions-write-few-pages"],
  opening: { at: 90, question: "One user action updates 8 counters. How many pages does db write?", selects: "db" },
  card: cards.eightCounters,
  script: { calls: [repeated("act", 100, 20, 1), repeated("find", 200, 8, 2)], calmAt: 2500, until: 9000 },
  storm: stormOptions,
})

const tableStorm = defineScenario({
  system: table,
  summary: "A table with one secondary index serves requests under random faults.",
  script: {
    calls: [repeated("act", 50, 50, 1), repeated("find", 60, 40, 2)],
    faults: "crash:db=torn@900+200,loss:*->*=10%@1500+500",
    calmAt: 3000,
    until: 15_000,
  },
  storm: stormOptions,
})

export const scenarios: readonly Scenario[] = [missingIndex, eightCounters, tableStorm]
