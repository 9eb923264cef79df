/**
 * Tests the exhaustive search. One crash between each two steps of a node is enough: all crashes in that interval give
 * the same run, if the node restarts at the same time.
 */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { inputOfBatch, shake, sweep } from "#search"
import { holds } from "#search/testing"
import { type Entry, Kind } from "#simulator/kernel"
import { type Input, type RunResult, run, type Scenario } from "#simulator/run"
import type { Fault } from "#simulator/world"
import { scenarios } from "#systems"
import { exhaustiveFaults, serverSteps } from "../../../src/search/strategies/exhaustive.ts"
import { stepsOf, type TraceStep } from "../../../src/search/strategies/trace-analysis.ts"
import { runs, seed } from "../../support/thorough/scale.ts"

const scenario = (name: string): Scenario => scenarios.find((each) => each.name === name) as Scenario
const faultFree = (name: string): Input => ({ ...scenario(name).script(1), faults: [] })

/** Scenarios with different behaviour to interrupt: elections, long waits, handoffs, caches and pipelines. */
const names = [
  "replication/storm",
  "replication/read-your-writes",
  "queue/storm",
  "ring/storm",
  "projection/storm",
  "cdn/storm",
]

/** The trace entries after a time, and the verdicts. */
const eventsAfter = ({ trace, invariants }: RunResult, instant: number): readonly unknown[] => {
  const same = ({ at, kind, detail, node, peer, n, value }: Entry) =>
    // The two faults have different start times, so their values are not compared.
    kind === Kind.heal || kind === Kind.fault ? [at, kind] : [at, kind, detail, node, peer, n, value]
  const events = [...trace].filter(({ at }) => at > instant).map(same)
  trace.release()
  return [...events, ...invariants.map(({ name, verdict }) => [name, verdict])]
}

interface Gap {
  readonly node: string
  /** The interval `(after, until]` in which the node takes no step, except for receiving messages. */
  readonly after: number
  readonly until: number
}

const gapsOf = (steps: readonly TraceStep[], calmAt: number): readonly Gap[] => {
  const own = serverSteps(steps).filter(({ onlyReceives }) => !onlyReceives)
  const gaps = own.map(({ node, at }, nth) => {
    const next = own.slice(nth + 1).find((each) => each.node === node)?.at ?? calmAt - 1
    return { node, after: at, until: Math.min(next, at + 400_000) }
  })
  return gaps.filter(({ after, until }) => until > after)
}

describe("crashes with no step between them", () => {
  const recorded = names.map((name) => {
    const input = faultFree(name)
    return { name, input, gaps: gapsOf(stepsOf(run(scenario(name), input)), input.calmAt) }
  })

  it("give the same run if they end together", { tags: "slow" }, async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...recorded), fc.nat(), fc.nat(), fc.nat(), ({ name, input, gaps }, nth, a, b) => {
        const { node, after, until } = gaps[nth % gaps.length] as Gap
        const [one = 0, other = 0] = [a, b].map((each) => after + 1 + (each % (until - after))).sort((x, y) => x - y)
        const events = (at: number) => {
          const fault: Fault = { id: "f1", kind: "crash", target: node, at, for: other + 500_000 - at }
          return eventsAfter(run(scenario(name), { ...input, faults: [fault] }), other)
        }
        expect(events(one)).toEqual(events(other))
      }),
      { numRuns: runs(10), seed },
    )
  })
})

describe("an exhaustive search", () => {
  const name = "replication/storm"
  const input = faultFree(name)

  it("crashes each node between any two steps, and drops each message once", () => {
    const crashes = exhaustiveFaults(scenario(name), input, "crash").flatMap((faults) => faults())
    const { trace, world, keyOf } = run(scenario(name), input)
    const sent = [...trace].filter(({ kind, at, peer }) => kind === Kind.send && at < input.calmAt && peer >= 0)
    const targets = sent.map(({ node, peer, n }) => `${world.nodes[node]?.id}->${world.nodes[peer]?.id}#${keyOf(n)}`)
    expect(
      exhaustiveFaults(scenario(name), input, "drop")
        .flatMap((faults) => faults())
        .map(({ target }) => target)
        .sort(),
    ).toEqual(targets.sort())
    for (const { after, until, node } of gapsOf(stepsOf(run(scenario(name), input)), input.calmAt)) {
      const own = crashes.filter(({ target, at }) => target === node && at > after && at <= until)
      expect(own.length, `${node} after ${after}`).toBe(1)
    }
  })

  it("crashes an idle node before and after the first call, which waits for all nodes", () => {
    const [storm, script] = [scenario("projection/storm"), faultFree("projection/storm")]
    const { at } = [...run(storm, script).trace].find(({ kind }) => kind === Kind.call) as Entry
    const crashes = exhaustiveFaults(storm, script, "crash").flatMap((faults) => faults())
    expect(crashes).toContainEqual(expect.objectContaining({ target: "p2", at: at + 1 }))
  })

  it("restarts all nodes in a blackout, and takes down the largest minority in a burst", () => {
    const after = "sends Written"
    const blackouts = exhaustiveFaults(scenario(name), input, "blackout", after)
    expect(blackouts.length).toBeGreaterThan(0)
    expect(blackouts.length).toBeLessThan(exhaustiveFaults(scenario(name), input, "blackout").length / 4)
    for (const faults of blackouts) expect(faults().map(({ target }) => target)).toHaveLength(3)
    for (const [nodes, max] of [
      [3, 1],
      [5, 2],
    ] as const) {
      const [burst = () => []] = exhaustiveFaults(scenario(name), { ...input, size: { nodes } }, "burst", after)
      const away = burst().filter(({ kind }) => kind === "crash" || kind === "wipe")
      expect(new Set(away.map(({ target }) => target)).size).toBe(max)
      expect(burst().filter(({ kind }) => kind === "drift")).toHaveLength(nodes)
    }
  })

  /** The first 500 ms of the scenario. */
  const short: Scenario = {
    ...scenario(name),
    script: () => ({ ...input, operations: input.operations.slice(0, 4), calmAt: 500_000 }),
  }
  const flawed = { promote: "latest" }

  it("is a batch whose runs can execute in any order and in chunks", { tags: "slow" }, () => {
    const options = { seed: 1, every: "crash", design: flawed, keepGoing: true } as const
    const whole = sweep(short, options, 0, 60)
    const pieces = [sweep(short, options, 20, 60), sweep(short, options, 0, 20)]
    expect(pieces.flatMap(({ findings }) => findings).sort((a, b) => a.run - b.run)).toEqual(whole.findings)
    expect(whole.findings.length).toBeGreaterThan(0)
    expect(whole.findings.length).toBeLessThan(60)
    expect(inputOfBatch(short, options, 0).faults).toEqual([])
  })

  it("holds only if all planned runs were executed", () => {
    const all = shake(short, { seed: 1, numRuns: 1000, every: "crash" })
    expect(all).toMatchObject({ verdict: "holds", runs: all.planned })
    expect(shake(short, { seed: 1, numRuns: 5, every: "crash" })).toMatchObject({
      verdict: "unknown",
      planned: all.planned,
    })
  })

  it("works in holds, which reports violations and rejects conflicting options", { tags: "slow" }, async () => {
    await holds(short, { every: "crash" })
    await expect(holds(short, { every: "crash", design: flawed })).rejects.toThrow(
      /acknowledged-writes-survive[\s\S]*crash n\d[\s\S]*replay sg1\./,
    )
    await expect(holds(short, { every: "drop", numRuns: 5 })).rejects.toThrow(
      /^every: "drop" and numRuns cannot be combined/,
    )
    await expect(holds(short, { runs: 5 } as object)).rejects.toThrow(/unknown field "runs"; expected .*numRuns/)
  })
})
