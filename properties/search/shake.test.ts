/**
 * Tests that `shake` finds violations and shrinks them to minimal inputs: on a coin-tossing system, whose minimal
 * inputs are obvious, and on the replicated log.
 */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  BatchAggregator,
  type BatchChunk,
  checkRange,
  inputOfBatch,
  lostRun,
  minExercisedRuns,
  type ShakeResult,
  shake,
} from "#search"
import type { Invariant } from "#simulator/consistency"
import { decodeToken, encodeToken, type Input, run } from "#simulator/run"
import {
  asynchronous,
  atMost,
  comparable,
  fewHeads,
  fewTails,
  type Side,
  smallLog,
  tossed,
  tossing,
} from "./shake.fixtures.ts"

describe("shake on a coin", () => {
  it("is deterministic for a seed", () => {
    const scenario = tossing({ heads: 1, tails: 4, edge: 20 }, [fewHeads, fewTails])
    const found = [1, 2, 3, 4].map((seed) => shake(scenario, { seed, numRuns: 40 }))
    expect([1, 2, 3, 4].map((seed) => comparable(shake(scenario, { seed, numRuns: 40 })))).toEqual(
      found.map(comparable),
    )
    expect(new Set(found.map(({ violation }) => violation?.input.seed)).size).toBe(4)
  })

  it("generates run i from only the seed and i", async () => {
    const scenario = tossing({ heads: 1, tails: 4, edge: 20 }, [fewHeads])
    await fc.assert(
      fc.property(fc.nat(0xffff_ffff), fc.integer({ min: 1, max: 5000 }), (seed, nth) => {
        const input = inputOfBatch(scenario, { seed }, nth)
        expect(inputOfBatch(scenario, { seed }, nth)).toEqual(input)
        const others = [inputOfBatch(scenario, { seed }, nth + 1), inputOfBatch(scenario, { seed: seed ^ 1 }, nth)]
        for (const other of others) expect(other.seed).not.toBe(input.seed)
      }),
      { numRuns: 50 },
    )
  })

  it("tracks the first missing run, and lets no later run stand in for it", () => {
    const scenario = tossing({ edge: 20 }, [fewHeads])
    const piece = (from: number, to: number): BatchChunk => ({
      from,
      to,
      checked: checkRange(scenario, { seed: 1 }, from, to),
    })
    const sum = new BatchAggregator({}, 0, 30)
    for (const each of [piece(0, 10), piece(20, 30)]) sum.add(each)
    expect(sum).toMatchObject({ isComplete: false, next: 10, tally: { runs: 20 }, checked: { tally: { runs: 10 } } })
    sum.add(lostRun(10, "it is gone"))
    expect(sum).toMatchObject({
      isComplete: true,
      checked: { tally: { runs: 10 }, findings: [{ run: 10, hung: true }] },
    })
  })

  it("continues with keepGoing, and runs the corpus first", () => {
    const scenario = tossing({ heads: 4, tails: 2, edge: 20 }, [fewHeads, fewTails])
    const all = shake(scenario, { seed: 4, numRuns: 60, keepGoing: true })
    expect(all.runs).toBe(60)
    expect(all.violations.map(({ invariant }) => invariant).sort()).toEqual(["few-heads", "few-tails"])
    expect(all.verdicts.violated).toBe(all.violations.reduce((sum, { seenIn }) => sum + seenIn, 0))
    const corpus = all.violations.map(({ input }) => input)
    const { violation, runs } = shake(scenario, { seed: 77, numRuns: 60, corpus: [scenario.script(1), ...corpus] })
    expect({ run: violation?.run, runs }).toEqual({ run: -2, runs: 2 })
    expect(violation?.invariant).toBe(all.violations[0]?.invariant)
  })

  it("runs the script first, and shrinks it too", () => {
    const script: readonly Side[] = ["edge", "tails", "heads", "edge", "tails", "tails"]
    const { violation, runs, verdict } = shake(tossing({ edge: 1 }, [fewHeads, fewTails], script), {
      seed: 9,
      numRuns: 40,
    })
    expect({ verdict, runs, run: violation?.run }).toEqual({ verdict: "violated", runs: 1, run: 0 })
    expect(violation?.input.seed).toBe(9)
    expect(tossed(violation?.input ?? { operations: [] })).toEqual(["tails", "tails"])
  })

  it("holds only if the scenario's invariants were checked often enough, and is otherwise unknown", () => {
    const often = atMost("often", "heads", 999)
    const seldom = atMost("seldom", "edge", 999)
    const happens: Invariant = { ...atMost("happens", "edge", 999), kind: "sometimes" }
    const tosses = { heads: 400, edge: 1 }
    const both = shake(tossing(tosses, [often, seldom]), { seed: 1, numRuns: 40 })
    expect(both.exercised.often).toBeGreaterThan(20)
    expect(both.exercised.seldom).toBeLessThan(minExercisedRuns(tossing(tosses, [seldom]), "seldom", 40))
    expect(both.verdict).toBe("unknown")
    expect(shake({ ...tossing(tosses, [often, seldom]), about: ["often"] }, { seed: 1, numRuns: 40 }).verdict).toBe(
      "holds",
    )
    expect(shake(tossing(tosses, [often]), { seed: 1, numRuns: 2 }).verdict).toBe("unknown")
    const needed = (name: string) => (runs: number) => minExercisedRuns(tossing(tosses, [often, happens]), name, runs)
    expect([1, 100, 300, 301, 20_000].map(needed("often"))).toEqual([3, 3, 3, 4, 200])
    expect([1, 20_000].map(needed("happens"))).toEqual([1, 1])
  })

  it("with one selected invariant finds no other, and is unknown if that one was never checked", () => {
    const scenario = tossing({ heads: 1, tails: 1 }, [fewHeads, fewTails, atMost("no-edge", "edge", 0)])
    for (const invariant of ["few-heads", "few-tails"]) {
      const { violation, exercised } = shake(scenario, { seed: 3, numRuns: 30, invariant })
      expect(violation?.invariant).toBe(invariant)
      expect(Object.keys(exercised)).toEqual([invariant])
      expect(violation?.result.invariants.map(({ name }) => name)).toEqual([invariant])
    }
    expect(shake(scenario, { seed: 3, numRuns: 30, invariant: "no-edge" }).verdict).toBe("unknown")
    const other = { ...scenario, about: ["few-heads"] }
    expect(shake(other, { seed: 3, numRuns: 30, invariant: "no-edge" }).verdict).toBe("unknown")
  })

  it("finds a defect like any other violation, in the script or in a later run", () => {
    const early = shake(tossing({ heads: 1 }, [fewHeads], ["heads", "fatal"]), { seed: 1, numRuns: 20 })
    expect(early).toMatchObject({ verdict: "violated", violation: { run: 0, invariant: "no-defects" } })
    expect(tossed(early.violation?.input ?? { operations: [] })).toEqual(["fatal"])
    const [flaw] = early.violation?.result.invariants.filter(({ name }) => name === "no-defects") ?? []
    expect(flaw?.violation?.because).toContain("the table broke")
    const scenario = tossing({ edge: 40, fatal: 1 }, [atMost("edges", "edge", 999)])
    const drawn = Array.from({ length: 200 }, (_, nth) => inputOfBatch(scenario, { seed: 1 }, nth))
    const first = drawn.findIndex((input) => tossed(input).includes("fatal"))
    expect(first).toBeGreaterThan(0)
    expect(shake(scenario, { seed: 1, numRuns: 200 }).violation).toMatchObject({ run: first, drawnFrom: drawn[first] })
  })

  it("ignores a defect that only a shrinking candidate reaches", () => {
    // The fatal toss comes after the third heads has ended the run, so only a candidate with fewer heads reaches it.
    const scenario = tossing({ edge: 1 }, [fewHeads], ["fatal", "heads", "heads", "heads"])
    const last = (input: Input): Input => ({
      ...input,
      operations: input.operations.map((each) => (each.call === "fatal" ? { ...each, at: 300_000 } : each)),
    })
    const { violation, defect } = shake(
      { ...scenario, script: (seed) => last(scenario.script(seed)) },
      { seed: 1, numRuns: 5 },
    )
    expect(defect).toBeUndefined()
    expect(tossed(violation?.input ?? { operations: [] })).toEqual(["heads", "heads", "heads"])
  })

  it("reports progress, and stops at the time limit", () => {
    const scenario = tossing({ heads: 1, edge: 3 }, [atMost("heads", "heads", 999)])
    const seen: number[] = []
    shake(scenario, { seed: 1, numRuns: 25, onProgress: ({ runs }) => seen.push(runs) })
    expect(seen).toEqual(Array.from({ length: 25 }, (_, nth) => nth + 1))
    expect(shake(scenario, { seed: 1, numRuns: 1_000_000, timeMillis: 150 }).runs).toBeLessThan(1_000_000)
  })
})

describe("shake on a log with asynchronous replication", () => {
  const found = shake(smallLog, asynchronous)
  const violation = found.violation as NonNullable<ShakeResult["violation"]>
  const { input, invariant } = violation

  it("finds a minimal counterexample: one call and one fault", () => {
    expect(found.verdict).toBe("violated")
    expect(invariant).toBe("acknowledged-writes-survive")
    expect(input.operations.length + input.faults.length).toBeLessThanOrEqual(2)
    expect(violation.shrinks).toBeGreaterThan(0)
    expect(violation.run).toBe(found.runs - 1)
    expect(input.design).toEqual({ ack: "local" })
  })

  it("gives a token that replays the same run", () => {
    const token = encodeToken(input, violation.result.digest) ?? ""
    expect(token.length).toBeLessThan(200)
    const decoded = decodeToken(token)
    if (decoded._tag === "Failure") throw new Error(decoded.failure)
    const again = run(smallLog, decoded.success.input)
    expect(again.digest).toBe(violation.result.digest)
    expect(again.digest.slice(0, 8)).toBe(decoded.success.digest)
    expect(again.invariants).toEqual(violation.result.invariants)
    expect(again.invariants.find(({ name }) => name === invariant)?.verdict).toBe("violated")
  })

  it("leaves no operation or fault that can be removed", () => {
    for (const list of ["operations", "faults"] as const) {
      for (const left of input[list]) {
        const without = run(smallLog, {
          ...input,
          [list]: (input[list] as readonly unknown[]).filter((each) => each !== left),
        })
        expect(without.invariants.find(({ name }) => name === invariant)?.verdict, left.id).not.toBe("violated")
      }
    }
  })
})
