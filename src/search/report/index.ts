/** Explanations of runs: the reports of a violation and of a pass, timelines, and the differences between two runs. */
export { findDivergence } from "./analysis/reruns.ts"
export { invariantToExplain } from "./card/analysis.ts"
export {
  cardInSteps,
  cardOf,
  cardOfPass,
  isScript,
  type KnownViews,
  pinsOf,
  scriptCardInSteps,
  viewsInSteps,
} from "./card/card.ts"
export { withChange } from "./card/fix.ts"
export { type Difference, diff } from "./diff/diff.ts"
export { formatDiff } from "./diff/format.ts"
export { diffRowsOf } from "./diff/rows.ts"
export type { Finding } from "./finding.ts"
export { formatCard, formatReport, type ReportOptions } from "./format.ts"
export { formatPass, type PassedBatch } from "./pass-report.ts"
export { type Report, reportOf, withLoadFlagsInReport } from "./report.ts"
export { designChangesOf, type FormatOptions, formatRun } from "./run-timeline.ts"
