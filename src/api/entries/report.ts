/** Explains a run as text. */
export { formatRun } from "#search/report"
