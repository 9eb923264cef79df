/** Draws logs below each other as SVG, with one column for each index. */

import { sumAll } from "effect/Number"
import type { LogRow, LogsView } from "#simulator/run"
import { clamp, range } from "#simulator/util"
import type { Rect } from "#ui/board"
import { inkOf, legendOf } from "#ui/diagrams"
import { chipOf, type Drawing, labelOf, markup, pinOf, pinSize, textWidth, widestOf } from "./drawing.ts"

const entryHeight = 20
const gap = { min: 3, max: 18 }

const nameOf = ({ name }: LogRow, width: number) => labelOf(name, { isBold: true }, width / 2)

const roleOf = ({ role, tone }: LogRow, maxWidth?: number) => labelOf(role, { ink: inkOf(tone) }, maxWidth)

/** Draws an entry: filled if it is committed, and otherwise as an outline. */
const paintEntry = (drawing: Drawing, box: Rect, entry: LogRow["entries"][number]): void => {
  if (entry === null) {
    drawing.path(markup`M${box.x + box.width / 2} ${box.y + box.height / 2}h0`, "dim dot")
    return
  }
  const { fill, ink } = chipOf(entry.tone)
  const style = { ink: entry.isCommitted ? ink : inkOf(entry.tone), align: "middle" } as const
  const label = labelOf(entry.label, style, box.width)
  drawing.rect(box, entry.isCommitted ? `${fill} fill` : `${inkOf(entry.tone)} outline`, 3)
  drawing.write(label, box.x + (box.width - label.width) / 2, box.y + (box.height - label.height) / 2)
  drawing.reserve(box)
}

const paintPartition = (drawing: Drawing, y: number): void => {
  const label = labelOf("partition", { ink: "warn", align: "end" })
  drawing.path(markup`M0 ${y + label.height / 2}H${drawing.width - label.width - 4}`, "warn dashed")
  drawing.write(label, drawing.width - label.width, y)
}

const paintLegend = (drawing: Drawing, logs: LogsView, top: number): void => {
  let [x, y] = [0, top]
  for (const [nth, text] of legendOf(logs).entries()) {
    if (text === "") continue
    const swatch = nth < 2 ? 20 : 0
    const label = labelOf(text, { ink: "dim" }, drawing.width - swatch)
    if (x + swatch + label.width > drawing.width) [x, y] = [0, drawing.bottom + 2]
    if (swatch > 0)
      drawing.rect({ x: x + 1, y: y + 2, width: 14, height: 12 }, nth === 0 ? "dim fill" : "dim outline", 2)
    drawing.write(label, x + swatch, y)
    x += swatch + label.width + 12
  }
}

/** Splits the columns into groups that each fit in `room`. */
const groupsOf = (widths: readonly number[], room: number): readonly (readonly number[])[] => {
  const groups: number[][] = [[]]
  for (const [nth, width] of widths.entries()) {
    const last = groups.at(-1) ?? []
    if (last.length > 0 && sumAll(last.map((each) => widths[each] ?? 0)) + width > room) groups.push([nth])
    else last.push(nth)
  }
  return groups
}

/**
 * `peers` are the logs that get the same gutters, including these. If the entries do not fit beside the names and roles, they go
 * below them. If they still do not fit, the logs continue in a further block.
 */
export const drawLogs = (drawing: Drawing, logs: LogsView, peers: readonly LogsView[], height: number): void => {
  const { rows, first } = logs
  const all = peers.flatMap((peer) => peer.rows)
  const pinX = widestOf(all.map((row) => nameOf(row, drawing.width))) + 6
  const roleX = pinX + (all.some(({ step }) => step !== undefined) ? pinSize + 6 : 0)
  const gutter = roleX + widestOf(all.map((row) => roleOf(row))) + 8
  const needed = range(0, Math.max(0, ...rows.map(({ entries }) => entries.length))).map((nth) => {
    const texts = [`${first + nth}`, ...rows.map(({ entries }) => entries[nth]?.label ?? "")]
    return Math.min(drawing.width, Math.max(...texts.map((text) => textWidth(text))) + 9)
  })
  const isBeside = gutter + sumAll(needed) <= drawing.width
  const left = isBeside ? gutter : 0
  const room = drawing.width - left
  const widest = Math.max(0, ...needed)
  const even = Math.min(widest + 20, room / needed.length)
  const widths = even >= widest ? needed.map(() => even) : needed
  const groups = groupsOf(widths, room + 0.01)
  const hasLegend = legendOf(logs).length > 0
  const lines = rows.length * (isBeside ? 1 : 2) + rows.filter(({ isCutBelow }) => isCutBelow).length + 1
  const top = drawing.title(logs.title)
  const space = clamp((height - top) / (groups.length * lines + Number(hasLegend)) - entryHeight, gap.min, gap.max)

  for (const group of groups) {
    const boxOf = (nth: number, y: number): Rect => {
      const x = left + sumAll(widths.slice(group[0], nth))
      return { x: x + 1, y, width: (widths[nth] ?? 0) - 3, height: entryHeight }
    }
    const indexY = drawing.bottom + 4
    const heading = labelOf("index", { ink: "dim", align: "end" })
    if (group.length > 0) drawing.tryPlace(heading, [[left - heading.width - 8, indexY]])
    for (const nth of group) {
      const [{ x, width }, label] = [boxOf(nth, indexY), labelOf(`${first + nth}`, { ink: "dim", align: "middle" })]
      drawing.write(label, x + (width - label.width) / 2, indexY)
    }
    for (const [nth, row] of rows.entries()) {
      const y = drawing.bottom + (nth === 0 ? gap.min : space)
      drawing.write(nameOf(row, drawing.width), 0, y + 2)
      if (row.step !== undefined) drawing.write(pinOf(row.step), pinX, y + 1)
      drawing.write(roleOf(row, drawing.width - roleX), roleX, y + 2)
      const entryY = isBeside ? y : drawing.bottom + 2
      for (const column of group) {
        const entry = row.entries[column]
        if (entry !== undefined) paintEntry(drawing, boxOf(column, entryY), entry)
      }
      if (isBeside) drawing.reserve({ x: 0, y, width: 0, height: entryHeight })
      if (row.isCutBelow === true) paintPartition(drawing, drawing.bottom + space - 2)
    }
  }
  if (hasLegend) paintLegend(drawing, logs, drawing.bottom + space + 2)
}
