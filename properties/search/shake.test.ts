/**
 * Tests that `shake` finds violations and shrinks them to minimal inputs: on a coin-tossing system, whose minimal
 * inputs are obvious, and on the replicated log.
 */
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  distinct,
  inputOfBatch,
  lostRun,
  minExercisedRuns,
  type ShakeResult,
  SweepAggregator,
  type SweepChunk,
  shake,
  sweep,
} from "#search"
import { type Completion, type Invariant, ok } from "#simulator/consistency"
import { Kind } from "#simulator/kernel"
import type { System } from "#simulator/kit"
import { decodeToken, defaultStormOptions, encodeToken, type Input, run, type Scenario, storm } from "#simulator/run"
import { defaultTopology } from "#simulator/world"
import { scenarios } from "#systems"

const sides = ["heads", "tails", "edge", "fatal"] as const
type Side = (typeof sides)[number]

/** An invariant that is checked whenever `side` comes up, and violated if it comes up more than `times` times. */
const atMost = (name: string, side: Side, times: number): Invariant => ({
  name,
  kind: "always",
  description: `There are at most ${times} ${side}.`,
  assumes: [],
  checker: () => {
    let seen = 0
    return {
      exercised: () => seen,
      see: ({ kind, value, index }) => {
        if (kind !== Kind.return || (value as Completion).call !== side) return undefined
        return ++seen > times ? { because: `${seen} ${side}`, evidence: [index] } : undefined
      },
    }
  },
})

/** A system with one idle node, whose clients toss a coin. The side `fatal` throws a defect. */
const coin = (
  tosses: Readonly<Partial<Record<Side, number>>>,
  invariants: readonly Invariant[],
): System<Side, null> => ({
  name: "coin",
  description: "Clients toss a coin.",
  designs: {},
  parameters: {},
  nodes: () => [{ id: "n1", role: "table", region: "east" }],
  clients: () => 2,
  boot: () => Effect.never,
  message: Schema.Unknown,
  call: Schema.Literals(sides),
  calls: () =>
    fc.oneof(
      ...sides
        .map((side) => ({ weight: tosses[side] ?? 0, arbitrary: fc.constant(side) }))
        .filter((each) => each.weight > 0),
    ),
  session: () => null,
  perform: (side) => (side === "fatal" ? Effect.die("the table broke") : Effect.succeed(ok(side))),
  invariants,
  tolerates: () => ({ absent: 1, damaged: 0, damages: [], drift: 0, jump: 0 }),
  collectMetrics: () => ({ see: () => {}, metrics: () => [] }),
  format: String,
  isTurningPoint: () => false,
})

const quick = {
  millis: 400,
  operations: 10,
  faults: 4,
  randomFaults: 4,
  settleMillis: 1000,
  parameters: "all",
} as const

/** A scenario of the coin system, with the given tosses as its script. */
const tossing = (
  tosses: Readonly<Partial<Record<Side, number>>>,
  invariants: readonly Invariant[],
  script: readonly Side[] = [],
): Scenario => {
  const parts = { "": { system: coin(tosses, invariants), parameters: {}, design: {}, topology: defaultTopology } }
  return {
    name: "coin/toss",
    summary: "clients toss a coin",
    parts,
    expects: "violated",
    about: invariants.map(({ name }) => name),
    script: (seed) => ({
      format: 1,
      scenario: "coin/toss",
      seed,
      design: {},
      size: {},
      strategy: "fifo",
      operations: script.map((call, nth) => ({ id: `o${nth}`, client: "c1", at: nth * 1000, call })),
      faults: [],
      calmAt: 400_000,
      core: ["n1"],
      until: 2_000_000,
    }),
    inputs: storm({ name: "coin/toss", parts }, quick),
  }
}

const tossed = ({ operations }: Pick<Input, "operations">) => operations.map(({ call }) => call)

/** The deterministic, comparable fields of a batch's result. */
const comparable = ({ violation, ...rest }: ShakeResult) => {
  if (violation === undefined) return rest
  const { result, ...found } = violation
  const { digest, events, invariants, metrics } = result
  return { ...rest, ...found, digest, events, invariants, metrics }
}

const fewHeads = atMost("few-heads", "heads", 2)
const fewTails = atMost("few-tails", "tails", 1)

describe("shake on a coin", () => {
  it("is deterministic for a seed", () => {
    const scenario = tossing({ heads: 1, tails: 4, edge: 20 }, [fewHeads, fewTails])
    const found = [1, 2, 3, 4].map((seed) => shake(scenario, { seed, numRuns: 40 }))
    expect([1, 2, 3, 4].map((seed) => comparable(shake(scenario, { seed, numRuns: 40 })))).toEqual(
      found.map(comparable),
    )
    expect(new Set(found.map(({ violation }) => violation?.input.seed)).size).toBe(4)
  })

  it("shrinks to a minimal input for the first violated invariant, and never slips to another", {
    tags: "slow",
  }, () => {
    const scenario = tossing({ heads: 2, tails: 1 }, [fewHeads, fewTails])
    const found = new Set<string>()
    for (let seed = 1; seed <= 12; seed++) {
      const { violation } = shake(scenario, { seed, numRuns: 20 })
      found.add(violation?.invariant ?? "none")
      const min = violation?.invariant === "few-heads" ? ["heads", "heads", "heads"] : ["tails", "tails"]
      expect(tossed(violation?.input ?? { operations: [] })).toEqual(min)
      expect(violation?.input.faults).toEqual([])
    }
    expect(found).toEqual(new Set(["few-heads", "few-tails"]))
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

  it("gives the same result for any split into chunks, in any order", { tags: "slow" }, async () => {
    const scenario = tossing({ heads: 4, tails: 2, edge: 20 }, [fewHeads, fewTails])
    const [from, to] = [-2, 60]
    for (const keepGoing of [true, false]) {
      const batch = { seed: 4, keepGoing, corpus: [scenario.script(1), scenario.script(2)] }
      const whole = sweep(scenario, batch, from, to)
      expect(distinct(whole.findings)).toHaveLength(keepGoing ? 2 : 1)
      const cuts = fc.uniqueArray(fc.integer({ min: from + 1, max: to - 1 }))
      await fc.assert(
        fc.property(cuts, fc.iterator(fc.nat(), { minLength: Number.POSITIVE_INFINITY }), (inside, order) => {
          const bounds = [from, ...inside.sort((a, b) => a - b), to]
          const pieces = bounds.slice(1).map((end, nth): SweepChunk => {
            const start = bounds[nth] as number
            return { from: start, to: end, swept: sweep(scenario, batch, start, end) }
          })
          const sum = new SweepAggregator(batch, from, to)
          const left = [...pieces]
          while (left.length > 0) {
            const [piece] = left.splice((order.next().value as number) % left.length, 1) as [SweepChunk]
            // A chunk can arrive twice, if a worker that was presumed lost had finished it.
            for (const each of [piece, piece]) sum.add(each)
          }
          expect(sum.isComplete).toBe(true)
          // Compare the JSON, because the order of keys must match too.
          expect(JSON.stringify(sum.swept)).toBe(JSON.stringify(whole))
        }),
        { numRuns: 20 },
      )
    }
  })

  it("tracks the first missing run, and lets no later run stand in for it", () => {
    const scenario = tossing({ edge: 20 }, [fewHeads])
    const piece = (from: number, to: number): SweepChunk => ({
      from,
      to,
      swept: sweep(scenario, { seed: 1 }, from, to),
    })
    const sum = new SweepAggregator({}, 0, 30)
    for (const each of [piece(0, 10), piece(20, 30)]) sum.add(each)
    expect(sum).toMatchObject({ isComplete: false, next: 10, tally: { runs: 20 }, swept: { tally: { runs: 10 } } })
    sum.add(lostRun(10, "it is gone"))
    expect(sum).toMatchObject({ isComplete: true, swept: { tally: { runs: 10 }, findings: [{ run: 10, hung: true }] } })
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
    const often = atMost("often", "heads", 99)
    const seldom = atMost("seldom", "edge", 99)
    const happens: Invariant = { ...atMost("happens", "edge", 99), kind: "sometimes" }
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
    const scenario = tossing({ edge: 40, fatal: 1 }, [atMost("edges", "edge", 99)])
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
    const scenario = tossing({ heads: 1, edge: 3 }, [atMost("heads", "heads", 99)])
    const seen: number[] = []
    shake(scenario, { seed: 1, numRuns: 25, onProgress: ({ runs }) => seen.push(runs) })
    expect(seen).toEqual(Array.from({ length: 25 }, (_, nth) => nth + 1))
    expect(shake(scenario, { seed: 1, numRuns: 1_000_000, timeMillis: 150 }).runs).toBeLessThan(1_000_000)
  })
})

describe("shake on a log with asynchronous replication", () => {
  const [baseline] = scenarios.filter(({ name }) => name === "replication/storm") as [Scenario]
  const small = {
    ...defaultStormOptions,
    millis: 2000,
    operations: 12,
    faults: 6,
    parameters: ["nodes", "clients", "keys", "lag"],
  }
  const scenario: Scenario = { ...baseline, inputs: storm(baseline, small) }
  const options = { seed: 8, numRuns: 60, design: { ack: "local" } }
  const found = shake(scenario, options)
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

  it("finds the same counterexample with the same seed", { tags: "slow" }, () => {
    expect(comparable(shake(scenario, options))).toEqual(comparable(found))
  })

  it("gives a token that replays the same run", () => {
    const token = encodeToken(input, violation.result.digest) ?? ""
    expect(token.length).toBeLessThan(200)
    const decoded = decodeToken(token)
    if (decoded._tag === "Failure") throw new Error(decoded.failure)
    const again = run(scenario, decoded.success.input)
    expect(again.digest).toBe(violation.result.digest)
    expect(again.digest.slice(0, 8)).toBe(decoded.success.digest)
    expect(again.invariants).toEqual(violation.result.invariants)
    expect(again.invariants.find(({ name }) => name === invariant)?.verdict).toBe("violated")
  })

  it("leaves no operation or fault that can be removed", () => {
    for (const list of ["operations", "faults"] as const) {
      for (const left of input[list]) {
        const without = run(scenario, {
          ...input,
          [list]: (input[list] as readonly unknown[]).filter((each) => each !== left),
        })
        expect(without.invariants.find(({ name }) => name === invariant)?.verdict, left.id).not.toBe("violated")
      }
    }
  })
})
