/**
 * The rows of a short run that is drawn completely. Only a system that names its routine lets a report know which steps do not matter.
 * In any other system, the step that a page leaves out may be the cause, and a longer report is the smaller harm.
 */

import { type RunResult, withNamesOf } from "#simulator/run"
import { type ReportRow, rowsOfSteps } from "./diagram-rows.ts"
import type { ViolatedInvariant } from "./happened-before.ts"
import { completeSteps, type DiagramLimits, selectSteps } from "./row-selection.ts"
import type { Slice } from "./slice.ts"
import { defaultReportWidth, lanesOf, layOutRows } from "./space-time-diagram.ts"

/** A run is short if all its rows take at most this many lines at the default width. */
const maxLines = 72

/** The rows that a page with these `limits` has, and rows for the rest of the slice. It returns undefined if the report keeps to its page. */
export const completeRowsOf = (
  result: RunResult,
  violated: ViolatedInvariant,
  slice: Slice,
  limits: DiagramLimits,
): readonly ReportRow[] | undefined => {
  // The rows of Node programs are selected by their connections.
  if (slice.isRoutine !== undefined || result.scenario.system.needsPromises) return undefined
  const { at } = violated.violation
  const steps = completeSteps(result, slice, at, selectSteps(result, slice, at, limits), maxLines)
  if (steps === undefined) return undefined

  const rows = rowsOfSteps(result, violated, slice, steps)
  const cast = result.world.nodes.map(({ id }) => id)
  if (lanesOf(cast, rows).length > limits.lanes) return undefined
  const { body } = layOutRows(cast, withNamesOf(result.input, rows), defaultReportWidth)
  return body.flatMap(({ lines }) => lines).length <= maxLines ? rows : undefined
}
