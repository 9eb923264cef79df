/** Runs of small systems, written out: what clients ask, what goes wrong, and when it is over. */

import type * as Schema from "effect/Schema"
import type { System } from "#kit"
import { type Input, parseFaults, type RunResult, run, scenarioOf } from "#run"

export interface Played {
  /** Calls at milliseconds, by clients in turn: the first is c1. */
  readonly calls?: readonly (readonly [
    at: number,
    call: { readonly _tag: string; readonly [field: string]: Schema.Json },
    client?: string,
  ])[]
  readonly faults?: string
  readonly design?: Readonly<Record<string, string>>
  /** When all faults are over, in milliseconds, and how long it may take from there. */
  readonly calmAt?: number
  readonly settles?: number
}

export const play = (
  system: System,
  { calls = [], faults, design = {}, calmAt = 1000, settles = 5000 }: Played,
): RunResult => {
  const scenario = scenarioOf(system)
  const parsed = parseFaults(faults ?? "")
  const input: Input = {
    ...scenario.story(1),
    design,
    operations: calls.map(([at, call, client = "c1"], nth) => ({ id: `o${nth + 1}`, client, at: at * 1000, call })),
    faults: faults === undefined || parsed._tag === "Failure" ? [] : parsed.success,
    calmAt: calmAt * 1000,
    until: (calmAt + settles) * 1000,
  }
  if (faults !== undefined && parsed._tag === "Failure") throw new Error(parsed.failure)
  return run(scenario, input)
}

/** How operations ended, by their ids. */
export const outcomes = ({ trace }: RunResult): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    [...trace].flatMap(({ value }) => {
      const { id, outcome } = (value ?? {}) as { readonly id?: string; readonly outcome?: unknown }
      return id === undefined || outcome === undefined ? [] : [[id, outcome]]
    }),
  )

export const verdictOf = ({ invariants }: RunResult, name: string): string | undefined =>
  invariants.find((each) => each.name === name)?.verdict

/** The mistake in a program that ended a run. */
export const flawOf = ({ invariants }: RunResult): string | undefined =>
  invariants.find(({ name }) => name === "no-defects")?.violation?.because
