// Formatting of the verdicts.
import { widthOf } from "#text"
import type { HierarchyResult, Rung } from "./hierarchy.ts"

const width = 80

const glyphs = { holds: "✔", violated: "✗", unknown: "?" } as const

/** Joins words into lines of at most `room` columns. */
const wrap = (words: readonly string[], joint: string, room: number): readonly string[] => {
  const [first = "", ...others] = words
  const lines: string[] = []
  let line = first
  for (const word of others) {
    const longer = `${line}${joint}${word}`
    if (widthOf(longer) > room) lines.push(line)
    line = widthOf(longer) > room ? word : longer
  }
  return [...lines, line]
}

/**
 * Formats the verdict on each model, strongest first, and then the numbered argument for the first violation. The
 * output is deterministic and at most 80 columns wide. `formatDuration` formats a duration in the history's unit.
 */
export const explainLadder = (
  { rungs, staleness }: HierarchyResult,
  formatDuration: (span: number) => string = String,
): readonly string[] => {
  const verdicts = rungs.map(({ name, verdict }) => {
    const spelled =
      name === "bounded staleness" && verdict !== "unknown" && staleness > 0 ? ` (${formatStaleness(staleness, formatDuration)})` : ""
    return `${name} ${glyphs[verdict]}${spelled}`
  })
  const first = rungs.find(({ verdict }) => verdict === "violated")
  return [...wrap(verdicts, " · ", width), ...(first === undefined ? [] : formatReasons(first))]
}

const formatStaleness = (staleness: number, formatDuration: (span: number) => string): string =>
  Number.isFinite(staleness) ? formatDuration(staleness) : "no bound"

const formatReasons = ({ name, because }: Rung): readonly string[] => [
  `${name} ${glyphs.violated} because`,
  ...because.flatMap((description, nth) =>
    wrap(description.split(" "), " ", width - 4).map(
      (line, at) => `${at === 0 ? `${nth + 1}`.padStart(2) : "  "}  ${line}`,
    ),
  ),
]
