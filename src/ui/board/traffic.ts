/** Chooses the recent messages that a board draws as wires. */
import { crossingsRemembered, type SentMessage } from "./cluster.ts"
import type { RunBoard } from "./fold.ts"
import { type Hop, maxProgress } from "./trail.ts"

/** A hop for each link that has recently carried a message, the latest first. A link that is cut has none. */
export const trafficOf = ({ cluster, crossing }: RunBoard, crossings = crossingsRemembered): readonly Hop[] => {
  const { sent, micros } = cluster.state
  const recent = [...sent].filter(([, { at }]) => micros - at <= crossings * crossing).reverse()
  return [...Map.groupBy(recent, ([, { from, to }]) => `${from} ${to}`).values()].flatMap((all): Hop[] => {
    const [message, { from, to, at, fate, colour = "plain" }] = all[0] as [number, SentMessage]
    const isDropped = all.find(([, each]) => each.fate !== undefined)?.[1].fate === "dropped"
    if (cluster.isCut(from, to) || !cluster.isUp(from) || !(isDropped || cluster.isUp(to))) return []
    if (isDropped) return [{ from, to, state: "dropped" }]
    const [state, age] = [fate ?? "moving", (micros - at) / crossing] as const
    return [{ from, to, state, message, progress: Math.min(maxProgress, age), colour: age < 1 ? colour : "border" }]
  })
}

/** The traffic of the selected node. Without a selection, it is that of a leader, or else of the node with the most links. */
export const trafficAround = (board: RunBoard, selected: string | undefined): readonly Hop[] => {
  const traffic = trafficOf(board)
  const around = (node: string | undefined) => traffic.filter(({ from, to }) => from === node || to === node)
  if (selected !== undefined) return around(selected)
  const busiest = board.order.toSorted((a, b) => around(b).length - around(a).length)
  return around(busiest.find((node) => board.cluster.isLeader(node) && around(node).length > 0) ?? busiest[0])
}
