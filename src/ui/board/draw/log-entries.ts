/**
 * The entries in a table of replicated logs. Each index has a column, and `…` stands for those that are left out.
 *
 *     e1  w1  … w7 ┃w8
 *     epoch 1 ──── lost
 */

import type { LogTable, LogTableRow, TextSpan } from "#simulator/kit"
import { padEnd, startOf, widthOf } from "#simulator/text"
import { deepEqual } from "#simulator/util"
import type { MarkSheet, Rect } from "./marks.ts"

/** A column: its position in `LogTable.indexes`, its log index, and its offset and width in cells. One more cell follows it. */
export interface LogColumn {
  readonly nth: number
  readonly index: number
  readonly offset: number
  readonly width: number
  readonly followsGap: boolean
}

const gapWidth = 2
/** The least width of a column: in a short log, whose notes can then be whole words, in a wide table, and otherwise. */
const minWidths = { shortLog: 8, wideTable: 4, usual: 3 }
const wideTable = 80

const widthOfColumns = ({ indexes, rows }: LogTable, room: number): number => {
  const entries = rows.flatMap((row) => row.entries).filter((entry) => entry !== undefined)
  const labels = [...indexes.map(String), ...entries.map(({ glyph }) => glyph)]
  const widest = Math.max(...labels.map(widthOf))
  if (indexes.length * (minWidths.shortLog + 1) <= room) return Math.max(widest, minWidths.shortLog)
  return Math.max(widest, room > wideTable ? minWidths.wideTable : minWidths.usual)
}

/** Places some indexes in log order. `end` is the number of cells that they need. */
const placeColumns = (indexes: readonly number[], width: number) => {
  const columns: LogColumn[] = []
  let end = 0
  let previous = 0
  for (const index of indexes.toSorted((a, b) => a - b)) {
    const followsGap = index > previous + 1
    if (followsGap) end += gapWidth
    columns.push({ nth: indexes.indexOf(index), index, offset: end, width, followsGap })
    end += width + 1
    previous = index
  }
  return { columns, end }
}

/** The most important columns that fit in `room` cells. */
export const columnsOf = (table: LogTable, room: number): readonly LogColumn[] => {
  const width = widthOfColumns(table, room)
  const mostWithoutGaps = Math.min(table.indexes.length, Math.floor(room / (width + 1)))
  for (let count = mostWithoutGaps; count > 0; count--) {
    const { columns, end } = placeColumns(table.indexes.slice(0, count), width)
    if (end <= room) return columns
  }
  return []
}

/** The cells of each run of neighbouring entries with the same note. */
const notesOf = ({ entries }: LogTableRow, columns: readonly LogColumn[]) => {
  const runs: { readonly note: TextSpan; readonly from: number; to: number }[] = []
  for (const { nth, offset, width } of columns) {
    const note = entries[nth]?.note
    if (note === undefined) continue
    const last = runs.at(-1)
    if (last !== undefined && deepEqual(last.note, note)) last.to = offset + width
    else runs.push({ note, from: offset, to: offset + width })
  }
  return runs
}

/** A note is its longest form that fits, if any, and then a line to the end of its entries. */
const underlined = ([text, colour = "dim"]: TextSpan, width: number): TextSpan => {
  const [label = ""] = [text].flat().filter((form) => widthOf(form) <= width)
  return [startOf(`${label} ${"─".repeat(width)}`, width), colour]
}

const commitMark: TextSpan = ["┃", "strong", "bold"]

/** Draws a node's entries with the mark of its commit index, and their notes if there is a second line. */
export const drawEntries = (
  sheet: MarkSheet,
  row: LogTableRow,
  columns: readonly LogColumn[],
  { x, y, height }: Rect,
): void => {
  if (row.commit === 0) sheet.write(x - 1, y, [commitMark])
  for (const { nth, index, offset, width, followsGap } of columns) {
    const entry = row.entries[nth]
    if (entry === undefined) continue
    if (followsGap) sheet.write(x + offset - gapWidth, y, [["…", "dim"]])
    sheet.write(x + offset, y, [[padEnd(entry.glyph, width), entry.colour, entry.isMarked ? "chip" : "bold"]])
    if (index === row.commit) sheet.write(x + offset + width, y, [commitMark])
  }
  if (height < 2) return
  for (const { note, from, to } of notesOf(row, columns)) sheet.write(x + from, y + 1, [underlined(note, to - from)])
}
