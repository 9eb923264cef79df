/** Small systems that measure what faults do. They use only what any program can observe. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { defineSystem, type NodeServices } from "#simulator/kit"
import { type AnySystem, defineScenario, type RunResult, run } from "#simulator/run"

export type Program = Effect.Effect<unknown, unknown, NodeServices | Scope.Scope>

/** The node's monotonic clock, in microseconds. */
export const monotonic = Effect.map(Clock.monotonicTimeNanos, (nanos) => Number(nanos / 1000n))

/** The faults of a probe's run stop at this time, in milliseconds. */
export const calmAt = 4000

/** A system of the node `a` in the region `east`, and the node `b` in `west`. */
export const pair = (a: Program, b: Program): AnySystem =>
  defineSystem({
    name: "probe",
    description: "Two nodes measure their faults.",
    nodes: {
      a: { names: ["a"], program: a, region: () => "east" },
      b: { names: ["b"], program: b, region: () => "west" },
    },
    topology: { remote: [1, 2] },
    hasWork: true,
    invariants: {},
  })

/** Runs a system under faults in the syntax of `--faults`. */
export const runUnder = (system: AnySystem, faults: string, seed = 1, until = 6000): RunResult => {
  const script = { calls: [], faults, calmAt: until - 2000, until }
  const scenario = defineScenario({ system, name: "probe/script", script })
  const result = run(scenario, { ...scenario.script(seed), minEnd: until * 1000 })
  if (result.defect !== undefined || result.outcome === "defect")
    throw new Error(`The probe failed: ${result.defect ?? result.invariants.at(-1)?.violation?.because}`)
  return result
}
