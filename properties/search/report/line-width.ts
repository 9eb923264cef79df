/** The limits on the size of a report. */
import type { Report } from "#search/report"

/** Lines with a command may have any width, because they must not be wrapped. */
export const isToPaste = (line: string): boolean => /^(replay {2}|shrink {2}| {10})npx snowglobe /.test(line)

export const effectiveWidth = (lines: readonly string[]): number =>
  Math.max(...lines.filter((line) => !isToPaste(line)).map((line) => line.length))

/** A report fits on a page. If its run is drawn completely, its rows may take 72 lines instead of at least 12. */
export const maxLinesOf = ({ diagram }: Report): number => (diagram.completeRows === undefined ? 60 : 120)

/** The same report, kept to one page. */
export const onOnePage = ({ diagram: { completeRows: _, ...diagram }, ...report }: Report): Report => ({
  ...report,
  diagram,
})
