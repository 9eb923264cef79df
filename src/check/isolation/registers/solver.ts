/**
 * Searches for a version order of each key that explains the reads, which also gives an order of the transactions.
 *
 * The known constraints form a graph: a reader follows its writer, a reader of the initial value precedes all writers,
 * and session and real-time edges are added as required. The solver orders the versions in agreement with this graph.
 * If that creates a cycle, it examines each pair of writers of a key in the cycle. An order of the pair that
 * contradicts the known edges is ruled out, the opposite order becomes known, and the solver starts over. If it learns
 * nothing, it guesses.
 */
import { type CycleStep, eventsOf } from "../cycles.ts"
import { type DependencyGraph, EdgeKind, linkLater, linkTime, sessionsOf } from "../dependencies.ts"
import { Edges, type Graph, strongComponents } from "../../graph.ts"
import { type Edge, type SearchBudget, PathSearch } from "../shortest.ts"
import type { Facts, Register } from "./reads-from.ts"
import { schedule } from "./schedule.ts"

/** Transaction `first` wrote a key before transaction `second`. */
export interface Order {
  readonly register: number
  readonly first: number
  readonly second: number
  /** The reason: a path from `first` to `second`, or to a `reader` of the second's version. */
  readonly path: readonly CycleStep[]
  readonly reader?: number
}

type Pair = Pick<Order, "register" | "first" | "second">

export interface Query {
  /** The kind of isolation: a serial order, snapshot isolation, or read committed. */
  readonly by: "order" | "snapshots" | "commits"
  /** The additional orders to preserve: `EdgeKind.process`, `EdgeKind.realtime` or both. */
  readonly others: number
}

export type Solution =
  /**
   * `order` has the transactions, or for snapshots their begins (2n) and commits (2n + 1). It is empty for read
   * committed.
   */
  | { readonly verdict: "holds"; readonly order: readonly number[] }
  /** `known` has the version orders that were inferred when the cycle was found. */
  | { readonly verdict: "violated"; readonly cycle: readonly CycleStep[]; readonly known: readonly Order[] }
  | { readonly verdict: "unknown" }

const allKinds = EdgeKind.ww | EdgeKind.wr | EdgeKind.rw | EdgeKind.process | EdgeKind.realtime | EdgeKind.relay

/** The maximum number of solver rounds, and of edge visits over all rounds. */
const maxRounds = 200
const maxEdgeVisits = 60_000_000

const knownEdges = ({ history, committed, registers }: Facts, others: number): Edges => {
  const edges = new Edges(history.length)
  for (const [label, { firstReaders, versions }] of registers.entries()) {
    for (const { by, readers } of versions.values())
      for (const reader of readers) edges.edge(by, reader, EdgeKind.wr, label)
    if (firstReaders.length > 0 && versions.size > 0) {
      linkLater(edges, label, undefined, [...versions.keys()], firstReaders)
    }
  }
  if ((others & EdgeKind.process) !== 0) {
    for (const session of sessionsOf(history, committed)) linkTime(edges, history, session, EdgeKind.process)
  }
  if ((others & EdgeKind.realtime) !== 0) linkTime(edges, history, committed, EdgeKind.realtime)
  return edges
}

const addOrder = (edges: Edges, registers: readonly Register[], { register, first, second }: Pair): void => {
  edges.edge(first, second, EdgeKind.ww, register)
  for (const reader of registers[register]?.versions.get(first)?.readers ?? []) {
    if (reader !== second) edges.edge(reader, second, EdgeKind.rw, register)
  }
}

export const solve = (facts: Facts, { by: isolated, others }: Query): Solution => {
  const isSnapshot = isolated === "snapshots"
  // Read committed allows stale reads, so it ignores rw edges.
  const mask = isolated === "commits" ? allKinds & ~EdgeKind.rw : allKinds
  const { history, registers } = facts
  const known = new Map<string, Order>()
  const effort: SearchBudget = { left: maxEdgeVisits }
  let isGuessed = false

  const nodes = isSnapshot ? 2 * history.length : history.length
  const begin = (by: number): number => (isSnapshot ? 2 * by : by)
  const commit = (by: number): number => (isSnapshot ? 2 * by + 1 : by)
  const by = (node: number): number => (isSnapshot ? node >> 1 : node)

  const graphOf = (orders: Iterable<Pair>): Graph => {
    const edges = knownEdges(facts, others)
    for (const order of orders) addOrder(edges, registers, order)
    const whole: DependencyGraph = { ...edges.graph(), transactions: history.length, dependencies: 0 }
    return isSnapshot ? eventsOf(whole) : whole
  }
  /** Converts a path that ends at node `last` to steps between transactions. */
  const stepsOf = ({ kinds, labels }: Graph, path: readonly Edge[], last: number): readonly CycleStep[] => {
    const direct = path.filter(({ edge }) => kinds[edge] !== EdgeKind.relay)
    return direct.map(({ from, edge }, nth) => ({
      from: by(from),
      to: by(direct[nth + 1]?.from ?? last),
      kind: kinds[edge] as number,
      label: labels[edge] as number,
    }))
  }

  for (let round = 0; round < maxRounds && effort.left > 0; round++) {
    const graph = graphOf(known.values())
    const { members, of } = strongComponents(graph, mask)
    const search = new PathSearch(graph, effort)
    if (members.length > 0) {
      if (isGuessed) return { verdict: "unknown" }
      const smallest = members.reduce((one, other) => (other.length < one.length ? other : one))
      const component = of[smallest[0] as number]
      const enter = (node: number): boolean => of[node] === component
      const candidates = smallest
        .filter((node) => node < nodes)
        .flatMap((node) => edgesOf(graph, node).filter(({ edge }) => enter(graph.targets[edge] as number)))
        .filter(({ edge }) => graph.kinds[edge] !== EdgeKind.relay)
      const cycle = search.cycle(candidates, () => ({ mask, enter })) ?? []
      const steps = stepsOf(graph, cycle, cycle[0]?.from ?? 0)
      return { verdict: "violated", cycle: steps, known: [...known.values()] }
    }
    if (isolated === "commits") return { verdict: "holds", order: [] }
    const place = schedule(facts, graph, isSnapshot)
    const inPlace = (some: Iterable<number>): number[] =>
      [...some].sort((a, b) => (place[commit(a)] as number) - (place[commit(b)] as number))
    const chains = registers.flatMap(({ versions }, register): readonly Pair[] => {
      const writers = inPlace(versions.keys())
      return writers.slice(1).map((second, nth) => ({ register, first: writers[nth] as number, second }))
    })
    const ordered = strongComponents(graphOf([...known.values(), ...chains]), allKinds)
    if (ordered.members.length === 0) {
      return { verdict: "holds", order: [...ordered.order].filter((node) => node < nodes) }
    }

    const lead = (from: number, to: number): readonly CycleStep[] | undefined => {
      if ((place[from] as number) > (place[to] as number)) return undefined
      const enter = (node: number): boolean => (place[node] as number) <= (place[to] as number)
      const path = search.path(from, to, Number.POSITIVE_INFINITY, { mask: allKinds, enter })
      return path && stepsOf(graph, path, to)
    }
    /** Returns the opposite order if the known edges rule out this one. */
    const against = ({ register, first, second }: Pair): Order | undefined => {
      const other = { register, first: second, second: first }
      const path = lead(begin(second), commit(first))
      if (path !== undefined) return { ...other, path }
      for (const reader of registers[register]?.versions.get(first)?.readers ?? []) {
        const missed = reader === second ? undefined : lead(commit(second), begin(reader))
        if (missed !== undefined) return { ...other, path: missed, reader }
      }
      return undefined
    }

    const before = known.size
    let open: Pair | undefined
    const componentOf = (transaction: number): number =>
      Math.max(ordered.of[commit(transaction)] as number, ordered.of[begin(transaction)] as number)
    for (const writers of conflictingWriters(registers, componentOf)) {
      const { register, some } = writers
      const sorted = inPlace(some)
      const follows = (one: number, other: number): boolean =>
        implied.has(`${register} ${one} ${other}`) ||
        known.get(pairKey({ register, first: one, second: other }))?.first === one
      const implied = new Set<string>()
      for (let apart = 1, isOpen = true; isOpen && apart < sorted.length && effort.left > 0; apart++) {
        isOpen = false
        for (let nth = 0; nth + apart < sorted.length; nth++) {
          const pair = { register, first: sorted[nth] as number, second: sorted[nth + apart] as number }
          const [after, last] = [sorted[nth + 1] as number, sorted[nth + apart - 1] as number]
          const isBetween = (between: number): boolean => follows(pair.first, between) && follows(between, pair.second)
          if (apart > 1 && (isBetween(after) || isBetween(last))) {
            implied.add(`${register} ${pair.first} ${pair.second}`)
            continue
          }
          isOpen = true
          if (known.has(pairKey(pair))) continue
          const found = against(pair) ?? against({ ...pair, first: pair.second, second: pair.first })
          if (found === undefined) open ??= pair
          else known.set(pairKey(pair), found)
        }
      }
    }
    if (known.size > before) continue
    if (open === undefined) return { verdict: "unknown" }
    // The tentative order caused a cycle, so guess the opposite.
    isGuessed = true
    known.set(pairKey(open), { ...open, first: open.second, second: open.first, path: [] })
  }
  return { verdict: "unknown" }
}

/** A map key that is the same for both orders of a pair. */
const pairKey = ({ register, first, second }: Pair): string =>
  `${register} ${Math.min(first, second)} ${Math.max(first, second)}`

/** Groups the writers of each key by the components that contain them or their readers. */
function* conflictingWriters(
  registers: readonly Register[],
  componentOf: (transaction: number) => number,
): Generator<{ readonly register: number; readonly some: ReadonlySet<number> }> {
  for (const [register, { versions }] of registers.entries()) {
    const components = new Map<number, Set<number>>()
    for (const { by, readers } of versions.values()) {
      for (const component of new Set([by, ...readers].map(componentOf))) {
        if (component >= 0) components.set(component, (components.get(component) ?? new Set()).add(by))
      }
    }
    for (const some of components.values()) yield { register, some }
  }
}

const edgesOf = ({ starts }: Graph, from: number): readonly Edge[] =>
  Array.from({ length: (starts[from + 1] as number) - (starts[from] as number) }, (_, nth) => ({
    from,
    edge: (starts[from] as number) + nth,
  }))
