/** Lets a test show that a search finds a flaw, without executing the many runs that pass before it does. */
import { type BatchFinding, type BatchOptions, checkRange } from "#search"
import type { Scenario } from "#simulator/run"

/**
 * A finding among the first `numRuns` runs of a search, or undefined if they have none.
 *
 * A run depends only on the seed and its number, so the runs can be tried in any order. This starts at `knownRun`, counted from 0. If a
 * change to the search makes that run pass, the other runs follow, so an outdated number only costs time.
 */
export const findingWithin = (
  scenario: Scenario,
  batch: BatchOptions,
  { numRuns, knownRun }: { readonly numRuns: number; readonly knownRun: number },
): BatchFinding | undefined => {
  // A search begins with the script, which also shows whether the system needs promises.
  const start = Math.max(1, Math.min(knownRun, numRuns))
  const firstIn = (from: number, to: number) => checkRange(scenario, batch, from, to).findings[0]
  return firstIn(0, 1) ?? firstIn(start, numRuns) ?? firstIn(1, start)
}
