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
import { type Components, Edges, type Graph, strongComponents } from "./graph.ts"
import type { Element } from "./transaction.ts"
import {
  type Append,
  idOf,
  isPrefix,
  type Key,
  microOperationsOf,
  type Read,
  type VersionOrders,
} from "./version-order.ts"

/** One edge of a cycle. `from` and `to` are indexes into the history, and `label` is the index of a key. */
export interface CycleStep {
  readonly from: number
  readonly to: number
  readonly kind: number
  readonly label: number
}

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
export const eventsOf = ({ nodes, transactions, starts, targets, kinds, labels }: DependencyGraph): Graph => {
  const relays = kinds.filter((kind) => kind === EdgeKind.relay).length
  const edges = new Edges(nodes * 2, transactions + targets.length + relays)
  for (let node = 0; node < nodes; node++) {
    if (node < transactions) edges.edge(2 * node, 2 * node + 1, EdgeKind.relay)
    for (let edge = starts[node] as number; edge < (starts[node + 1] as number); edge++) {
      const target = targets[edge] as number
      const kind = kinds[edge] as number
      const label = labels[edge] as number
      if (kind !== EdgeKind.rw) edges.edge(2 * node + (kind === EdgeKind.relay ? 0 : 1), 2 * target, kind, label)
      if (kind === EdgeKind.rw) edges.edge(2 * node, 2 * target + 1, kind, label)
      if (kind === EdgeKind.relay) edges.edge(2 * node + 1, 2 * target + 1, kind, label)
    }
  }
  return edges.graph()
}

/** The subgraph of nodes that are on cycles, and their numbers in the whole graph. */
const cyclicPart = (
  graph: DependencyGraph,
  { of }: Components,
): { part: DependencyGraph; names: readonly number[] } => {
  const names: number[] = []
  const place = new Int32Array(graph.nodes)
  let transactions = 0
  for (let node = 0; node < graph.nodes; node++) {
    if ((of[node] as number) < 0) continue
    place[node] = names.length
    names.push(node)
    if (node < graph.transactions) transactions++
  }
  const edges = new Edges(names.length)
  for (const [nth, node] of names.entries()) {
    for (let edge = graph.starts[node] as number; edge < (graph.starts[node + 1] as number); edge++) {
      const target = graph.targets[edge] as number
      if (of[target] !== of[node]) continue
      edges.edge(nth, place[target] as number, graph.kinds[edge] as number, graph.labels[edge] as number)
    }
  }
  return { part: { ...edges.graph(), transactions, dependencies: graph.dependencies }, names }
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
  const edges: { readonly from: number; readonly edge: number; readonly span: number }[] = []
  for (const from of nodes) {
    for (let edge = graph.starts[from] as number; edge < (graph.starts[from + 1] as number); edge++) {
      const target = graph.targets[edge] as number
      if (((graph.kinds[edge] as number) & mask & data) === 0 || !enter(target)) continue
      const back = place(target)
      const span = back === undefined ? 0 : (place(from) ?? 0) - back
      if (span >= 0) edges.push({ from, edge, span })
    }
  }
  return edges.sort((a, b) => a.span - b.span || a.from - b.from)
}

/** Finds the cycles to report, in a graph whose nodes are all on cycles. */
const cyclesOf = (graph: DependencyGraph): readonly (readonly CycleStep[])[] => {
  const { transactions } = graph
  const events = eventsOf(graph)
  const effort: SearchBudget = { left: maxEdgeVisits }
  const search = new PathSearch(graph, effort)
  const eventSearch = new PathSearch(events, effort)

  const stepsOf = (
    of: Graph,
    edges: readonly Edge[],
    transactionOf: (node: number) => number,
  ): readonly CycleStep[] => {
    const direct = edges.filter(({ edge }) => of.kinds[edge] !== EdgeKind.relay)
    return direct.map(({ from, edge }, nth) => ({
      from: transactionOf(from),
      to: transactionOf((direct[(nth + 1) % direct.length] as Edge).from),
      kind: of.kinds[edge] as number,
      label: of.labels[edge] as number,
    }))
  }

  const any = (members: readonly number[], bounds: Bounds): readonly CycleStep[] | undefined => {
    const own = members.filter((node) => node < transactions)
    const candidates = backEdges(graph, own, bounds, (node) => (node < transactions ? node : undefined))
    const cycle = search.cycle(candidates, () => bounds)
    return cycle && stepsOf(graph, cycle, (node) => node)
  }

  /** Finds a cycle without two consecutive rw edges, in the graph of begins and commits. */
  const nonadjacent = (members: readonly number[], bounds: Bounds): readonly CycleStep[] | undefined => {
    const own = members.filter((event) => event >> 1 < transactions)
    const candidates = backEdges(events, own, bounds, (event) => (event >> 1 < transactions ? event >> 1 : undefined))
    const cycle = eventSearch.cycle(candidates, () => bounds)
    return cycle && stepsOf(events, cycle, (event) => event >> 1)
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
    const cycle = search.cycle(candidates, ({ from }) => ({
      mask,
      enter: (node) => enter(node) && place(node) <= place(from),
    }))
    return cycle && stepsOf(graph, cycle, (node) => node)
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
const appendsOf = (orders: VersionOrders, by: number, key: Key): readonly Append[] =>
  microOperationsOf(orders.history, by).flatMap((operation) => {
    if (operation._tag !== "append" || operation.key !== key.name) return []
    const written = key.appends.get(operation.element)
    return written === undefined || written.shared ? [] : [written]
  })

/** The lists that a completed transaction read from a key. */
const readsOf = (orders: VersionOrders, by: number, key: Key): readonly (readonly Element[])[] =>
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
  readonly #longest = new Map<Key, { readonly by: number; readonly length: number }>()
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
  of(key: Key, { place }: Append): string {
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
  const key = orders.keys[label] as Key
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
  throw new Error(`a defect of the checker: no reason why ${ends.from} comes before ${ends.to}`)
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

interface Edge {
  readonly from: number
  /** The index of the edge in the graph. */
  readonly edge: number
}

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

/** Runs repeated searches on one graph, reusing its buffers. */
class PathSearch {
  readonly #graph: Graph
  readonly #effort: SearchBudget
  readonly #round: Int32Array
  readonly #distance: Int32Array
  /** The edge and the node from which each node was reached. */
  readonly #edge: Int32Array
  readonly #from: Int32Array
  #rounds = 0

  constructor(graph: Graph, effort: SearchBudget) {
    this.#graph = graph
    this.#effort = effort
    this.#round = new Int32Array(graph.nodes)
    this.#distance = new Int32Array(graph.nodes)
    this.#edge = new Int32Array(graph.nodes)
    this.#from = new Int32Array(graph.nodes)
  }

  /**
   * The shortest cycle that starts with one of the candidates, within the budget. The first candidate is always tried.
   */
  cycle(candidates: readonly Edge[], boundsOf: (candidate: Edge) => Bounds): readonly Edge[] | undefined {
    const { kinds, targets } = this.#graph
    let shortest: readonly Edge[] | undefined
    let length = Number.POSITIVE_INFINITY
    for (const [nth, candidate] of candidates.entries()) {
      if (length <= 2 || (nth > 0 && this.#effort.left <= 0)) break
      const start = targets[candidate.edge] as number
      const path = this.path(start, candidate.from, length - 2, boundsOf(candidate))
      if (path === undefined) continue
      shortest = [candidate, ...path]
      length = shortest.filter(({ edge }) => kinds[edge] !== EdgeKind.relay).length
    }
    return shortest
  }

  /** A shortest path of at most `limit` steps, or undefined. */
  path(from: number, to: number, limit: number, { mask, enter }: Bounds): readonly Edge[] | undefined {
    const { starts, targets, kinds } = this.#graph
    this.#rounds++
    this.#reach(from, 0, -1, -1)
    let level = [from]
    for (let steps = 0; level.length > 0; steps++) {
      const later: number[] = []
      // `level` grows during this loop, because edges of length 0 add their targets to it.
      for (const node of level) {
        if (node === to) return this.#walk(to)
        for (let edge = starts[node] as number; edge < (starts[node + 1] as number); edge++) {
          this.#effort.left--
          const target = targets[edge] as number
          if (((kinds[edge] as number) & mask) === 0 || !enter(target)) continue
          const relayed = kinds[edge] === EdgeKind.relay
          const distance = relayed ? steps : steps + 1
          if (distance > limit || !this.#reach(target, distance, node, edge)) continue
          if (!relayed) later.push(target)
          else if (target === to) return this.#walk(to)
          else level.push(target)
        }
      }
      level = later
    }
    return undefined
  }

  /** Records how a node was reached, or returns false if it was already reached at most as far away. */
  #reach(node: number, distance: number, from: number, edge: number): boolean {
    if (this.#round[node] === this.#rounds && (this.#distance[node] as number) <= distance) return false
    this.#round[node] = this.#rounds
    this.#distance[node] = distance
    this.#from[node] = from
    this.#edge[node] = edge
    return true
  }

  #walk(to: number): readonly Edge[] {
    const edges: Edge[] = []
    for (let node = to; (this.#edge[node] as number) >= 0; node = this.#from[node] as number) {
      edges.push({ from: this.#from[node] as number, edge: this.#edge[node] as number })
    }
    return edges.reverse()
  }
}
