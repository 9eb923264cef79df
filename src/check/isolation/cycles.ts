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
import { type DependencyGraph, EdgeKind } from "./dependencies.ts"
import { type Components, Edges, type Graph, strongComponents } from "../graph.ts"
import { type Bounds, type Edge, type SearchBudget, PathSearch } from "./shortest.ts"

/** One edge of a cycle. `from` and `to` are indexes into the history, and `label` is the index of a key. */
export interface CycleStep {
  readonly from: number
  readonly to: number
  readonly kind: number
  readonly label: number
}

const data = EdgeKind.ww | EdgeKind.wr | EdgeKind.rw

/** The data edges of the four graphs. The nodes of the third graph are begins and commits. */
const graphs = [EdgeKind.ww, EdgeKind.ww | EdgeKind.wr, data, data] as const
const snapshotGraph = 2

/** The additional edges of the three variants of each graph. */
const variants = [0, EdgeKind.process, EdgeKind.process | EdgeKind.realtime] as const

/** The total number of edges to visit while looking for shorter cycles. This takes a fraction of a second. */
const maxEdgeVisits = 4_000_000

/**
 * Builds the graph of begins (node 2n) and commits (node 2n + 1). A relay splits too: one copy leads to begins, the
 * other to commits.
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
 * The data edges that point backwards in a node order, or to a relay (whose position is unknown). Every cycle has one.
 * They are sorted by span, since short back edges make short cycles, and then by position in the history.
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
          nth === snapshotGraph ? (single(members, bounds, places) ?? nonadjacent(members, bounds)) : any(members, bounds)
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
