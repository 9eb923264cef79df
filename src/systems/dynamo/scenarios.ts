/** The scenarios of the `dynamo` system. */
import { defineScenario, every, type Scenario, type ScriptCall } from "#simulator/run"
import { dynamo } from "./index.ts"
import * as cards from "./view/cards.ts"

/** A call on a key, whose coordinator is the owner with the index `via`. */
const call =
  (_tag: "get" | "put" | "delete") =>
  (at: number, client: number, via: number, key = "x"): ScriptCall => ({ at, client, call: { _tag, key, via } })

const [get, put, remove] = [call("get"), call("put"), call("delete")]

/** With 3 nodes, every node owns every key, so there are no stand-ins and no hints. */
const nodes = 3
const [first, second, third] = cards.preferenceListOfX(nodes)

/** The random runs of a scenario keep its N, R and W. */
const storm = { operations: 60, settleMillis: 9000, parameters: ["clients"] }

/** The coordinator acknowledges a write from its own disk, and another coordinator responds to a read from its own. */
const staleRead = defineScenario({
  system: dynamo,
  name: "dynamo/stale-read",
  summary: "Quorum intersection: with R + W ≤ N, a read misses an acknowledged write.",
  parameters: { nodes, r: 1, w: 1 },
  expects: "violated",
  about: ["reads-are-fresh"],
  opening: { at: 850, question: "With N = 3, R = 1 and W = 1, does a read see the last write?" },
  card: cards.staleRead,
  script: {
    calls: [put(100, 1, 0), put(900, 2, 0), get(950, 1, 2), get(1500, 1, 2)],
    faults: `latency:${first}->${third}=150ms@870+400`,
    calmAt: 2000,
    until: 11_000,
  },
  storm,
})

/** A write is on 1 of 3 disks for a while. One read quorum includes that disk, and the next one does not. */
const notLinearizable = defineScenario({
  system: dynamo,
  name: "dynamo/not-linearizable",
  summary: "Linearizability: although R + W > N, a client reads a new value and then the old one.",
  design: { "read-repair": "background" },
  parameters: { nodes },
  expects: "violated",
  about: ["linearizable"],
  opening: {
    at: 850,
    question: "With R + W > N, can a client read a new value and then the old one?",
  },
  card: cards.notLinearizable,
  script: {
    calls: [put(100, 1, 0), put(900, 2, 0), get(930, 1, 0), get(960, 1, 1)],
    faults: `partition:${first}|${second}@870+400,stall:${third}@880+150`,
    calmAt: 2000,
    until: 11_000,
  },
  storm,
})

const [owner, ...others] = cards.preferenceListOfX(5)

/** A partition leaves a writer with 1 owner and 2 stand-ins, and a reader with the other 2 owners. Both sides reach a quorum. */
const sloppyQuorum = defineScenario({
  system: dynamo,
  name: "dynamo/sloppy-quorum",
  summary: "Sloppy quorum: both sides of a partition stay available, and one of them reads stale data.",
  design: { quorum: "sloppy" },
  expects: "violated",
  about: ["reads-are-fresh"],
  opening: {
    at: 2400,
    question: "A partition splits the owners of x. What does a sloppy quorum read?",
  },
  card: cards.sloppyQuorum,
  script: {
    calls: [put(100, 1, 0), put(2500, 2, 0), get(3400, 1, 1), get(6500, 1, 1)],
    faults: `partition:${[owner, ...others.slice(2), "c2"].join("+")}|${[...others.slice(0, 2), "c1"].join("+")}@500+4s`,
    calmAt: 7000,
    until: 16_000,
  },
  storm,
})

/** 2 clients update a key at the same time, through different coordinators. No fault is needed. */
const lastWriteWins = defineScenario({
  system: dynamo,
  name: "dynamo/last-write-wins",
  summary: "Last write wins: of 2 concurrent writes that are both acknowledged, one is lost.",
  design: { conflicts: "last-write-wins" },
  parameters: { nodes },
  expects: "violated",
  about: ["acknowledged-writes-survive"],
  opening: { at: 450, question: "Two clients write x at the same time. Do both writes survive?", showsView: true },
  card: cards.lastWriteWins,
  script: { calls: [put(500, 1, 0), put(502, 2, 1), get(600, 1, 2)], calmAt: 1500, until: 10_500 },
  storm,
})

/** A replica is down during a delete, and for longer than the grace period. Anti-entropy then copies its value to the others. */
const resurrection = defineScenario({
  system: dynamo,
  name: "dynamo/resurrection",
  summary: "Tombstones: a replica misses a delete, and the value returns after the tombstone is collected.",
  design: { tombstones: "grace-period" },
  parameters: { nodes },
  expects: "violated",
  about: ["deleted-values-stay-deleted"],
  opening: {
    at: 900,
    question: `The replica ${third} is down while x is deleted. Does x stay deleted?`,
    selects: third,
  },
  card: cards.resurrection,
  script: {
    calls: [put(100, 1, 0), remove(1000, 1, 0), get(1400, 2, 1), get(4700, 2, 1)],
    faults: `crash:${third}@800+2200`,
    calmAt: 5500,
    until: 14_500,
  },
  storm,
})

/** A replica misses 1 write. No client reads the key afterwards, so only anti-entropy can repair it. */
const merkleRepair = defineScenario({
  system: dynamo,
  name: "dynamo/merkle-repair",
  summary: "Anti-entropy: Merkle trees find and repair the 1 stale key among 1,000 with a few small messages.",
  parameters: { nodes, archived: 999 },
  expects: "holds",
  about: ["replicas-converge"],
  opening: {
    at: 850,
    question: `The replica ${third} misses 1 write. How does it find that key among 1,000?`,
    showsView: true,
    selects: third,
  },
  card: cards.merkleRepair,
  script: {
    calls: [put(100, 1, 0), put(900, 2, 0)],
    faults: `isolate:${third}@880+100`,
    calmAt: 2000,
    until: 11_000,
  },
  storm: { ...storm, faults: 8 },
})

const keyOf = (nth: number): string => (nth % 2 === 0 ? "x" : "y")

/** Random runs vary N, R and W. The system's constraints keep R + W > N, unless `--param` rules that out. */
const randomFaults = defineScenario({
  system: dynamo,
  summary: "The leaderless store runs under random faults, with every N, R and W for which R + W > N.",
  topology: { sync: [1, 20] },
  opening: { at: 900, question: "A node crashes, and the network splits. Do reads stay fresh?", showsView: true },
  script: {
    calls: [
      get(100, 2, 0),
      // A reader polls x through 2 coordinators, while a write waits for a slow disk.
      put(160, 1, 0),
      ...Array.from({ length: 8 }, (_, nth) => get(175 + nth, 2, nth % 2)),
      // n3 writes and deletes y, collects the tombstone, restarts, and writes y again.
      put(270, 1, 0, "y"),
      remove(320, 1, 0, "y"),
      put(750, 1, 0, "y"),
      every(200, 15, (at, nth) => put(at, 1, nth % 3, keyOf(nth)), 900),
      every(200, 15, (at, nth) => get(at, 2, (nth + 1) % 3, keyOf(nth)), 950),
      every(1200, 3, (at, nth) => remove(at, 2, nth % 3, "y"), 1180),
    ],
    faults: "stall:n3@160+80,bounce:n3@600,crash:n2@1000+1500,partition:n1+n2|n3@2700+600",
    calmAt: 4000,
    until: 13_000,
  },
  storm: { settleMillis: storm.settleMillis, parameters: ["nodes", "n", "r", "w", "clients"] },
})

const productOf = (nth: number): string => (nth % 2 === 0 ? "tea" : "jam")

/** `run dynamo --tui` opens this store, after its first write. Every node is a replica, so that only R and W decide what a read returns. */
const byHand = defineScenario({
  system: dynamo,
  name: "dynamo/by-hand",
  summary: "A leaderless store has N = 3, R = 2 and W = 2, for your own requests and faults.",
  parameters: { nodes },
  about: ["reads-are-fresh"],
  script: {
    calls: [
      every(400, 9, (at, nth) => put(at, 1, nth % 3, productOf(nth)), 100),
      every(400, 8, (at, nth) => get(at, 2, (nth + 1) % 3, productOf(nth)), 700),
    ],
    calmAt: 4000,
    until: 13_000,
  },
  storm,
})

export const scenarios: readonly Scenario[] = [
  staleRead,
  notLinearizable,
  sloppyQuorum,
  lastWriteWins,
  resurrection,
  merkleRepair,
  byHand,
  randomFaults,
]
