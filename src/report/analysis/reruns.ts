/**
 * What decided that something had not come true: its deadline, that nothing could happen any more, or only that the run was over. Then
 * nobody knows whether it never comes true or takes longer, so the run goes on for a while.
 */

import { formatOutside } from "#explore"
import { formatInstant, ifTimeAllows, inPart, type RunResult, run } from "#run"
import { diff } from "../diff/diff.ts"
import { formatSharedEntry } from "../diff/format.ts"
import { firstSignificantRow, readable } from "../diff/rows.ts"
import type { ViolatedInvariant } from "./happened-before.ts"

export interface LivenessCutoff {
  readonly ended: "deadline" | "silence" | "time"
  /** How much longer it was looked, as an instant, and whether it has come true by then, in microseconds. */
  readonly later?: { readonly at: number; readonly isTrue: boolean }
}

/** It may take so many times as long, as long as no more than so much happens: that is a second's work. */
const extensionFactor = 10
const maxExtraEvents = 1_000_000

export const livenessCutoffOf = (result: RunResult, { part, name, violation }: ViolatedInvariant, alone: boolean): LivenessCutoff => {
  const { scenario, input, outcome, events } = result
  const invariant = scenario.parts[part]?.system.invariants.find((each) => each.name === name)
  if (invariant?.within !== undefined && violation.at >= input.calmAt + invariant.within) return { ended: "deadline" }
  if (outcome !== "horizon") return { ended: "silence" }
  if (alone) return { ended: "time" }
  const until = input.calmAt + extensionFactor * (input.until - input.calmAt)
  const options = { keep: "nothing", digest: false, only: inPart(part, name), budget: events + maxExtraEvents } as const
  const longerRun = ifTimeAllows(() => run(scenario, { ...input, until }, options))
  if (longerRun === undefined) return { ended: "time" }
  const { invariants, virtualMicros: at } = longerRun
  return { ended: "time", later: { at, isTrue: invariants.some(({ verdict }) => verdict === "holds") } }
}

/** Whether a run is what its input says: played once more, it leaves the same trace. */

/** Where two runs of one input part, and why that may be; nothing where they are the same. */
export const partingOf = (result: RunResult): string | undefined => {
  const { scenario, input, digest } = result
  if (run(scenario, input, { keep: "nothing" }).digest === digest) return undefined
  const { a, b } = firstSignificantRow(readable(diff(result, run(scenario, input))), () => false) ?? {}
  const first = a ?? b
  const where = first === undefined ? "" : ` at ${formatInstant(first.at)} ms, with ${formatSharedEntry(first)}`
  const why =
    formatOutside(scenario) ??
    "some state outlives a run (such as a module-level variable), or something is not simulated"
  return `two runs of this input diverge${where}: ${why}`
}
