/**
 * Builds the dependency graph: Adya's serialization graph, with session order and real-time order as in Elle.
 *
 * The nodes are transactions and *relays*. A path through relays stands for one dependency, whose kind is that of its
 * first edge. Relays keep the graph linear in size when n transactions all precede m others. That happens in real-time
 * order, and when many transactions read a key before many unread appends.
 */
import type { History } from "../history.ts"
import { Graph } from "./graph.ts"
import { type Append, type KeyHistory, Status, type VersionOrders } from "./version-order.ts"

/**
 * The edge kinds, as bits. An `update` is an rw edge from a transaction that also appended to the key. If neither
 * append was read, either the target appended later or an update was lost.
 */
export const EdgeKind = { ww: 1, wr: 2, rw: 4, process: 8, realtime: 16, relay: 32, update: 64 } as const

export interface DependencyGraph extends Graph {
  /**
   * Nodes below this number are transactions, and the rest are auxiliary nodes (relays). The label of a data edge is
   * the index of its key.
   */
  readonly transactions: number
  /**
   * The number of data dependencies. An edge into an auxiliary node counts once, however many transactions it reaches.
   */
  readonly dependencies: number
}

/**
 * Adds edges to each `unread` writer of a key, from the previous `writer` (if any) and from the `readers` of that
 * version.
 */
const linkLater = (
  graph: Graph,
  label: number,
  writer: number | undefined,
  unread: readonly number[],
  readers: readonly number[],
): void => {
  const place = new Map(unread.map((transaction, nth) => [transaction, nth]))
  // Two chains of auxiliary nodes avoid self-edges: `onwards[i]` reaches the writers from i on, and `backwards[i]`
  // those up to i.
  const onwards = unread.map(() => graph.node())
  const backwards = unread.map(() => graph.node())
  for (const [nth, transaction] of unread.entries()) {
    graph.edge(onwards[nth] as number, transaction, EdgeKind.relay)
    graph.edge(backwards[nth] as number, transaction, EdgeKind.relay)
    if (nth === 0) continue
    graph.edge(onwards[nth - 1] as number, onwards[nth] as number, EdgeKind.relay)
    graph.edge(backwards[nth] as number, backwards[nth - 1] as number, EdgeKind.relay)
  }
  const linkAllBut = (from: number, kind: number): void => {
    const nth = place.get(from)
    const after = nth === undefined ? 0 : nth + 1
    if (after < unread.length) graph.edge(from, onwards[after] as number, kind, label)
    if (nth !== undefined && nth > 0) graph.edge(from, backwards[nth - 1] as number, kind, label)
  }
  if (writer !== undefined) linkAllBut(writer, EdgeKind.ww)
  for (const reader of readers) {
    linkAllBut(reader, EdgeKind.rw)
    if (place.has(reader)) linkAllBut(reader, EdgeKind.update)
  }
}

const linkKey = (graph: Graph, key: KeyHistory, statuses: Uint8Array): void => {
  const { chain, next, index } = key
  for (let nth = 1; nth < chain.length; nth++) {
    const from = (chain[nth - 1] as Append).by
    const to = (chain[nth] as Append).by
    if (from !== to) graph.edge(from, to, EdgeKind.ww, index)
  }
  const latest: number[] = []
  for (const { by, seen, isPrefix } of key.reads) {
    const last = seen.at(-1)
    const writer = last === undefined ? undefined : key.appends.get(last)
    // A transaction's read of its own append adds no dependency.
    if (writer?.by === by) continue
    if (writer !== undefined && !writer.shared && statuses[writer.by] === Status.committed) {
      graph.edge(writer.by, by, EdgeKind.wr, index)
    }
    if (!isPrefix) continue
    const lacked = chain[next[seen.length] as number]
    if (lacked === undefined) latest.push(by)
    else if (lacked.by !== by) graph.edge(by, lacked.by, EdgeKind.rw, index)
  }
  const unread = [...new Set(key.unread.map(({ by }) => by))]
  // Committed appends that were never read come after all appends that were read.
  if (unread.length > 0) linkLater(graph, index, chain.at(-1)?.by, unread, [...new Set(latest)])
}

/**
 * Adds session or real-time edges among `members`, which must be in call order. A transaction precedes those called
 * after its return, and within a session also those called at the same time. One without a response precedes nothing.
 */
const linkTime = (graph: Graph, history: History, members: readonly number[], kind: number): void => {
  const calledAt = (member: number): number => history[member]?.calledAt ?? 0
  const returnedAt = (member: number): number => Math.max(history[member]?.returnedAt ?? 0, calledAt(member))
  const returns = members.filter((member) => history[member]?.outcome._tag === "ok")
  returns.sort((a, b) => returnedAt(a) - returnedAt(b) || a - b)
  const precedes = (before: number, member: number): boolean =>
    returnedAt(before) < calledAt(member) ||
    (kind === EdgeKind.process && before < member && returnedAt(before) === calledAt(member))
  let relay: number | undefined
  let over = 0
  for (const member of members) {
    const first = returns[over]
    if (first !== undefined && precedes(first, member)) {
      const later = graph.node()
      if (relay !== undefined) graph.edge(relay, later, EdgeKind.relay)
      relay = later
      for (; over < returns.length && precedes(returns[over] as number, member); over++) {
        graph.edge(returns[over] as number, relay, kind)
      }
    }
    if (relay !== undefined) graph.edge(relay, member, EdgeKind.relay)
  }
}

/** Groups transactions by session, keeping their order. */
const sessionsOf = (history: History, members: readonly number[]): readonly (readonly number[])[] => [
  ...Map.groupBy(members, (member) => history[member]?.process).values(),
]

export const dependenciesOf = (orders: VersionOrders): DependencyGraph => {
  const { history, statuses } = orders
  const graph = new Graph(history.length)
  for (const key of orders.keys) linkKey(graph, key, statuses)
  for (const session of sessionsOf(history, [...history.keys()])) linkTime(graph, history, session, EdgeKind.process)
  linkTime(graph, history, [...history.keys()], EdgeKind.realtime)
  const dependencies = graph.edges.filter(({ kind }) => (kind & (EdgeKind.ww | EdgeKind.wr | EdgeKind.rw)) !== 0).length
  return Object.assign(graph, { transactions: history.length, dependencies })
}
