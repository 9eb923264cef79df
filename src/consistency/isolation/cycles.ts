/**
 * Finds dependency cycles, and turns them into evidence. For each strongly connected component it reports the shortest
 * cycle of the most severe kind.
 *
 * There are four nested graphs: ww edges (G0), ww and wr edges (G1c), the snapshot isolation graph (G-single and
 * G-nonadjacent), and all data dependencies (G2). Each is searched alone, with session order, and with real-time order
 * too. A component that contains no more severe component has cycles of only its own kind, so any shortest cycle will
 * do.
 *
 * Snapshot isolation forbids cycles without two consecutive rw edges (Cerone & Gotsman, 2016). These are the cycles of
 * a graph with a begin node and a commit node per transaction. There, ww and wr edges lead from a commit to a begin,
 * and rw edges from a begin to a commit.
 */

import type { Cycle, CycleName, Dependency } from "./anomaly.ts"
import { type DependencyGraph, EdgeKind } from "./dependencies.ts"
import { type Components, type Edge, Graph, strongComponents } from "./graph.ts"
import type { ListElement } from "./transaction.ts"
import {
  type Append,
  idOf,
  isPrefix,
  type KeyHistory,
  microOperationsOf,
  type Read,
  type VersionOrders,
} from "./version-order.ts"

/** One edge of a cycle. `from` and `to` are indexes into the history, and `label` is the index of a key. */
type CycleStep = Edge

const data = EdgeKind.ww | EdgeKind.wr | EdgeKind.rw

/** The edge kinds of the four graphs that are searched: for G0, G1c, snapshot isolation and G2. */
const graphs = [EdgeKind.ww, EdgeKind.ww | EdgeKind.wr, data, data] as const
const snapshotGraph = 2

/** The extra edge kinds with which each graph is searched: none, session order, and session plus real-time order. */
const variants = [0, EdgeKind.process, EdgeKind.process | EdgeKind.realtime] as const

/** The total number of edges to visit while looking for shorter cycles. This takes a fraction of a second. */
const maxEdgeVisits = 4_000_000

/**
 * Builds the graph of begins (node 2n) and commits (node 2n + 1). Each auxiliary (relay) node is split too: one copy
 * leads to begins, the other to commits.
 */
export const eventsOf = ({ nodes, transactions, edges }: DependencyGraph): Graph => {
  const events = new Graph(2 * nodes)
  for (let node = 0; node < transactions; node++) events.edge(2 * node, 2 * node + 1, EdgeKind.relay)
  for (const { from, to, kind, label } of edges) {
    if (kind === EdgeKind.rw) events.edge(2 * from, 2 * to + 1, kind, label)
    else events.edge(2 * from + (kind === EdgeKind.relay ? 0 : 1), 2 * to, kind, label)
    if (kind === EdgeKind.relay) events.edge(2 * from + 1, 2 * to + 1, kind, label)
  }
  return events
}

/** The subgraph of nodes that are on cycles, and their numbers in the whole graph. */
const cyclicPart = (
  graph: DependencyGraph,
  { of }: Components,
): { part: DependencyGraph; names: readonly number[] } => {
  const names = [...of.keys()].filter((node) => (of[node] as number) >= 0)
  const places = new Map(names.map((node, nth) => [node, nth]))
  const part = new Graph(names.length)
  for (const { from, to, kind, label } of names.flatMap((node) => graph.edgesFrom(node)))
    if (of[from] === of[to]) part.edge(places.get(from) as number, places.get(to) as number, kind, label)
  const transactions = names.filter((node) => node < graph.transactions).length
  return { part: Object.assign(part, { transactions, dependencies: graph.dependencies }), names }
}

/**
 * The data edges that point backwards in a node order, or to an auxiliary (relay) node, whose position is unknown.
 * Every cycle has one. They are sorted by span, since short back edges make short cycles, and then by position in the
 * history.
 */
const backEdges = (
  graph: Graph,
  nodes: readonly number[],
  { mask, enter }: Bounds,
  place: (node: number) => number | undefined,
): readonly Edge[] => {
  const spanOf = ({ from, to }: Edge) => {
    const back = place(to)
    return back === undefined ? 0 : (place(from) ?? 0) - back
  }
  return nodes
    .flatMap((node) => graph.edgesFrom(node))
    .filter((edge) => (edge.kind & mask & data) !== 0 && enter(edge.to) && spanOf(edge) >= 0)
    .sort((a, b) => spanOf(a) - spanOf(b) || a.from - b.from)
}

/** Finds the cycles to report, in a graph whose nodes are all on cycles. */
const cyclesOf = (graph: DependencyGraph): readonly (readonly CycleStep[])[] => {
  const { transactions } = graph
  const events = eventsOf(graph)
  const effort: SearchBudget = { left: maxEdgeVisits }

  const stepsOf = (cycle: readonly Edge[], transactionOf = (node: number) => node): readonly CycleStep[] => {
    const direct = cycle.filter(({ kind }) => kind !== EdgeKind.relay)
    return direct.map((edge, nth) => ({
      ...edge,
      from: transactionOf(edge.from),
      to: transactionOf((direct[(nth + 1) % direct.length] as Edge).from),
    }))
  }

  const any = (members: readonly number[], bounds: Bounds): readonly CycleStep[] | undefined => {
    const own = members.filter((node) => node < transactions)
    const candidates = backEdges(graph, own, bounds, (node) => (node < transactions ? node : undefined))
    const cycle = shortestCycle(graph, effort, candidates, () => bounds)
    return cycle && stepsOf(cycle)
  }

  /** Finds a cycle without two consecutive rw edges, in the graph of begins and commits. */
  const nonadjacent = (members: readonly number[], bounds: Bounds): readonly CycleStep[] | undefined => {
    const own = members.filter((event) => event >> 1 < transactions)
    const candidates = backEdges(events, own, bounds, (event) => (event >> 1 < transactions ? event >> 1 : undefined))
    const cycle = shortestCycle(events, effort, candidates, () => bounds)
    return cycle && stepsOf(cycle, (event) => event >> 1)
  }

  /** Finds a cycle with exactly one rw edge. `places` is a topological order of the graph without rw edges. */
  const single = (members: readonly number[], bounds: Bounds, places: Int32Array): readonly CycleStep[] | undefined => {
    const place = (node: number) => places[node] as number
    const enter = (node: number) => bounds.enter(2 * node) || bounds.enter(2 * node + 1)
    const own = [...new Set(members.map((event) => event >> 1))].filter((node) => node < transactions)
    const candidates = backEdges(graph, own, { mask: EdgeKind.rw, enter }, (node) =>
      node < transactions ? place(node) : undefined,
    )
    const mask = bounds.mask & ~EdgeKind.rw
    const cycle = shortestCycle(graph, effort, candidates, ({ from }) => ({
      mask,
      enter: (node) => enter(node) && place(node) <= place(from),
    }))
    return cycle && stepsOf(cycle)
  }

  const found: { readonly steps: readonly CycleStep[]; readonly graph: number }[] = []
  for (const others of variants) {
    let places = new Int32Array()
    for (const [nth, dependencies] of graphs.entries()) {
      const mask = dependencies | others | EdgeKind.relay
      const components = strongComponents(nth === snapshotGraph ? events : graph, mask)
      if (nth === snapshotGraph - 1) {
        places = new Int32Array(graph.nodes)
        for (const [place, node] of components.order.entries()) places[node] = place
      }
      const graver = new Set<number>()
      for (const known of found) {
        // The target of an edge other than rw has its begin node on the cycle.
        const { to } = known.steps.find((step) => step.kind !== EdgeKind.rw) ?? (known.steps[0] as CycleStep)
        if (known.graph <= nth) graver.add(components.of[nth === snapshotGraph ? 2 * to : to] as number)
      }
      for (const [component, members] of components.members.entries()) {
        if (graver.has(component)) continue
        const bounds: Bounds = { mask, enter: (node) => components.of[node] === component }
        const steps =
          nth === snapshotGraph
            ? (single(members, bounds, places) ?? nonadjacent(members, bounds))
            : any(members, bounds)
        if (steps !== undefined) found.push({ steps, graph: nth })
      }
    }
  }
  return found.map(({ steps }) => steps)
}

/** The most severe cycles of each strongly connected component. The result is empty if the graph is acyclic. */
export const findCycles = (graph: DependencyGraph): readonly (readonly CycleStep[])[] => {
  const components = strongComponents(graph, data | EdgeKind.process | EdgeKind.realtime | EdgeKind.relay)
  if (components.members.length === 0) return []
  const { part, names } = cyclicPart(graph, components)
  const name = (node: number) => names[node] as number
  return cyclesOf(part).map((steps) => steps.map((step) => ({ ...step, from: name(step.from), to: name(step.to) })))
}

// Evidence restates a cycle in terms of the operations alone: which append, which read, and which reader shows the
// order.

/** The appends of a transaction to a key. */
const appendsOf = (orders: VersionOrders, by: number, key: KeyHistory): readonly Append[] =>
  microOperationsOf(orders.history, by).flatMap((operation) => {
    if (operation._tag !== "append" || operation.key !== key.name) return []
    const written = key.appends.get(operation.element)
    return written === undefined || written.shared ? [] : [written]
  })

/** The lists that a completed transaction read from a key. */
const readsOf = (orders: VersionOrders, by: number, key: KeyHistory): readonly (readonly ListElement[])[] =>
  orders.history[by]?.outcome._tag !== "ok"
    ? []
    : microOperationsOf(orders.history, by).flatMap((operation) =>
        operation._tag === "read" && operation.key === key.name && operation.seen !== undefined ? [operation.seen] : [],
      )

/**
 * Chooses the readers that show the appends of a cycle, preferring members of the cycle. These readers also prove that
 * each transaction with an unknown outcome committed, because its only outgoing edges come from appends that were read.
 */
class Observers {
  readonly #orders: VersionOrders
  /** For each key, the longest read by a member of the cycle that is a prefix of the version order. */
  readonly #longest = new Map<KeyHistory, { readonly by: number; readonly length: number }>()
  /** All transactions in the evidence. */
  readonly operations: Set<number>

  constructor(orders: VersionOrders, cycle: readonly number[]) {
    this.#orders = orders
    this.operations = new Set(cycle)
    for (const by of cycle) {
      if (orders.history[by]?.outcome._tag !== "ok") continue
      for (const step of microOperationsOf(orders.history, by)) {
        const key = orders.key(step.key)
        if (step._tag === "append" || step.seen === undefined || !isPrefix(step.seen, key.order)) continue
        const { length } = step.seen
        if (length > (this.#longest.get(key)?.length ?? 0)) this.#longest.set(key, { by, length })
      }
    }
  }

  /** The id of a transaction that read this append. */
  of(key: KeyHistory, { place }: Append): string {
    const longest = this.#longest.get(key)
    const observer = longest !== undefined && longest.length > place ? longest.by : (key.seenBy[place] as Read).by
    this.operations.add(observer)
    return idOf(this.#orders, observer)
  }
}

/** Finds the operations behind an edge. Throws if there are none, which is a bug in the checker. */
const reasonOf = (orders: VersionOrders, step: CycleStep, observers: Observers): Dependency => {
  const { from, to, kind, label } = step
  const ends = { from: idOf(orders, from), to: idOf(orders, to) }
  if (kind === EdgeKind.process) return { kind: "process", ...ends }
  if (kind === EdgeKind.realtime) return { kind: "realtime", ...ends }
  const key = orders.keys[label] as KeyHistory
  const { chain, next, name } = key
  const of = { ...ends, key: name }
  if (kind === EdgeKind.ww) {
    for (const later of appendsOf(orders, to, key)) {
      const unread = later.place < 0
      const earlier = unread ? chain.at(-1) : chain[(next[later.place] as number) - 1]
      if (earlier?.by !== from) continue
      const seenBy = observers.of(key, unread ? earlier : later)
      return { kind: "ww", ...of, earlier: earlier.element, later: later.element, seenBy }
    }
  } else if (kind === EdgeKind.wr) {
    for (const seen of readsOf(orders, to, key)) {
      const element = seen.at(-1)
      const written = element === undefined ? undefined : key.appends.get(element)
      if (written?.by === from && !written.shared) return { kind: "wr", ...of, element: written.element }
    }
  } else {
    for (const seen of readsOf(orders, from, key)) {
      if (!isPrefix(seen, key.order)) continue
      const lacked = chain[next[seen.length] as number]
      const missed = lacked ?? appendsOf(orders, to, key).find(({ place }) => place < 0)
      if (missed?.by === to) return { kind: "rw", ...of, element: missed.element }
    }
  }
  throw new Error(`a bug in the checker: no reason why ${ends.from} comes before ${ends.to}`)
}

const cycleNameOf = (steps: readonly CycleStep[]): CycleName => {
  const has = (kind: number) => steps.some((step) => step.kind === kind)
  const missed = steps.filter(({ kind }) => kind === EdgeKind.rw).length
  const inARow = steps.some(({ kind }, nth) => kind === EdgeKind.rw && steps.at(nth - 1)?.kind === EdgeKind.rw)
  const name = inARow
    ? "G2"
    : missed > 1
      ? "G-nonadjacent"
      : missed === 1
        ? "G-single"
        : has(EdgeKind.wr)
          ? "G1c"
          : "G0"
  return has(EdgeKind.realtime) ? `${name}-realtime` : has(EdgeKind.process) ? `${name}-process` : name
}

/** The evidence for a cycle, starting at its earliest transaction. */
export const cycleOf = (orders: VersionOrders, found: readonly CycleStep[]): Cycle => {
  const first = found.reduce((best, { from }, nth) => (from < (found[best] as CycleStep).from ? nth : best), 0)
  const steps = [...found.slice(first), ...found.slice(0, first)]
  const cycle = steps.map(({ from }) => from)
  const observers = new Observers(orders, cycle)
  const reasons = steps.map((step) => reasonOf(orders, step, observers))
  return {
    name: cycleNameOf(steps),
    steps: reasons,
    operations: Array.from(observers.operations, (by) => idOf(orders, by)),
  }
}

// Shortest cycles, by breadth-first search from the target of an edge back to its source. Edges of auxiliary (relay)
// nodes have length 0.

/** The edges and nodes that a search may use. */
interface Bounds {
  /** The allowed edge kinds. */
  readonly mask: number
  readonly enter: (node: number) => boolean
}

/** The number of edge visits that remain for finding shorter cycles. */
interface SearchBudget {
  left: number
}

/** The shortest cycle that starts with one of the candidates, within the budget. The first candidate is always tried. */
const shortestCycle = (
  graph: Graph,
  effort: SearchBudget,
  candidates: readonly Edge[],
  boundsOf: (candidate: Edge) => Bounds,
): readonly Edge[] | undefined => {
  let shortest: readonly Edge[] | undefined
  let length = Number.POSITIVE_INFINITY
  for (const [nth, candidate] of candidates.entries()) {
    if (length <= 2 || (nth > 0 && effort.left <= 0)) break
    const path = shortestPathBack(graph, effort, candidate, length - 2, boundsOf(candidate))
    if (path === undefined) continue
    shortest = [candidate, ...path]
    length = shortest.filter(({ kind }) => kind !== EdgeKind.relay).length
  }
  return shortest
}

/** A shortest path of at most `limit` steps from the target of an edge to its source, or undefined. */
const shortestPathBack = (
  graph: Graph,
  effort: SearchBudget,
  { from: goal, to: start }: Edge,
  limit: number,
  { mask, enter }: Bounds,
): readonly Edge[] | undefined => {
  const distances = new Map([[start, 0]])
  /** The edge by which each node was reached. */
  const via = new Map<number, Edge>()
  const pathTo = (node: number): readonly Edge[] => {
    const path: Edge[] = []
    for (let edge = via.get(node); edge !== undefined; edge = via.get(edge.from)) path.push(edge)
    return path.reverse()
  }
  let level = [start]
  for (let steps = 0; level.length > 0; steps++) {
    const later: number[] = []
    // `level` grows during this loop, because edges of length 0 add their targets to it.
    for (const node of level) {
      if (node === goal) return pathTo(goal)
      for (const edge of graph.edgesFrom(node)) {
        const { to, kind } = edge
        effort.left--
        if ((kind & mask) === 0 || !enter(to)) continue
        const distance = kind === EdgeKind.relay ? steps : steps + 1
        if (distance > limit || distance >= (distances.get(to) ?? Number.POSITIVE_INFINITY)) continue
        distances.set(to, distance)
        via.set(to, edge)
        if (kind !== EdgeKind.relay) later.push(to)
        else if (to === goal) return pathTo(goal)
        else level.push(to)
      }
    }
    level = later
  }
  return undefined
}
