/** The loss of every copy of acknowledged data. No design tolerates it, but no run may hide it. */
import * as Result from "effect/Result"
import { describe, expect, it } from "vitest"
import { type RunResult, withFaults } from "#simulator/run"
import { playing, violated, withoutStacks } from "./play.ts"

withoutStacks()

interface Copies {
  readonly scenario: string
  /** The nodes that have the data. */
  readonly nodes: string
  /** The invariant that reports the loss. */
  readonly invariant: string
  /** Whether one of the nodes can be rebuilt from the others. */
  readonly isRebuilt?: boolean
}

const cases: readonly Copies[] = [
  { scenario: "replication/storm", nodes: "n1 n2 n3", invariant: "acknowledged-writes-survive", isRebuilt: true },
  { scenario: "replication/failover", nodes: "n1 n2 n3", invariant: "acknowledged-writes-survive", isRebuilt: true },
  { scenario: "ring/storm", nodes: "s1 s2 s3 s4 s5", invariant: "only-owners-store-keys" },
  { scenario: "ring/storm", nodes: "m1 m2 m3", invariant: "resharding-settles", isRebuilt: true },
  { scenario: "ring/lost-disk", nodes: "s1a s1b s1c", invariant: "only-owners-store-keys", isRebuilt: true },
  { scenario: "dynamo/storm", nodes: "n1 n2 n3 n4 n5", invariant: "acknowledged-writes-survive", isRebuilt: true },
  { scenario: "queue/storm", nodes: "b1 b2 b3", invariant: "acknowledged-writes-survive", isRebuilt: true },
  { scenario: "queue/competing-consumers", nodes: "db", invariant: "acks-follow-effects" },
  { scenario: "projection/storm", nodes: "store", invariant: "acknowledged-events-survive" },
  { scenario: "geodns/storm", nodes: "us-east us-west eu-west", invariant: "acknowledged-changes-are-kept" },
  { scenario: "geodns/storm", nodes: "us-east us-west eu-west", invariant: "losses-stay-within-the-rpo" },
]

/** The time of the first wipe in ms, given the end of the script's calls and faults. */
const starts = {
  "while clients call": (calmAt: number) => calmAt / 2,
  "after the last call": (calmAt: number) => calmAt + 2000,
}

/** Runs a script, and wipes the disks `gap` ms apart. Each node restarts after `downtime` ms. */
const wipe = (
  { scenario: name, nodes }: Pick<Copies, "scenario" | "nodes">,
  start: (calmAt: number) => number,
  gap: number,
  downtime: number,
): RunResult => {
  const [system = "", script = ""] = name.split("/")
  const { named, play } = playing(system)
  const input = named(script).script(1)
  const first = start(input.calmAt / 1000)
  const faults = nodes.split(" ").map((node, nth) => `wipe:${node}@${first + nth * gap}+${downtime}`)
  return play(script, Result.getOrThrow(withFaults(named(script), input, faults.join())))
}

describe.for(cases)("$scenario, with the disks of $nodes wiped", (copies) => {
  const expectLoss = ({ invariants }: RunResult) =>
    expect(invariants.find(({ name }) => name === copies.invariant)).toMatchObject({
      verdict: "violated",
      untolerated: expect.arrayContaining([expect.objectContaining({ kind: "wipe" })]),
    })

  it.for(Object.entries(starts))(`violates ${copies.invariant} if all are wiped at once %s`, ([, start]) =>
    expectLoss(wipe(copies, start, 0, 1)),
  )

  it.for(Object.entries(starts))(`violates ${copies.invariant} if all are wiped before any returns, %s`, ([, start]) =>
    expectLoss(wipe(copies, start, 100, 500)),
  )

  if (copies.isRebuilt)
    it("violates nothing if each node is rebuilt before the next is wiped", () =>
      expect(violated(wipe(copies, starts["after the last call"], 1500, 1))).toEqual([]))
})

it.for([
  { scenario: "replication/storm", nodes: "n1 n2", invariant: "acknowledged-writes-survive" },
  { scenario: "queue/storm", nodes: "b1 b2", invariant: "acknowledged-writes-survive" },
  { scenario: "queue/storm", nodes: "w1 w2 w3 w4", invariant: "acks-follow-effects" },
  { scenario: "ring/storm", nodes: "m1 m2", invariant: "resharding-settles" },
  { scenario: "projection/storm", nodes: "p1 p2 olap products", invariant: "acknowledged-events-survive" },
])("$scenario reports no loss if $nodes are wiped, because another node has the data", (copies) =>
  expect(violated(wipe(copies, starts["after the last call"], 0, 1))).not.toContain(copies.invariant),
)
