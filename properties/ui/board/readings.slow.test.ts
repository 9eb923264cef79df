/** The words, numbers and captions of the boards are true, under generated faults and designs. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import type { Input, Scenario } from "#simulator/run"
import { scenarios } from "#systems"
import { RunBoard } from "#ui/board"
import { runs, seed } from "../../support/thorough/scale.ts"
import { faults, withoutStacks } from "../../systems/play.ts"
import { expectTrueCaption } from "./caption-checks.ts"
import { designsOf, improvised, runUpTo } from "./frames.ts"
import { frameOf, Past, readings, zoomReadings } from "./readings.ts"

withoutStacks()

const named = (name: string): Scenario => scenarios.find((each) => each.name === name) ?? expect.fail(name)

const [maxEntries, frames] = [20_000, 25]

const expectTrueBoards = (scenario: Scenario, input: Input): void => {
  const run = runUpTo(scenario, input, maxEntries)
  const whole = RunBoard.of(run)
  if (whole.isDefault) return
  const boards = [
    { board: whole, read: readings[scenario.system.name as keyof typeof readings] },
    ...whole.zooms.map(({ column }, nth) => ({ board: whole.zoom(nth) ?? whole, read: zoomReadings[column] })),
  ]
  const nameOf = (node: number) => run.nodeInfos[node]?.id ?? ""
  const past = new Past()
  const { entries } = past
  /** Checks the captions of the present moment. Of those that differ only in numbers above 9, it takes the first. */
  const checked = new Set<string>()
  const checkCaptions = (now: number) => {
    for (const { board } of boards)
      for (const { at, text } of board.cluster.state.captions) {
        const key = at === now && `${board.title} ${text.replace(/\d\d+/g, "")}`
        if (key && !checked.has(key)) expectTrueCaption(text, () => frameOf(board, past, run.setup), whole, board)
        if (key) checked.add(key)
      }
  }
  for (let nth = 1; nth <= frames; nth++) {
    const { at } = run.trace.entry(Math.floor((nth * run.trace.length) / frames) - 1)
    for (const end = run.trace.since(at + 1); entries.length < end; ) {
      const entry = run.trace.entry(entries.length)
      past.add({ ...entry, node: nameOf(entry.node), peer: nameOf(entry.peer) })
      for (const { board } of boards) board.see(entry)
      if (entries.length === end || run.trace.entry(entries.length).at > entry.at) checkCaptions(entry.at)
    }
    for (const { board, read } of boards) {
      const frame = frameOf(board, past, run.setup)
      try {
        read?.(frame)
      } catch (cause) {
        throw new Error(
          `${board.title ?? scenario.name} is false at ${at} µs:\n${frame.text().replace(/\n+/g, " | ")}`,
          { cause },
        )
      }
    }
  }
}

it.for([
  "replication/failover",
  "ring/join-under-load",
  "dynamo/sloppy-quorum",
  "queue/broker-crash",
  "projection/rebuild-live",
  "geodns/region-lost",
  "cluster/shard-joins",
])("the board agrees with the trace in %s with more faults, and in random runs", async (name) => {
  const [scripted, storm] = [named(name), named(name.replace(/\/.*/, "/storm"))]
  const early = Math.min(runUpTo(scripted, scripted.script(1), maxEntries / 2).now, scripted.script(1).calmAt / 2)
  const random = fc.tuple(storm.inputs, designsOf(storm)).map(([input, design]) => ({ ...input, design }))
  for (const [scenario, inputs] of [
    [scripted, improvised(scripted, early, "wipe")],
    [storm, random],
  ] as const)
    await fc.assert(
      fc.property(inputs, (input) => expectTrueBoards(scenario, input)),
      { seed, numRuns: runs(3), endOnFailure: true },
    )
})

it.for([
  ["keys do not move to a shard that is down", "ring/join-under-load", "crash:s5@1600+2s"],
  ["the keys on a lost disk are lost", "ring/join-under-load", "wipe:s2@900+200"],
  ["the effects on a lost disk are not done", "queue/broker-crash", "wipe:db@900+100"],
  ["a worker is busy with a message that another one has done", "queue/by-hand", "isolate:w1@750+2s"],
  ["a slow disk is not blamed for a slow link", "replication/by-hand", "slow:n1=20x@600+2s,crash:n3@1s+2s"],
  ["a view can be ahead of a lost log", "projection/rebuild-live", "wipe:store@1500+100"],
  ["the queue of the cluster needs a majority", "cluster/shard-joins", "crash:b1@1s+4s,crash:b2@1s+4s"],
  ["a customer whose order hangs is not served", "cluster/region-lost", "power:us-east@1s+9s,power:us-west@1s+9s"],
  ["the events after a gap are counted", "projection/storm", "none"],
  ["each consumer group has its own copy of a message", "queue/storm", "none"],
  ["a record is stale if its region is partitioned", "geodns/region-lost", "isolate:us-east@20s+60s"],
  ["a view has one backlog, and a group one leader", "cluster/shard-joins", "sever:us-east@1s+2s"],
  [
    "a spare shard has no election, and an order waits for a view only if all others have it",
    "cluster/region-lost",
    "power:eu-west@1s+3s",
  ],
] as const)("%s", ([, name, given]) => {
  expectTrueBoards(named(name), { ...named(name).script(1), faults: given === "none" ? [] : faults(given) })
})
