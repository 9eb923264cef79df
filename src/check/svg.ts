/**
 * Draws a verdict as an SVG diagram for a bug report. Each process has a lane, and each operation is a bar from its
 * call to its return. The evidence is highlighted, and concurrent operations are pale.
 */

import type { History, Recorded } from "#consistency"
import { cut } from "#text"

/** The maximum number of operations in a diagram. */
const maxBars = 120

const laneHeight = 34
const left = 90
const top = 84
const width = 1200
const charWidth = 7

const escapes: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;" }

/** Escapes text for XML, and replaces characters that cannot be displayed. */
const escapeXml = (text: string): string =>
  text.replace(/[\p{Cc}\p{Cs}\uFFFE\uFFFF]/gu, "\uFFFD").replace(/[&<>"]/g, (char) => escapes[char] ?? "")

const hasReturned = ({ returnedAt, outcome }: Recorded): boolean => outcome._tag !== "unknown" && Number.isFinite(returnedAt)

/** The evidence, and as many concurrent operations as fit. */
const operationsToDraw = (history: History, evidence: readonly Recorded[]): readonly Recorded[] => {
  if (evidence.length === 0) return history.slice(0, maxBars)
  const lit = new Set(evidence.map(({ id }) => id))
  const from = evidence.reduce((first, { calledAt }) => Math.min(first, calledAt), Number.POSITIVE_INFINITY)
  const to = evidence.reduce((last, each) => Math.max(last, hasReturned(each) ? each.returnedAt : each.calledAt), from)
  const others = history.filter(
    (each) => !lit.has(each.id) && each.calledAt <= to && (hasReturned(each) ? each.returnedAt : each.calledAt) >= from,
  )
  const room = Math.max(0, maxBars - evidence.length)
  // If there are too many, keep the latest.
  return [...evidence, ...others.slice(-room)].sort((a, b) => a.calledAt - b.calledAt)
}

export interface Diagram {
  readonly history: History
  readonly evidence: readonly Recorded[]
  readonly format: (operation: Recorded) => string
  readonly formatTime: (instant: number) => string
  readonly title: string
  /** The lines of text below the diagram. */
  readonly text: readonly string[]
}

/** Renders the diagram as SVG. The output is deterministic. */
export const drawDiagram = ({ history, evidence, format, formatTime, title, text }: Diagram): string => {
  const shown = operationsToDraw(history, evidence)
  const lit = new Set(evidence.map(({ id }) => id))
  const lanes = [...new Set(shown.map(({ process }) => process))]
  const instants = [
    ...new Set(shown.flatMap((each) => (hasReturned(each) ? [each.calledAt, each.returnedAt] : [each.calledAt]))),
  ]
  instants.sort((a, b) => a - b)
  const places = new Map(instants.map((instant, place) => [instant, place]))
  // The time axis shows only the order of events and is not to scale.
  const step = Math.max(24, Math.min(120, (width - left - 60) / Math.max(1, instants.length - 1)))
  const right = left + step * Math.max(1, instants.length - 1)
  const whole = Math.max(right + 70, 760)
  const x = (instant: number): number => left + step * (places.get(instant) ?? 0)
  const bottom = top + laneHeight * lanes.length
  const bars = shown.map((operation) => {
    const isLit = lit.has(operation.id)
    const from = x(operation.calledAt)
    const to = hasReturned(operation) ? x(operation.returnedAt) : right + 40
    const y = top + laneHeight * lanes.indexOf(operation.process)
    const words = format(operation)
    const room = Math.floor((to - from - 8) / charWidth)
    const label = isLit ? cut(words, Math.max(room, 24)) : room < 4 ? "" : cut(words, room)
    const open = hasReturned(operation) ? "" : ' stroke-dasharray="4 3"'
    return [
      `<g class="${isLit ? "lit" : "pale"}"><title>${escapeXml(`${operation.process}, ${operation.id}: ${words}`)}</title>`,
      `<rect x="${from.toFixed(1)}" y="${y + 4}" width="${Math.max(3, to - from).toFixed(1)}" height="${laneHeight - 10}" rx="3"${open}/>`,
      ...(label === "" ? [] : [`<text x="${(from + 5).toFixed(1)}" y="${y + 21}">${escapeXml(label)}</text>`]),
      "</g>",
    ].join("")
  })
  const rows = lanes.map((process, nth) => {
    const y = top + laneHeight * nth
    const line = `<line x1="${left}" x2="${right}" y1="${y + laneHeight - 2}" y2="${y + laneHeight - 2}"/>`
    return `<text class="process" x="12" y="${y + 21}">${escapeXml(cut(process, 10))}</text>${line}`
  })
  const scale: string[] = []
  let free = 0
  for (const instant of instants) {
    const timeLabel = formatTime(instant)
    if (x(instant) < free) continue
    scale.push(`<text class="time" x="${x(instant).toFixed(1)}" y="${top - 8}">${escapeXml(timeLabel)}</text>`)
    free = x(instant) + timeLabel.length * charWidth + 10
  }
  const lines = text.map((line, nth) => `<text x="12" y="${bottom + 34 + 17 * nth}">${escapeXml(line)}</text>`)
  // Draw the highlighted bars last, so that they are on top.
  const sorted = [...bars.filter((bar) => bar.includes('"pale"')), ...bars.filter((bar) => bar.includes('"lit"'))]
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" xml:space="preserve" width="${Math.ceil(whole)}" height="${bottom + 50 + 17 * text.length}" font-family="ui-monospace, Menlo, Consolas, monospace" font-size="12">`,
    "<style>text{white-space:pre;fill:#1b2733}line{stroke:#dde3e8}.process,.time{fill:#5b6b7a}.pale rect{fill:#eef2f5;stroke:#c9d3db}.pale text{fill:#8595a3}.lit rect{fill:#ffd9cf;stroke:#d1351b;stroke-width:1.5}</style>",
    '<rect width="100%" height="100%" fill="#fff"/>',
    `<text x="12" y="30" font-size="17" font-weight="bold">${escapeXml(title)}</text>`,
    ...scale,
    ...rows,
    ...sorted,
    ...lines,
    "</svg>",
    "",
  ].join("\n")
}
