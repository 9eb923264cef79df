/** Crash-point testing: run a scenario once, then rerun it with a crash right after each of its events. */

import * as fc from "fast-check"
import { expect, it } from "vitest"
import { drawValues, type Input, type RunResult, run, type Scenario } from "#simulator/run"
import type { Entry } from "#simulator/world"
import { runValid } from "../support/run-valid.ts"
import { violated } from "./play.ts"

/** A time just after an event, and the node that crashes then. */
export interface Point {
  /** In microseconds. */
  readonly at: number
  readonly node: string
}

/** The distinct crash points of a run. `of` returns the nodes to crash after a trace entry, or "enough" to stop. */
export const pointsOf = (
  { trace }: RunResult,
  of: (entry: Entry) => readonly string[] | "enough",
): readonly Point[] => {
  const found = new Map<string, Point>()
  for (const entry of trace) {
    const nodes = of(entry)
    if (nodes === "enough") break
    for (const node of nodes) found.set(`${entry.at} ${node}`, { at: entry.at + 1, node })
  }
  return [...found.values()]
}

/** How long a node is down, in microseconds. */
const down = 60_000

/** Runs `baseline` with crashes at these points, in addition to its own faults. */
export const crashedAt = (scenario: Scenario, baseline: Input, points: readonly Point[]): RunResult => {
  const faults = points.map(({ at, node }, nth) => ({
    id: nth === 0 ? "f" : `f${nth + 1}`,
    kind: "crash" as const,
    target: node,
    at,
    for: down,
  }))
  return runValid(
    scenario,
    { ...baseline, faults: [...baseline.faults, ...faults] },
    { keep: "nothing", digest: false },
  )
}

/** Evenly spaced calls; times in milliseconds. */
export const calls = (
  client: string,
  { from, every, times }: { readonly from: number; readonly every: number; readonly times: number },
  each: (nth: number) => object,
): Input["operations"] =>
  Array.from({ length: times }, (_, nth) => ({
    id: `${client}-${nth}`,
    client,
    at: (from + nth * every) * 1000,
    call: each(nth) as Input["operations"][number]["call"],
  }))

/** An input with these operations and no faults. `calmAt` is in microseconds. */
export const baselineOf = (scenario: Scenario, operations: Input["operations"], calmAt: number): Input => ({
  ...scenario.script(1),
  operations,
  calmAt,
  until: calmAt + 15_000_000,
})

type Tagged = { readonly _tag?: string; readonly left?: number }

/** The crash points of every node at every entry between one that matches `begins` and one that matches `ends`. */
const everyPoint = (result: RunResult, begins: (value: Tagged) => boolean, ends: (value: Tagged) => boolean) => {
  const nodes = result.world.nodes.filter(({ client }) => !client).map(({ id }) => id)
  let [begun, ended] = [false, false]
  return pointsOf(result, ({ value }) => {
    if (ended) return "enough"
    begun ||= begins((value ?? {}) as Tagged)
    ended = begun && ends((value ?? {}) as Tagged)
    return begun ? nodes : []
  })
}

/** A procedure of a system. In a run of `baseline`, it starts with the entry that matches `begins`, and finishes with `ends`. */
export interface Procedure {
  readonly scenario: Scenario
  readonly baseline: Input
  readonly begins: (value: Tagged) => boolean
  readonly ends: (value: Tagged) => boolean
}

/** Defines the test that a procedure completes without crashes. */
export const testWithoutCrashes = ({ scenario, baseline, begins, ends }: Procedure): void => {
  it("completes under concurrent load", () => {
    const whole = run(scenario, baseline, { keep: "everything" })
    expect(violated(whole)).toEqual([])
    expect(everyPoint(whole, begins, ends).length).toBeGreaterThan(100)
  })
}

/** Defines the tests that run a procedure with a crash of every node after each of its entries, and with pairs of such crashes. */
export const testCrashPoints = ({ scenario, baseline, begins, ends }: Procedure): void => {
  const points = everyPoint(run(scenario, baseline, { keep: "everything" }), begins, ends)

  const survives = (crashes: readonly Point[]) => {
    const { defect, outcome, invariants } = crashedAt(scenario, baseline, crashes)
    const late = invariants.filter(({ verdict, waits }) => verdict !== "holds" && waits !== undefined)
    expect([crashes, defect, outcome, violated({ invariants } as RunResult), late]).toEqual([
      crashes,
      undefined,
      "done",
      [],
      [],
    ])
  }

  it(`survives each of its ${points.length} crashes`, () => {
    for (const point of points) survives([point])
  })

  it("survives any two of them", () => {
    for (const pair of drawValues(fc.tuple(fc.constantFrom(...points), fc.constantFrom(...points)), {
      seed: 1,
      numRuns: 60,
    })) {
      survives(pair)
    }
  })
}
