/**
 * Index scenarios. An index avoids a table scan, but costs an extra page for each row written. It is both the
 * cheapest fix for a slow page (002:35) and a cause of a slow database (001:47).
 */
import { defaultStormOptions, defineStory, every, partOf } from "#run"
import { table } from "#systems"

interface Call {
  readonly _tag: "act" | "find"
  readonly person: number
}

const part = partOf(table)
const storms = { ...defaultStormOptions, parameters: ["clients"] } as const

const some = (tag: Call["_tag"], millis: number, times: number, client: number) =>
  every<Call>(millis, times, (at, nth) => ({ at, client, call: { _tag: tag, person: nth % 5 } }), 100)

export const missingIndex = defineStory(
  {
    name: "table/missing-index",
    summary: "Full table scan: a lookup reads a million rows, because the searched column has no index.",
    parts: part({ design: { index: "none" } }),
    expects: "violated",
    about: ["lookups-are-quick"],
    opening: { at: 900_000, question: "db holds a million rows. How many pages does a lookup read?", selects: "db" },
  },
  {
    lines: [some("act", 100, 20, 1), { at: 1000, client: 2, call: { _tag: "find", person: 1 } }],
    calmAt: 2500,
    until: 9000,
  },
  storms,
)

export const eightCounters = defineStory(
  {
    name: "table/eight-counters",
    summary: "Write amplification: each user action updates 8 counter tables and their indexes.",
    parts: part({ design: { action: "eight-counters" } }),
    expects: "violated",
    about: ["actions-write-few-pages"],
    opening: { at: 90_000, question: "c1 does one thing. How many pages does db write for it?", selects: "db" },
  },
  { lines: [some("act", 100, 20, 1), some("find", 200, 8, 2)], calmAt: 2500, until: 9000 },
  storms,
)

export const tableStorm = defineStory(
  {
    name: "table/storm",
    summary: "A table with one secondary index serves requests under random faults.",
    parts: part(),
    expects: "holds",
    about: table.invariants.map(({ name }) => name),
  },
  {
    lines: [some("act", 50, 50, 1), some("find", 60, 40, 2)],
    faults: "crash:db=torn@900+200,loss:*->*=10%@1500+500",
    calmAt: 3000,
    until: 15_000,
  },
  storms,
)
