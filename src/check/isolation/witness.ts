// Witnesses: a serial order of the transactions, or for snapshot isolation an order of begins and commits. An unread
// append takes effect wherever the order puts its transaction.
import { eventsOf } from "./cycles.ts"
import { type DependencyGraph, EdgeKind } from "./dependencies.ts"
import { Edges, type Graph, strongComponents } from "../graph.ts"
import type { WitnessEvent } from "./replay.ts"
import { Status, idOf, type VersionOrders } from "./version-order.ts"

const witnessKinds = EdgeKind.ww | EdgeKind.wr | EdgeKind.rw | EdgeKind.relay

/** The ids of the committed transactions in topological order, or undefined if there is a cycle. */
export const serialOrder = (orders: VersionOrders, graph: DependencyGraph, others: number): readonly string[] | undefined => {
  const { members, order } = strongComponents(graph, witnessKinds | others)
  if (members.length > 0) return undefined
  const committed = order.filter((node) => orders.statuses[node] === Status.committed)
  return Array.from(committed, (node) => idOf(orders, node))
}

/** Reverses the edges of a graph, and renumbers its nodes with `place`. */
const reverseGraph = (graph: Graph, place: (node: number) => number): Graph => {
  const edges = new Edges(graph.nodes, graph.targets.length)
  for (let node = 0; node < graph.nodes; node++) {
    for (let edge = graph.starts[node] as number; edge < (graph.starts[node + 1] as number); edge++) {
      edges.edge(place(graph.targets[edge] as number), place(node), graph.kinds[edge] as number)
    }
  }
  return edges.graph()
}

/**
 * An order of begins and commits in which each transaction reads from its snapshot, or undefined if there is a cycle.
 *
 * Each transaction begins as late as possible. Two writers of a key must not overlap, and no dependency separates them
 * if their appends were never read.
 */
export const snapshotOrder = (
  orders: VersionOrders,
  graph: DependencyGraph,
  others: number,
): readonly WitnessEvent[] | undefined => {
  const mask = witnessKinds | others | EdgeKind.update
  const serial = strongComponents(graph, mask).order
  const rank = new Int32Array(graph.nodes)
  for (const [place, node] of serial.entries()) rank[node] = place
  const events = reverseGraph(eventsOf(graph), (event) => 2 * (rank[event >> 1] as number) + (event & 1))
  const { members, order } = strongComponents(events, mask)
  if (members.length > 0) return undefined
  return Array.from(order)
    .reverse()
    .flatMap((event): readonly WitnessEvent[] => {
      const node = serial[event >> 1] as number
      if (orders.statuses[node] !== Status.committed) return []
      return [{ event: event % 2 === 0 ? "begin" : "commit", id: idOf(orders, node) }]
    })
}
