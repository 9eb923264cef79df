/** The layout of wires and messages. They use only the gutters between the columns, so they cannot touch a box or its text. */

import type { Colour } from "#simulator/kit"
import { clamp } from "#simulator/util"
import { crossingsRemembered, type SentMessage } from "./cluster.ts"
import type { RunBoard } from "./fold.ts"
import { cellsAlong, type MarkSheet, type Point, type Rect } from "./marks.ts"

/** The rectangle of a box, and the index of its column. */
export interface Place {
  readonly rect: Rect
  readonly column: number
}

export interface Gutters {
  readonly width: number
  /** The number of gutters. Each column has one on its right, except perhaps the last. */
  readonly count: number
  /** The row below the boxes for wires that skip a column, if there is one. */
  readonly channel: number | undefined
}

interface Wire {
  readonly from: Place
  readonly to: Place
  /** It is undefined while the wire is idle. */
  colour?: Colour
  /** Whether the latest message was dropped, and how many recent ones were. */
  isBroken: boolean
  drops: number
  readonly moving: (readonly [id: number, message: SentMessage, progress: number])[]
}

const maxMessagesOnWire = 3
const lastShareInFlight = 0.8

/** The wires of the board's links and of its recent messages, from top to bottom. */
const wiresOf = ({ model, cluster, crossing }: RunBoard, places: ReadonlyMap<string, Place>, gutters: Gutters) => {
  const wires = new Map<string, Wire>()
  const wireOf = (a: string, b: string): Wire | undefined => {
    const [from, to] = [places.get(a), places.get(b)]
    if (from === undefined || to === undefined || from.rect === to.rect) return undefined
    const distance = Math.abs(from.column - to.column)
    if (distance === 0 ? from.column >= gutters.count : distance > 1 && gutters.channel === undefined) return undefined
    const key = `${from.column} ${from.rect.y} ${to.column} ${to.rect.y}`
    if (!wires.has(key)) wires.set(key, { from, to, isBroken: false, drops: 0, moving: [] })
    return wires.get(key)
  }
  for (const [from, to] of model.links ?? [])
    Object.assign(wireOf(from, to) ?? {}, { isBroken: cluster.isCut(from, to) })
  for (const [id, message] of cluster.state.sent) {
    const { from, to, at, arrivedAt, latency, fate, colour = "dim" } = message
    const { micros } = cluster.state
    const wire = micros - at > crossingsRemembered * crossing ? undefined : wireOf(from, to)
    if (wire === undefined) continue
    if (!message.isQuiet) wire.colour = colour
    if (fate !== undefined) wire.isBroken = fate === "dropped"
    if (fate === "dropped") wire.drops++
    // A box changes when a message arrives, so a message is at the end of its wire exactly from then on.
    else if (arrivedAt === undefined)
      wire.moving.push([id, message, lastShareInFlight * Math.min(1, (micros - at) / (latency ?? crossing))])
    else if (micros - arrivedAt < crossing) wire.moving.push([id, message, 1])
  }
  return [...wires.values()].sort((a, b) => a.to.rect.y - b.to.rect.y || a.from.rect.y - b.from.rect.y)
}

const middleOf = ({ y, height }: Rect): number => y + Math.floor((height - 1) / 2)
const rightOf = ({ x, width }: Rect): number => x + width

/** The corners of a wire. They depend only on its two boxes, so a wire never moves. */
const cornersOf = ({ from, to }: Wire, { width, channel = 0 }: Gutters): readonly Point[] => {
  const [a, b] = [from.rect, to.rect]
  const through = (x1: number, y1: number, lane: number, y2: number, x2: number): readonly Point[] => [
    [x1, y1],
    [lane, y1],
    [lane, y2],
    [x2, y2],
  ]
  if (from.column === to.column) {
    // It uses the last row of each box, and a lane of its own, to stay apart from the wires to the next column.
    const lastRowOf = ({ y, height }: Rect) => y + Math.max(0, height - 2)
    return through(rightOf(a), lastRowOf(a), rightOf(a) + (width > 5 ? 3 : 1), lastRowOf(b), rightOf(b))
  }
  const isForward = from.column < to.column
  const [x1, x2] = isForward ? [rightOf(a), b.x - 1] : [a.x - 1, rightOf(b)]
  const [y1, y2] = [middleOf(a), middleOf(b)]
  if (Math.abs(from.column - to.column) > 1) {
    const [down, up] = isForward ? [x1 + 2, x2 - 2] : [x1 - 2, x2 + 2]
    return [...through(x1, y1, down, channel, up), [up, y2], [x2, y2]]
  }
  const isLevel = Math.abs(y1 - y2) <= 1 && y2 > a.y && y2 < a.y + a.height - 1
  // A wire that bends leaves a tall box on a row of its own, so that it is not mistaken for a straight one.
  const exit = isLevel ? y2 : a.height > 4 || (a.height > 3 && y2 > y1) ? y1 + Math.sign(y2 - y1) : y1
  return through(x1, exit, Math.max(x1, x2) - (width > 7 ? 3 : 1), y2, x2)
}

export const drawWires = (
  sheet: MarkSheet,
  board: RunBoard,
  places: ReadonlyMap<string, Place>,
  gutters: Gutters,
): void => {
  const rank = ({ isBroken, colour }: Wire) => (isBroken ? 2 : colour === undefined ? 0 : 1)
  const wires = wiresOf(board, places, gutters)
    .sort((a, b) => rank(a) - rank(b))
    .map((wire) => ({ ...wire, path: cellsAlong(cornersOf(wire, gutters)) }))
  for (const { path, isBroken, colour = "border" } of wires)
    sheet.marks.push({ kind: "wire", path, colour: isBroken ? "badFill" : colour })
  const taken = new Set<string>()
  const claim = (x: number, y: number, width: number): boolean => {
    const cells = Array.from({ length: width }, (_, offset) => `${x + offset} ${y}`)
    if (cells.some((cell) => taken.has(cell))) return false
    for (const cell of cells) taken.add(cell)
    return true
  }
  // Wires that end in the same cell share the head of the most important one.
  for (const { path, to, isBroken, drops, colour = "border" } of wires.toReversed()) {
    const [x, y] = path.at(-1) as Point
    const isForward = x < to.rect.x
    const count = isBroken && gutters.width > 7 && drops > 1 ? String(Math.min(99, drops)) : ""
    const text = isBroken ? (isForward ? `${count}✗` : `✗${count}`) : isForward ? "▸" : "◂"
    const left = isForward ? x - count.length : x
    if (claim(left, y, text.length)) sheet.write(left, y, [[text, isBroken ? "bad" : colour, "bold"]])
  }
  for (const { path, moving, from, to } of wires)
    for (const [id, { label = "", colour = "strong" }, progress] of moving.slice(-maxMessagesOnWire).reverse()) {
      const along = progress * (path.length - 2)
      const [[x, y], [nextX, nextY]] = [path[Math.floor(along)], path[Math.floor(along) + 1]] as [Point, Point]
      const gutter = rightOf((from.column < to.column ? from : to).rect)
      const hasRoom = label !== "" && label.length <= gutters.width - 2 && Math.abs(from.column - to.column) < 2
      const text = hasRoom ? label : "●"
      const centred = x - Math.floor(text.length / 2)
      const left = hasRoom ? clamp(centred, gutter + 1, gutter + gutters.width - 1 - text.length) : x
      const exact: Point = [left + (left === centred ? (nextX - x) * (along % 1) : 0), y + (nextY - y) * (along % 1)]
      if (claim(left, y, text.length))
        sheet.marks.push({ kind: "message", id, x: left, y, width: text.length, height: 1, text, colour, exact })
    }
}
