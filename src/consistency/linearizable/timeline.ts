/**
 * Draws a text timeline: one lane per operation from call to return, and a row with the state that the object must
 * have. The time axis shows only the order of events and is not to scale.
 */
import { cellsOf, cut, padEnd, widthOf, writeCells } from "#text"
import type { Recorded } from "../history.ts"
import type { Moments } from "./moments.ts"
import { deadline } from "./dependencies.ts"

const width = 80
const indent = 2

export interface Lane {
  readonly label: string
  readonly operation: Recorded
  /** A marker to draw after the bar. */
  readonly mark?: string
}

/** The row of states under the lanes. */
export interface TimelineRow {
  readonly label: string
  readonly moments: Moments
  readonly formatState: (state: unknown) => string
}

/** The distinct times of all calls and returns, in ascending order. */
export const instantsOf = (operations: readonly Recorded[]): readonly number[] =>
  [...new Set(operations.flatMap((operation) => [operation.calledAt, deadline(operation)]))]
    .filter(Number.isFinite)
    .sort((a, b) => a - b)

export const drawTimeline = (
  lanes: readonly Lane[],
  row: TimelineRow | undefined,
  formatTime: (instant: number) => string,
): readonly string[] => {
  const instants = row?.moments.instants ?? instantsOf(lanes.map(({ operation }) => operation))
  const room = Math.min(32, Math.max(...lanes.map(({ label }) => widthOf(label)), widthOf(row?.label ?? "")))
  const left = indent + room + 2
  const step = Math.min(8, Math.floor((width - left - 5) / Math.max(1, instants.length - 1)))
  const column = (instant: number): number => left + step * instants.indexOf(instant)
  const end = left + step * (instants.length - 1)

  const line = (label: string): string[] => cellsOf(padEnd(" ".repeat(indent) + cut(label, room), left))

  const drawLane = ({ label, operation, mark = "" }: Lane): string => {
    const chars = line(label)
    const from = column(operation.calledAt)
    const isPending = deadline(operation) === Number.POSITIVE_INFINITY
    const to = isPending ? end + 2 : column(operation.returnedAt)
    writeCells(chars, from, "│")
    for (let at = from + 1; at < to; at++) writeCells(chars, at, "─")
    writeCells(chars, to, isPending ? "▶ ?" : "│")
    if (mark !== "") writeCells(chars, Math.max(from, to) + 2, mark)
    return chars.join("").trimEnd()
  }

  const drawScale = (): string => {
    const chars = line("")
    let free = left
    for (const instant of instants) {
      const text = formatTime(instant)
      const at = column(instant)
      if (at < free || at + text.length > width) continue
      writeCells(chars, at, text)
      free = at + text.length + 1
    }
    return chars.join("").trimEnd()
  }

  const drawRow = ({ label, moments, formatState }: TimelineRow): string => {
    const chars = line(label)
    const words = moments.states.map((states, i) => (states.length === 1 && !moments.isUndetermined[i] ? formatState(states[0]) : ""))
    for (let first = 0; first < words.length - 1; ) {
      let next = first + 1
      while (next < words.length - 1 && words[next] === words[first]) next++
      const from = left + Math.ceil((first * step) / 2)
      const to = left + Math.ceil((next * step) / 2)
      const length = Math.max(0, to - from - 1)
      const word = widthOf(words[first] as string) <= length ? (words[first] as string) : ""
      writeCells(chars, from, "│")
      writeCells(chars, from + 1, "·".repeat(length))
      writeCells(chars, from + 1 + Math.floor((length - widthOf(word)) / 2), word)
      first = next
    }
    return chars.join("").trimEnd()
  }

  return [drawScale(), ...lanes.map(drawLane), ...(row === undefined ? [] : [drawRow(row)])]
}
