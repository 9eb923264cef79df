/** Test helpers that run a small system with scripted calls and faults. */

import type * as Schema from "effect/Schema"
import type { System } from "#simulator/kit"
import { type Input, parseFaults, type RunResult, scenarioOf } from "#simulator/run"
import { runValid } from "../../support/run-valid.ts"

export interface Script {
  /** The calls, each with its time in milliseconds and its client (default: c1). */
  readonly calls?: readonly (readonly [
    at: number,
    call: { readonly _tag: string; readonly [field: string]: Schema.Json },
    client?: string,
  ])[]
  readonly faults?: string
  readonly design?: Readonly<Record<string, string>>
  /** When the faults stop, and how long the run may continue after that, in milliseconds. */
  readonly calmAt?: number
  readonly settles?: number
}

export const runScript = (
  system: System,
  { calls = [], faults, design = {}, calmAt = 1000, settles = 5000 }: Script,
): RunResult => {
  const scenario = scenarioOf(system)
  const parsed = parseFaults(faults ?? "")
  const input: Input = {
    ...scenario.script(1),
    design,
    operations: calls.map(([at, call, client = "c1"], nth) => ({ id: `o${nth + 1}`, client, at: at * 1000, call })),
    faults: faults === undefined || parsed._tag === "Failure" ? [] : parsed.success,
    calmAt: calmAt * 1000,
    until: (calmAt + settles) * 1000,
  }
  if (faults !== undefined && parsed._tag === "Failure") throw new Error(parsed.failure)
  return runValid(scenario, input)
}

/** The outcome of each operation, by id. */
export const outcomes = ({ trace }: RunResult): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    [...trace].flatMap(({ value }) => {
      const { id, outcome } = (value ?? {}) as { readonly id?: string; readonly outcome?: unknown }
      return id === undefined || outcome === undefined ? [] : [[id, outcome]]
    }),
  )

export const verdictOf = ({ invariants }: RunResult, name: string): string | undefined =>
  invariants.find((each) => each.name === name)?.verdict

/** The message of the defect that ended a run, if any. */
export const defectOf = ({ invariants }: RunResult): string | undefined =>
  invariants.find(({ name }) => name === "no-defects")?.violation?.because
