/** Two runs side by side, as text: what they share, where they part, and what only one of them has after that. */

import { asciiOnly, beside, cut, formatInstant, plural, sayReason } from "#run"
import { cellsOf, padEnd, printable } from "#text"
import type { Difference, Side } from "./diff.ts"
import type { SharedEntry } from "./entry-identity.ts"
import { type DiffRow, readable } from "./rows.ts"

const width = 80
const cell = 37
/** So many rows are told one by one before and after the runs part, and so many turning points after those. */
const rowsBefore = 4
const rowsAfter = 30
/** Of rows that both have, so many are told before and after one in which the runs differ. */
const context = 2
const rowsLater = 12

/** What happened, in a few words: who, and what, or which message and what became of it. */
export const formatSharedEntry = ({ kind, node, peer, words, reason }: SharedEntry): string => {
  if (kind === "deliver") return `${peer}→${node} ${words}`
  if (kind === "drop") return `${node}╳${peer} ${sayReason(reason)}: ${words}`
  if (kind === "hold") return `${node}→${peer} held, ${sayReason(reason)}: ${words}`
  if (kind === "duplicate") return `${node}→${peer} duplicated: ${words}`
  return `${node} ${words}`.trimStart()
}

/** How much of a text is told beside its instant; so much of it in any case from its start, and before what differs. */
const room = cell - 9
const opening = 12
const lead = 4

const commonPrefix = (one: readonly string[], other: readonly string[]): number => {
  let length = 0
  while (length < one.length && one[length] === other[length]) length++
  return length
}

/** A text that is told only in part: if another one begins like it, the part in which they differ. */
export const differingPart = (words: string, others: readonly string[]): string => {
  const cells = cellsOf(words)
  const from = Math.max(0, ...others.map((other) => (other === words ? 0 : commonPrefix(cells, cellsOf(other))))) - lead
  if (cells.length <= room || from < room - 2 * lead) return words
  return `${cut(words, opening + 1)}${cells.slice(from).join("")}`
}

const half = (told: SharedEntry | undefined, others: readonly (SharedEntry | undefined)[]): string => {
  if (told === undefined) return "".padEnd(cell)
  const words = differingPart(
    formatSharedEntry(told),
    others.flatMap((each) => (each === undefined ? [] : formatSharedEntry(each))),
  )
  return padEnd(cut(`${formatInstant(told.at).padStart(8)} ${words}`, cell), cell)
}

/** A row, and those beside which it is told: what is only in one run may have its like in another row. */
const line = ({ mark, a, b }: DiffRow, _: number, rows: readonly DiffRow[]): string => {
  const others = (side: "a" | "b") => rows.filter((row) => row.mark !== "=").map((row) => row[side])
  return `${mark} ${half(a, others("b"))} │ ${half(b, others("a"))}`.trimEnd()
}

const sideLines = (name: string, { scenario, seed, verdict, violation, digest }: Side): readonly string[] => [
  `${name}  ${scenario}, seed ${seed}: ${verdict}, digest ${digest}`,
  ...(violation === undefined
    ? []
    : beside("", `✗ ${violation.invariant} at ${formatInstant(violation.at)} ms: ${violation.because}`, width, 3, 3)),
]

/** The lines of some rows, those that only repeat what both have counted instead of told. */
const condensed = (rows: readonly DiffRow[]): readonly string[] => {
  const differing = rows.flatMap(({ mark }, at) => (mark === "=" ? [] : [at]))
  const lines: string[] = []
  let skipped = 0
  const skip = () => {
    if (skipped > 0) lines.push(`  ${`⋮ ${skipped} identical`.padEnd(cell)} │ ⋮`)
    skipped = 0
  }
  for (const [at, row] of rows.entries()) {
    if (!differing.some((each) => Math.abs(each - at) <= context)) skipped++
    else {
      skip()
      lines.push(line(row, at, rows))
    }
  }
  skip()
  return lines
}

export const formatDiff = (difference: Difference, options: { readonly ascii?: boolean } = {}): readonly string[] => {
  const { a, b, inputs, same, common, before, counts } = difference
  const rows = readable(difference)
  const shown = before
    .filter(({ kind }) => kind !== "send" && kind !== "write" && kind !== "sync")
    .slice(-rowsBefore)
    .map((told): DiffRow => ({ mark: "=", a: told, b: told }))
  const start = Math.max(
    0,
    rows.findIndex(({ mark }) => mark !== "="),
  )
  const near = rows.slice(start, start + rowsAfter)
  const later = rows
    .slice(start + rowsAfter)
    .filter(({ mark, a: one, b: other }) => mark !== "=" && mark !== "~" && (one ?? other)?.notable === true)
  const parted = near[0]
  const partedAt = Math.min(parted?.a?.at ?? Number.POSITIVE_INFINITY, parted?.b?.at ?? Number.POSITIVE_INFINITY)
  const lines = [
    ...sideLines("A", a),
    ...sideLines("B", b),
    ...beside("inputs", inputs.length === 0 ? "identical" : inputs.join(" · "), width, 8, 6),
    "",
    ...(same
      ? [`The runs are identical (${plural(common, "event")}).`]
      : [
          `The runs are identical for ${plural(common, "event")}, and diverge at ${formatInstant(partedAt)} ms.`,
          "",
          `  ${"A".padEnd(cell)} │ B`,
          ...shown.map(line),
          ...condensed(near),
          ...(later.length === 0 ? [] : ["", "  later key events that occur in only one run"]),
          ...later.slice(0, rowsLater).map(line),
          ...(later.length > rowsLater ? [`  and ${later.length - rowsLater} more`] : []),
          "",
          `After that, they share ${counts.together} events at the same time and ${counts.moved} moved events;`,
          `${counts.onlyA} are only in A, and ${counts.onlyB} are only in B.`,
          "= identical  ~ different time or order  < only in A  > only in B",
          "≠ a message or call has a different outcome",
        ]),
  ].map(printable)
  return options.ascii === true ? asciiOnly(lines) : lines
}
