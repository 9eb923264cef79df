/**
 * The rows of the run that fails. Every step of the card has a row with its number, even if that exceeds the limits on rows and lanes.
 * The verdict comes next, and the slice of the violation fills the remaining room. The first nodes that the sentences name always get a lane.
 */

import type { ReportRow } from "../analysis/diagram-rows.ts"
import { describeFlaw } from "../analysis/slice.ts"
import type { Analysis } from "./analysis.ts"
import type { DefaultStep } from "./default-steps.ts"
import {
  type CardRow,
  candidateRows,
  maxLanes,
  namedNodes,
  nodesOf,
  rowOfStep,
  type SideRows,
  selectRows,
} from "./side.ts"

/** The other lanes are left for the nodes of the rows. */
const maxNamedLanes = maxLanes / 2

/** Whether the checker has noticed the violation at an event of a node that its last step does not mention. */
const isNoticedElsewhere = ({ violated }: Analysis, lastStep: DefaultStep, row: ReportRow): boolean =>
  lastStep.entry === violated.violation.entry && row.drawn === "did" && !lastStep.text.includes(row.node)

/** The rows that carry the numbers of the steps. A last step that is not about the event of its row belongs to the verdict. */
const numberedRowsOf = (
  analysis: Analysis,
  steps: readonly DefaultStep[],
  stepRows: readonly ReportRow[],
  verdict: ReportRow | undefined,
): readonly ReportRow[] => {
  const [lastStep, lastRow] = [steps.at(-1), stepRows.at(-1)]
  if (verdict === undefined || lastStep === undefined || lastRow === undefined) return stepRows
  return isNoticedElsewhere(analysis, lastStep, lastRow) ? stepRows.with(-1, verdict) : stepRows
}

const withNumber = (row: ReportRow, numberedRows: readonly ReportRow[]): CardRow => {
  const nth = numberedRows.indexOf(row)
  return nth < 0 ? row : { ...row, step: nth + 1 }
}

/** A report has signs and a legend for the verdict and the flawed call. A card has no legend, so it uses words. */
const withWords = (row: CardRow, { slice: { flaw } }: Analysis): CardRow => {
  if (row.drawn === "broken") return { ...row, node: "", text: `${row.text} is violated` }
  if (row.drawn === "flaw" && flaw !== undefined) return { ...row, text: `⚑ ${describeFlaw(flaw)}` }
  return row
}

export const failingSide = (analysis: Analysis, steps: readonly DefaultStep[]): SideRows => {
  const { problem, violated, slice, subjects } = analysis
  const candidates = candidateRows(problem, violated, slice, subjects, steps)
  const verdict = candidates.at(-1)
  const stepRows = steps.map((step) => rowOfStep(problem, slice, candidates, step))

  const required = verdict === undefined ? stepRows : [...stepRows, verdict]
  const selected = selectRows(candidates, required, namedNodes(analysis, steps).slice(0, maxNamedLanes))
  const rows = new Set([...selected.rows, ...stepRows])
  const lanes = new Set([...selected.lanes, ...stepRows.flatMap(nodesOf)])

  const numberedRows = numberedRowsOf(analysis, steps, stepRows, verdict)
  return { rows: [...rows].map((row) => withWords(withNumber(row, numberedRows), analysis)), lanes }
}
