/** The wire of one request. Each of its messages is drawn from the row of its sender to the row of its receiver. */
import type { Colour, Leg } from "#simulator/kit"
import { cellsAlong, type Mark, type MarkSheet, type Point } from "./marks.ts"

/** A message between two nodes. A `moving` one has covered the share `progress` of its way. */
export interface Hop {
  readonly from: string
  readonly to: string
  readonly state: "unsent" | "moving" | "delivered" | "dropped"
  readonly message?: number
  readonly progress?: number
  /** Default: that of its state. */
  readonly colour?: Colour
  /** Default: a triangle. */
  readonly arrowhead?: string
}

/** A hop with the cells that it passes. */
export interface Wire extends Hop {
  readonly path: readonly Point[]
}

/** A message that was sent at the time `at`, in microseconds. */
interface Sent extends Hop {
  readonly at: number
  readonly step: number
}

/** The paths of this many requests are kept. */
const maxRequests = 100
/** A message whose link has delivered nothing yet moves as if it took this many microseconds. */
const unknownLatency = 40_000
/** A moving message stays clear of the arrowhead. */
export const maxProgress = 0.9

/** The latest path of each recent request. A board copies it, so it has no `#private` fields, and shares its frozen paths. */
export class Trails {
  private readonly paths = new Map<string, readonly Sent[]>()
  /** By the number of a message in flight: the requests whose paths have it. */
  private readonly moving = new Map<number, readonly string[]>()
  /** By link: the latency of its latest message. */
  private readonly latencies = new Map<string, number>()

  send(message: number, { from, to, at }: Pick<Sent, "from" | "to" | "at">, { of, step, fansOut }: Leg): void {
    for (const id of of) {
      const path = this.paths.get(id) ?? []
      const same = path.find((each) => each.step === step && each.from === from && each.to === to)
      // Only the first step starts a path, so that the late messages of an old request displace no newer one.
      if (same?.state === "delivered" || (path.length === 0 && step > 0)) continue
      const isRerouted = !fansOut && same === undefined && path.some((each) => each.step === step)
      const stays = (each: Sent) =>
        each.step === step ? fansOut && each.from === from && each.to !== to : each.step < step || !isRerouted
      this.paths.set(
        id,
        Object.freeze([...path.filter(stays), { from, to, at, step, message, state: "moving" } as const]),
      )
      this.moving.set(message, of)
    }
    for (const id of this.paths.keys()) {
      if (this.paths.size <= maxRequests) break
      this.paths.delete(id)
    }
  }

  /** Notes that a message was delivered or dropped. */
  end(message: number, at: number, isDelivered: boolean): void {
    for (const id of this.moving.get(message) ?? []) {
      const path = this.paths.get(id)
      const hop = path?.find((each) => each.message === message)
      if (path === undefined || hop === undefined) continue
      if (isDelivered) this.latencies.set(`${hop.from} ${hop.to}`, Math.max(1, at - hop.at))
      const ended = { ...hop, state: isDelivered ? "delivered" : "dropped" } as const
      this.paths.set(id, Object.freeze(path.with(path.indexOf(hop), ended)))
    }
    this.moving.delete(message)
  }

  /** The path of a request at the time `now`, in microseconds. */
  of(id: string, now: number): readonly Hop[] {
    return (this.paths.get(id) ?? []).map((hop) => ({
      ...hop,
      progress: Math.min(maxProgress, (now - hop.at) / (this.latencies.get(`${hop.from} ${hop.to}`) ?? unknownLatency)),
    }))
  }
}

/** The row of a node. Its text covers the cells from `left` until before `right`. */
export interface Place {
  readonly column: number
  readonly y: number
  readonly left: number
  readonly right: number
}

/** The row of a node in a grid. */
export interface RowPlace extends Place {
  /** Whether the node is down or isolated. A wire that has reached it earlier is then dimmed. */
  readonly isDimmed?: boolean
  /** The free cell on its right in which a wire runs up or down to another row of the same column. */
  readonly lane: number
}

/** The corners of a wire within a column or to the next one. No other wire has a way that is free of text. */
const cornersOf = (from: RowPlace, to: RowPlace): readonly Point[] | undefined => {
  const isWithin = from.column === to.column
  if (isWithin ? from.y === to.y : to.column !== from.column + 1) return undefined
  const [lane, end] = isWithin ? [from.lane, Math.min(to.right + 1, from.lane - 1)] : [to.left - 3, to.left - 2]
  return [
    [Math.min(from.right + 1, lane - 1), from.y],
    [lane, from.y],
    [lane, to.y],
    [end, to.y],
  ]
}

/** Where wires share a cell, the later state in this list is on top. */
const colours: Readonly<Record<Hop["state"], Colour>> = {
  unsent: "warn",
  dropped: "dim",
  moving: "dim",
  delivered: "accent",
}

/** Draws wires. A dashed one is yet to be sent, and one that ends in a cross was dropped. */
export const drawWires = (sheet: MarkSheet, wires: readonly Wire[]): void => {
  const rankOf = ({ state, colour }: Hop) => (colour === "border" ? -1 : Object.keys(colours).indexOf(state))
  /** By cell: the arrowhead or the message on top. */
  const [heads, dots] = [new Map<string, Mark>(), new Map<string, Mark>()]
  for (const wire of wires.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const { path, state, message: id = 0, progress = 0, colour = colours[state] } = wire
    const cellAt = ([x, y]: Point) => ({ x, y, width: 1, height: 1 })
    const [before, end] = path.slice(-2) as [Point, Point]
    const [text, ink] =
      state === "dropped" ? ["✗", "bad" as const] : [wire.arrowhead ?? (before[0] < end[0] ? "▸" : "◂"), colour]
    sheet.marks.push({ kind: "wire", path, colour, isDashed: state === "unsent" })
    heads.set(String(end), { kind: "text", ...cellAt(end), text, colour: ink, look: "bold" })
    const exact = path[Math.floor(progress * (path.length - 1))] as Point
    if (state === "moving")
      dots.set(String(exact), { kind: "message", id, ...cellAt(exact), text: "●", colour: "accent", exact })
  }
  sheet.marks.push(...new Map([...dots, ...heads]).values())
}

/** Draws the hops whose nodes have a place in a grid. */
export const drawTrail = (sheet: MarkSheet, hops: readonly Hop[], places: ReadonlyMap<string, RowPlace>): void => {
  const wires = hops.flatMap((hop) => {
    const [from, to] = [places.get(hop.from), places.get(hop.to)]
    // A cross beside the items of a replica that is down would say that the last of them is lost.
    const isMoot = hop.state === "dropped" && to?.isDimmed === true && from?.column === to.column
    const corners = from && to && !isMoot ? cornersOf(from, to) : undefined
    const colour = from?.isDimmed || to?.isDimmed ? "dim" : colours[hop.state]
    return corners === undefined ? [] : { ...hop, colour, path: cellsAlong(corners) }
  })
  drawWires(sheet, wires)
}
