/**
 * What decided that something had not come true: its deadline, that nothing could happen any more, or only that the run was over. Then
 * nobody knows whether it never comes true or takes longer, so the run goes on for a while.
 */

import type { RunResult } from "#run"
import { ifTimeAllows, inPart, run } from "#run"
import type { Broken } from "./evidence.ts"

export interface Patience {
  readonly ended: "deadline" | "silence" | "time"
  /** How much longer it was looked, as an instant, and whether it has come true by then, in microseconds. */
  readonly later?: { readonly at: number; readonly isTrue: boolean }
}

/** It may take so many times as long, as long as no more than so much happens: that is a second's work. */
const longer = 10
const mostEvents = 1_000_000

export const patienceOf = (result: RunResult, { part, name, violation }: Broken, alone: boolean): Patience => {
  const { scenario, input, outcome, events } = result
  const invariant = scenario.parts[part]?.system.invariants.find((each) => each.name === name)
  if (invariant?.within !== undefined && violation.at >= input.calmAt + invariant.within) return { ended: "deadline" }
  if (outcome !== "horizon") return { ended: "silence" }
  if (alone) return { ended: "time" }
  const until = input.calmAt + longer * (input.until - input.calmAt)
  const options = { keep: "nothing", digest: false, only: inPart(part, name), budget: events + mostEvents } as const
  const longerRun = ifTimeAllows(() => run(scenario, { ...input, until }, options))
  if (longerRun === undefined) return { ended: "time" }
  const { invariants, virtualMicros: at } = longerRun
  return { ended: "time", later: { at, isTrue: invariants.some(({ verdict }) => verdict === "holds") } }
}
