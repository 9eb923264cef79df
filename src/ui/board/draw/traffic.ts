/** Chooses the recent messages that a board draws as wires, and places their dots. */

import type { RunBoard } from "../observe/fold.ts"
import { type Dot, type Hop, progressOf } from "../observe/hops.ts"
import { crossingsRemembered, type SentMessage } from "../observe/messages.ts"

/** The wall seconds in which a dot crosses its wire. Most messages arrive within one frame, which no eye can follow. */
export const crossingSeconds = 0.4

/** A lost message gets this far on a link that delivers others. */
const lossPoint = 0.5

/**
 * The simulated microseconds that a dot needs for its wire, if the run plays at `rate` of them per wall second. A paused run has no rate,
 * and its dots need no time beyond that of their messages.
 */
export const travelTimeOf = ({ crossing }: RunBoard, rate = 0): number =>
  Math.min(crossingSeconds * rate, crossingsRemembered * crossing)

/** The recent messages of one link, the latest first. */
type Link = readonly [SentMessage, ...SentMessage[]]

const recentLinks = ({ messages, cluster, crossing }: RunBoard): readonly Link[] => {
  const { micros } = cluster.state
  const links = new Map<string, [SentMessage, ...SentMessage[]]>()
  for (const message of messages.latestFirst) {
    if (micros - message.at > crossingsRemembered * crossing) break
    const name = `${message.from} ${message.to}`
    const later = links.get(name)
    if (later === undefined) links.set(name, [message])
    else later.push(message)
  }
  return [...links.values()]
}

/** Whether the latest message that has ended was dropped. The wire then ends in a cross. */
const isDropping = (link: Link): boolean => link.find(({ fate }) => fate !== undefined)?.fate === "dropped"

/** A message in flight moves at the pace of the last delivery on its link. One that has ended moves on for the rest of `travelTime`. */
const dotsOn = (link: Link, { cluster, crossing }: RunBoard, travelTime: number): readonly Dot[] => {
  const usualLatency = link.find(({ fate }) => fate === "delivered")?.latency ?? crossing
  const endsInCross = isDropping(link)
  return link.flatMap(({ id, at, fate, colour }): readonly Dot[] => {
    const age = cluster.state.micros - at
    if (fate === undefined) return [{ id, colour, progress: progressOf(age, Math.max(travelTime, usualLatency)) }]
    if (age >= travelTime) return []
    const progress = progressOf(age, travelTime)
    if (fate === "dropped" && !endsInCross && progress >= lossPoint) return [{ id, progress: lossPoint, isLost: true }]
    return [{ id, colour, progress }]
  })
}

/**
 * A hop for each link that has recently carried a message, the latest first. A link that is cut has none. While the run plays at a `rate`,
 * each dot finishes its wire. A paused frame has dots only for the messages that are in flight.
 */
export const trafficOf = (board: RunBoard, rate: number | undefined): readonly Hop[] => {
  const { cluster, crossing } = board
  return recentLinks(board).flatMap((link): readonly Hop[] => {
    const [{ from, to, at, fate = "moving", colour = "dim" }] = link
    const state = isDropping(link) ? "dropped" : fate
    if (cluster.isCut(from, to) || !cluster.isUp(from)) return []
    if (state !== "dropped" && !cluster.isUp(to)) return []
    // A paused frame has hardly any dots, so the wires of the latest messages take their colours.
    const isLit = rate === undefined && cluster.state.micros - at < crossing
    return [
      { from, to, state, dots: dotsOn(link, board, travelTimeOf(board, rate)), colour: isLit ? colour : "border" },
    ]
  })
}

/** Sorts hops by their links. A fixed order keeps each wire in its lane from frame to frame. */
export const byLink = (a: Hop, b: Hop): number => (`${a.from} ${a.to}` < `${b.from} ${b.to}` ? -1 : 1)
