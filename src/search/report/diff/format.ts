/** Formats a diff of two runs as side-by-side text. */

import { asciiOnly, formatDropReason, formatInstant } from "#simulator/run"
import { beside, cellsOf, cut, padEnd, plural, printable } from "#simulator/text"
import type { Difference, Side } from "./diff.ts"
import type { SharedEntry } from "./entry-identity.ts"
import { type DiffRow, diffRowsOf } from "./rows.ts"

const width = 80
const cell = 37
/** The numbers of rows before and after the divergence. */
const rowsBefore = 4
const rowsAfter = 30
/** The number of identical rows around a differing row, and the number of later key events. */
const context = 2
const rowsLater = 12

/** A short description of an entry: a node and its event, or a message and its outcome. */
export const formatSharedEntry = ({ kind, node, peer, text, reason }: SharedEntry): string => {
  if (kind === "deliver") return `${peer}→${node} ${text}`
  if (kind === "drop") return `${node}╳${peer} ${formatDropReason(reason)}: ${text}`
  if (kind === "hold") return `${node}→${peer} held, ${formatDropReason(reason)}: ${text}`
  if (kind === "duplicate") return `${node}→${peer} duplicated: ${text}`
  return `${node} ${text}`.trimStart()
}

/**
 * The columns for an entry's text. Shortened text keeps `opening` columns of its start, and `lead` columns before the
 * difference.
 */
const room = cell - 9
const opening = 12
const lead = 4

const commonPrefix = (one: readonly string[], other: readonly string[]): number => {
  let length = 0
  while (length < one.length && one[length] === other[length]) length++
  return length
}

/** Shortens text that is too long, so that the part in which it differs from similar text stays visible. */
export const differingPart = (text: string, others: readonly string[]): string => {
  const cells = cellsOf(text)
  const from = Math.max(0, ...others.map((other) => (other === text ? 0 : commonPrefix(cells, cellsOf(other))))) - lead
  if (cells.length <= room || from < room - 2 * lead) return text
  return `${cut(text, opening + 1)}${cells.slice(from).join("")}`
}

const half = (entry: SharedEntry | undefined, others: readonly (SharedEntry | undefined)[]): string => {
  if (entry === undefined) return "".padEnd(cell)
  const text = differingPart(
    formatSharedEntry(entry),
    others.flatMap((each) => (each === undefined ? [] : formatSharedEntry(each))),
  )
  return padEnd(cut(`${formatInstant(entry.at).padStart(8)} ${text}`, cell), cell)
}

/** Formats a row. It needs the other rows, because the counterpart of an entry may be in another row. */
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

/** Formats rows, and replaces long stretches of identical rows by a count. */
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

/** Formats the difference between two runs as lines of text. */
export const formatDiff = (difference: Difference, options: { readonly ascii?: boolean } = {}): readonly string[] => {
  const { a, b, inputs, same, common, before, counts } = difference
  const rows = diffRowsOf(difference)
  const shown = before
    .filter(({ kind }) => kind !== "send" && kind !== "write" && kind !== "sync")
    .slice(-rowsBefore)
    .map((entry): DiffRow => ({ mark: "=", a: entry, b: entry }))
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
