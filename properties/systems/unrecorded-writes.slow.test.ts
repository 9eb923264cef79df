/** A power loss can keep a write whose fact the node has not recorded yet. No invariant may be misled by that. */
import { describe, expect, it } from "vitest"
import type { Events } from "#simulator/kit"
import { addFaults, collect, findByName, type Input, Run, resizeInput, run, type Scenario } from "#simulator/run"
import { type Fault, Kind } from "#simulator/world"
import { scenarios } from "#systems"
import { rebuilds } from "#systems/replication"
import { RunBoard } from "#ui/board"
import { reopenings } from "../../src/systems/projection/algorithm/facts.ts"
import { runs } from "../support/thorough/scale.ts"
import { faults, violated } from "./play.ts"

/** The calls of a scenario's script, in the correct design and under other faults. */
const baselineOf = (name: string, text: string, size = {}) => {
  const scenario = findByName(scenarios, name) as Scenario
  const design = Object.fromEntries(
    Object.entries(scenario.system.designs).map(([choice, each]) => [choice, each.default]),
  )
  const script = resizeInput(scenario, { ...scenario.script(1), design, faults: [] }, size)
  const operations = script.operations.filter(({ at }) => at < 4_000_000)
  return {
    scenario,
    input: addFaults(
      { ...script, operations, minEnd: 0, calmAt: 6_000_000, until: 90_000_000 },
      text === "" ? [] : faults(text),
    ),
  }
}

/** By the tag of a fact: the power losses that come just before the end of a sync after which a node records it. */
const powerLossesIn = (scenario: Scenario, input: Input): ReadonlyMap<string, readonly Fault[]> => {
  const { trace, world } = run(scenario, input)
  const syncedAt = new Map<number, number>()
  const found = new Map<string, readonly Fault[]>()
  for (const { kind, node, at, value } of trace) {
    if (kind === Kind.sync) syncedAt.set(node, at)
    if (kind !== Kind.fact || syncedAt.get(node) !== at || at >= input.calmAt) continue
    const fault: Fault = { id: "kept", kind: "bounce", mode: "kept", target: `${world.nodes[node]?.id}`, at: at - 1 }
    found.set(`${value._tag}`, [...(found.get(`${value._tag}`) ?? []), fault])
  }
  return found
}

it.each<[string, string, object, readonly string[]]>([
  ["replication/install-snapshot", "wipe:n2@1s+100", {}, ["Synced", "SnapshotSaved", "Compacted", "Rebuilt"]],
  ["ring/by-hand", "wipe:s1b@1s+100", { replicas: 3 }, ["Rebuilt"]],
  ["ring/join-under-load", "", {}, ["Stored", "Adopted", "Dropped"]],
  ["queue/by-hand", "wipe:b2@1s+100", {}, ["~holds", "Enqueued", "Rebuilt"]],
  ["projection/rebuild-live", "wipe:p1@200+10", {}, ["EventAppended", "EventApplied", "Switched", "CaughtUp"]],
  ["projection/cdc-to-olap", "", {}, ["Captured"]],
  ["projection/dual-write", "", {}, ["ProductSaved"]],
  ["geodns/last-write-wins", "", {}, ["Edit", "Persisted"]],
  ["dynamo/merkle-repair", "isolate:n3@880+100", {}, ["~holds", "Repaired"]],
  ["cluster/view-rebuilt", "wipe:s1b@500+100,wipe:p1@1s+100", {}, ["EventAppended", "Rebuilt", "CaughtUp"]],
])("%s holds if a power loss keeps a write, and prevents its fact", (name, text, size, suspects) => {
  const { scenario, input } = baselineOf(name, text, size)
  const found = powerLossesIn(scenario, input)
  for (const tag of suspects) {
    const all = found.get(tag) ?? expect.unreachable(`no sync precedes ${tag}`)
    const stride = Math.ceil(all.length / runs(2))
    for (const fault of all.toReversed().filter((_, nth) => nth % stride === 0)) {
      const result = run(scenario, addFaults(input, [fault]), { keep: "nothing", digest: false })
      expect([result.outcome, violated(result)], `${tag} of ${fault.target} at ${fault.at}`).toEqual(["done", []])
    }
  }
})

describe.each<[string, string, string, Events<unknown>]>([
  ["replication/by-hand", "n2", "Rebuilt", rebuilds],
  ["projection/by-hand", "p1", "CaughtUp", reopenings],
])("in %s, the excuse for the lost disk of %s ends exactly once", (name, node, tag, repairs) => {
  it.each([-1, 1])(`if it restarts %i µs after ${tag}, and again later`, (offset) => {
    const { scenario, input } = baselineOf(name, `wipe:${node}@1s+100,bounce:${node}@4s`)
    const [fault] = powerLossesIn(scenario, input).get(tag) as [Fault]
    const result = run(scenario, addFaults(input, [{ ...fault, at: fault.at + 1 + offset }]))
    expect(
      collect(
        repairs.map((_, at) => at.node),
        result,
      ),
    ).toEqual([node])
  })
})

it("shows a view as open if a power loss has kept the end of its rebuild", () => {
  const { scenario, input } = baselineOf("projection/by-hand", "wipe:p1@1s+100")
  const running = new Run(scenario, addFaults(input, powerLossesIn(scenario, input).get("CaughtUp") as Fault[]))
  const board = RunBoard.of(running)
  running.advance(input.calmAt)
  for (const entry of running.trace) board.see(entry)
  expect(JSON.stringify(board.model).match(/"note":"(projector|rebuilding)"/)?.[1]).toBe("projector")
})
