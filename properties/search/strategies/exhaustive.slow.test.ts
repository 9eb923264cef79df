/** The slow counterpart of exhaustive.test.ts. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { checkRange, inputOfBatch } from "#search"
import { holds } from "#search/testing"
import { type Entry, Kind } from "#simulator/kernel"
import { type RunResult, run } from "#simulator/run"
import type { Fault } from "#simulator/world"
import { stepsOf } from "../../../src/search/strategies/trace-analysis.ts"
import { runs, seed } from "../../support/thorough/scale.ts"
import { faultFree, type Gap, gapsOf, scenario, short } from "./exhaustive.fixtures.ts"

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

describe("crashes with no step between them", () => {
  const recorded = names.map((name) => {
    const input = faultFree(name)
    return { name, input, gaps: gapsOf(stepsOf(run(scenario(name), input)), input.calmAt) }
  })

  it("give the same run if they end together", async () => {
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
  const flawed = { promote: "latest" }

  it("is a batch whose runs can execute in any order and in chunks", () => {
    const options = { seed: 1, every: "crash", design: flawed, keepGoing: true } as const
    const whole = checkRange(short, options, 0, 60)
    const pieces = [checkRange(short, options, 20, 60), checkRange(short, options, 0, 20)]
    expect(pieces.flatMap(({ findings }) => findings).sort((a, b) => a.run - b.run)).toEqual(whole.findings)
    expect(whole.findings.length).toBeGreaterThan(0)
    expect(whole.findings.length).toBeLessThan(60)
    expect(inputOfBatch(short, options, 0).faults).toEqual([])
  })

  it("works in holds, which reports violations and rejects conflicting options", async () => {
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
