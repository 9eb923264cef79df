/**
 * A verdict as a picture that a bug report can hold: each process a lane, each operation a bar from its call to its return, the
 * evidence lit. What happened at the same time is there too, but pale.
 */

import type { History, Recorded } from "#consistency"
import { cut } from "#text"

/** More operations than these make no picture. */
const mostBars = 120

const lane = 34
const left = 90
const top = 84
const width = 1200
const letter = 7

const escapes: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;" }

/** Text for XML, without what no picture can show. */
const xml = (text: string): string =>
  text.replace(/[\p{Cc}\p{Cs}\uFFFE\uFFFF]/gu, "\uFFFD").replace(/[&<>"]/g, (char) => escapes[char] ?? "")

const isSeen = ({ returnedAt, outcome }: Recorded): boolean => outcome._tag !== "unknown" && Number.isFinite(returnedAt)

/** The evidence, and what else happened while it did, as much as there is room for. */
const scene = (history: History, evidence: readonly Recorded[]): readonly Recorded[] => {
  if (evidence.length === 0) return history.slice(0, mostBars)
  const lit = new Set(evidence.map(({ id }) => id))
  const from = evidence.reduce((first, { calledAt }) => Math.min(first, calledAt), Number.POSITIVE_INFINITY)
  const to = evidence.reduce((last, each) => Math.max(last, isSeen(each) ? each.returnedAt : each.calledAt), from)
  const others = history.filter(
    (each) => !lit.has(each.id) && each.calledAt <= to && (isSeen(each) ? each.returnedAt : each.calledAt) >= from,
  )
  const room = Math.max(0, mostBars - evidence.length)
  // Of too many, those around the last of the evidence.
  return [...evidence, ...others.slice(-room)].sort((a, b) => a.calledAt - b.calledAt)
}

export interface Picture {
  readonly history: History
  readonly evidence: readonly Recorded[]
  /** An operation in a few words. */
  readonly say: (operation: Recorded) => string
  readonly sayTime: (instant: number) => string
  readonly title: string
  /** What stands below, line by line. */
  readonly text: readonly string[]
}

/** The picture as SVG, the same for the same history. */
export const drawPicture = ({ history, evidence, say, sayTime, title, text }: Picture): string => {
  const shown = scene(history, evidence)
  const lit = new Set(evidence.map(({ id }) => id))
  const lanes = [...new Set(shown.map(({ process }) => process))]
  const instants = [
    ...new Set(shown.flatMap((each) => (isSeen(each) ? [each.calledAt, each.returnedAt] : [each.calledAt]))),
  ]
  instants.sort((a, b) => a - b)
  const places = new Map(instants.map((instant, place) => [instant, place]))
  // What is far apart need not be: only the order of instants counts.
  const step = Math.max(24, Math.min(120, (width - left - 60) / Math.max(1, instants.length - 1)))
  const right = left + step * Math.max(1, instants.length - 1)
  const whole = Math.max(right + 70, 760)
  const x = (instant: number): number => left + step * (places.get(instant) ?? 0)
  const bottom = top + lane * lanes.length
  const bars = shown.map((operation) => {
    const isLit = lit.has(operation.id)
    const from = x(operation.calledAt)
    const to = isSeen(operation) ? x(operation.returnedAt) : right + 40
    const y = top + lane * lanes.indexOf(operation.process)
    const words = say(operation)
    const room = Math.floor((to - from - 8) / letter)
    const label = isLit ? cut(words, Math.max(room, 24)) : room < 4 ? "" : cut(words, room)
    const open = isSeen(operation) ? "" : ' stroke-dasharray="4 3"'
    return [
      `<g class="${isLit ? "lit" : "pale"}"><title>${xml(`${operation.process}, ${operation.id}: ${words}`)}</title>`,
      `<rect x="${from.toFixed(1)}" y="${y + 4}" width="${Math.max(3, to - from).toFixed(1)}" height="${lane - 10}" rx="3"${open}/>`,
      ...(label === "" ? [] : [`<text x="${(from + 5).toFixed(1)}" y="${y + 21}">${xml(label)}</text>`]),
      "</g>",
    ].join("")
  })
  const rows = lanes.map((process, nth) => {
    const y = top + lane * nth
    const line = `<line x1="${left}" x2="${right}" y1="${y + lane - 2}" y2="${y + lane - 2}"/>`
    return `<text class="process" x="12" y="${y + 21}">${xml(cut(process, 10))}</text>${line}`
  })
  const scale: string[] = []
  let free = 0
  for (const instant of instants) {
    const said = sayTime(instant)
    if (x(instant) < free) continue
    scale.push(`<text class="time" x="${x(instant).toFixed(1)}" y="${top - 8}">${xml(said)}</text>`)
    free = x(instant) + said.length * letter + 10
  }
  const lines = text.map((line, nth) => `<text x="12" y="${bottom + 34 + 17 * nth}">${xml(line)}</text>`)
  // Lit bars come last, so that nothing covers them.
  const sorted = [...bars.filter((bar) => bar.includes('"pale"')), ...bars.filter((bar) => bar.includes('"lit"'))]
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" xml:space="preserve" width="${Math.ceil(whole)}" height="${bottom + 50 + 17 * text.length}" font-family="ui-monospace, Menlo, Consolas, monospace" font-size="12">`,
    "<style>text{white-space:pre;fill:#1b2733}line{stroke:#dde3e8}.process,.time{fill:#5b6b7a}.pale rect{fill:#eef2f5;stroke:#c9d3db}.pale text{fill:#8595a3}.lit rect{fill:#ffd9cf;stroke:#d1351b;stroke-width:1.5}</style>",
    '<rect width="100%" height="100%" fill="#fff"/>',
    `<text x="12" y="30" font-size="17" font-weight="bold">${xml(title)}</text>`,
    ...scale,
    ...rows,
    ...sorted,
    ...lines,
    "</svg>",
    "",
  ].join("\n")
}
