/**
 * The graph of what must come before what (Adya's serialization graph, with sessions and real time as in Elle).
 *
 * It has a node for each transaction, and relays: one edge into a relay and one out of it make one dependency, of the kind
 * of the first. Relays keep the graph linear in the history where n transactions all come before m others: in time, and
 * where all read a key before any of many appends that nobody read.
 */
import type { History } from "#consistency"
import { Edges, type Graph } from "./graph.ts"
import { Status, type Key, type VersionOrders, type Append } from "./version-order.ts"

/**
 * The kinds of edges, as bits. An `update` is an rw from one that appended to what it read: where nobody read what either
 * appended, the other came later, or the update was of an old version.
 */
export const EdgeKind = { ww: 1, wr: 2, rw: 4, process: 8, realtime: 16, relay: 32, update: 64 } as const

export interface DependencyGraph extends Graph {
  /** Nodes below are transactions, the others relays. Labels of data dependencies are the keys' places. */
  readonly transactions: number
  /** How many dependencies of data there are, one into a relay counted once. */
  readonly dependencies: number
}

/** Some transactions wrote to a key only after one had written to it (if any did), and after others had read that. */
export const linkLater = (
  edges: Edges,
  label: number,
  writer: number | undefined,
  unread: readonly number[],
  readers: readonly number[],
): void => {
  const place = new Map(unread.map((transaction, nth) => [transaction, nth]))
  // Two chains of relays: from one of the first, all unread from its place on are reached; from one of the second, all up to it.
  const onwards = unread.map(() => edges.node())
  const backwards = unread.map(() => edges.node())
  for (const [nth, transaction] of unread.entries()) {
    edges.edge(onwards[nth] as number, transaction, EdgeKind.relay)
    edges.edge(backwards[nth] as number, transaction, EdgeKind.relay)
    if (nth === 0) continue
    edges.edge(onwards[nth - 1] as number, onwards[nth] as number, EdgeKind.relay)
    edges.edge(backwards[nth] as number, backwards[nth - 1] as number, EdgeKind.relay)
  }
  const linkAllBut = (from: number, kind: number): void => {
    const nth = place.get(from)
    const after = nth === undefined ? 0 : nth + 1
    if (after < unread.length) edges.edge(from, onwards[after] as number, kind, label)
    if (nth !== undefined && nth > 0) edges.edge(from, backwards[nth - 1] as number, kind, label)
  }
  if (writer !== undefined) linkAllBut(writer, EdgeKind.ww)
  for (const reader of readers) {
    linkAllBut(reader, EdgeKind.rw)
    if (place.has(reader)) linkAllBut(reader, EdgeKind.update)
  }
}

const linkKey = (edges: Edges, key: Key, fates: Uint8Array): void => {
  const { chain, next, index } = key
  for (let nth = 1; nth < chain.length; nth++) {
    const from = (chain[nth - 1] as Append).by
    const to = (chain[nth] as Append).by
    if (from !== to) edges.edge(from, to, EdgeKind.ww, index)
  }
  const latest: number[] = []
  for (const { by, seen, isPrefix } of key.reads) {
    const last = seen.at(-1)
    const writer = last === undefined ? undefined : key.appends.get(last)
    // What it read of its own tells nothing that its append does not.
    if (writer?.by === by) continue
    if (writer !== undefined && !writer.shared && fates[writer.by] === Status.committed) {
      edges.edge(writer.by, by, EdgeKind.wr, index)
    }
    if (!isPrefix) continue
    const lacked = chain[next[seen.length] as number]
    if (lacked === undefined) latest.push(by)
    else if (lacked.by !== by) edges.edge(by, lacked.by, EdgeKind.rw, index)
  }
  const unread = [...new Set(key.unread.map(({ by }) => by))]
  // Those that were committed and never read come after all that was read.
  if (unread.length > 0) linkLater(edges, index, chain.at(-1)?.by, unread, [...new Set(latest)])
}

/**
 * Links each of some transactions, in the order of their calls, with those that had returned before it was called; in a
 * session, at the instant of its call too. A transaction of which nobody saw the end comes before none.
 */
export const linkTime = (edges: Edges, history: History, members: readonly number[], kind: number): void => {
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
      const later = edges.node()
      if (relay !== undefined) edges.edge(relay, later, EdgeKind.relay)
      relay = later
      for (; over < returns.length && precedes(returns[over] as number, member); over++) {
        edges.edge(returns[over] as number, relay, kind)
      }
    }
    if (relay !== undefined) edges.edge(relay, member, EdgeKind.relay)
  }
}

/** Those of some transactions that each session called, in the order of their calls. */
export const sessionsOf = (history: History, members: readonly number[]): readonly (readonly number[])[] => [
  ...Map.groupBy(members, (member) => history[member]?.process).values(),
]

export const dependenciesOf = (ledger: VersionOrders): DependencyGraph => {
  const { history, statuses } = ledger
  const edges = new Edges(history.length)
  for (const key of ledger.keys) linkKey(edges, key, statuses)
  for (const session of sessionsOf(history, [...history.keys()])) linkTime(edges, history, session, EdgeKind.process)
  linkTime(edges, history, [...history.keys()], EdgeKind.realtime)
  const graph = edges.graph()
  const dependencies = graph.kinds.filter((kind) => (kind & (EdgeKind.ww | EdgeKind.wr | EdgeKind.rw)) !== 0).length
  return { ...graph, transactions: history.length, dependencies }
}
