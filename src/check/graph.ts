/**
 * Directed graphs for cycle detection. `Graph` is compact and static, for large histories: each edge has a one-bit kind
 * and a label, and a mask selects kinds. `LabeledGraph` can grow, and keeps a reason for each edge. Both use the same
 * iterative version of Tarjan's algorithm (1972) for strongly connected components.
 */
export interface Graph {
  readonly nodes: number
  /** The edges of node n have the indexes [starts[n], starts[n + 1]), in insertion order. */
  readonly starts: Int32Array
  readonly targets: Int32Array
  readonly kinds: Uint8Array
  readonly labels: Int32Array
}

/** The numbers stored per edge: source, target, kind and label. */
const size = 4

/** A builder for a `Graph`. */
export class Edges {
  nodes: number
  #edges: Int32Array
  #end = 0

  /** @param expected the number of edges, if it is known. Growing the buffer takes up to 4× the memory. */
  constructor(nodes: number, expected = 1024) {
    this.#edges = new Int32Array(Math.max(1, expected) * size)
    this.nodes = nodes
  }

  /** Adds a node and returns it. */
  node(): number {
    return this.nodes++
  }

  edge(from: number, to: number, kind: number, label = -1): void {
    if (this.#end === this.#edges.length) {
      const larger = new Int32Array(this.#end * 2)
      larger.set(this.#edges)
      this.#edges = larger
    }
    this.#edges[this.#end] = from
    this.#edges[this.#end + 1] = to
    this.#edges[this.#end + 2] = kind
    this.#edges[this.#end + 3] = label
    this.#end += size
  }

  graph(): Graph {
    const edges = this.#edges
    const starts = new Int32Array(this.nodes + 1)
    for (let at = 0; at < this.#end; at += size) (starts[(edges[at] as number) + 1] as number)++
    for (let node = 0; node < this.nodes; node++) (starts[node + 1] as number) += starts[node] as number
    const free = starts.slice()
    const targets = new Int32Array(this.#end / size)
    const kinds = new Uint8Array(targets.length)
    const labels = new Int32Array(targets.length)
    for (let at = 0; at < this.#end; at += size) {
      const slot = (free[edges[at] as number] as number)++
      targets[slot] = edges[at + 1] as number
      kinds[slot] = edges[at + 2] as number
      labels[slot] = edges[at + 3] as number
    }
    return { nodes: this.nodes, starts, targets, kinds, labels }
  }
}

export interface Components {
  /** The index of each node's component, or -1 if the node is alone in its component. */
  readonly of: Int32Array
  /** The nodes of each component that has more than one. */
  readonly members: readonly (readonly number[])[]
  /** All nodes, in topological order of their components. */
  readonly order: Int32Array
}

/** The strongly connected components, using only edges whose kind is in `mask`. */
export const strongComponents = (graph: Graph, mask: number): Components => {
  const { nodes, starts, targets, kinds } = graph
  const of = new Int32Array(nodes).fill(-1)
  const members: number[][] = []
  const order = new Int32Array(nodes)
  let left = nodes
  const found = new Int32Array(nodes)
  const low = new Int32Array(nodes)
  const onStack = new Uint8Array(nodes)
  const stack: number[] = []
  const path: number[] = []
  const cursor = starts.slice(0, nodes)
  let time = 0
  const enter = (node: number): void => {
    time++
    found[node] = time
    low[node] = time
    onStack[node] = 1
    stack.push(node)
    path.push(node)
  }
  const leave = (node: number): void => {
    path.pop()
    const parent = path.at(-1)
    if (parent !== undefined && (low[node] as number) < (low[parent] as number)) low[parent] = low[node] as number
    if (low[node] !== found[node]) return
    const alone = stack.at(-1) === node
    const component: number[] = []
    let member: number
    do {
      member = stack.pop() as number
      onStack[member] = 0
      left--
      order[left] = member
      if (alone) continue
      of[member] = members.length
      component.push(member)
    } while (member !== node)
    if (!alone) members.push(component)
  }
  for (let root = 0; root < nodes; root++) {
    if (found[root] !== 0) continue
    enter(root)
    while (path.length > 0) {
      const node = path[path.length - 1] as number
      const edge = cursor[node] as number
      if (edge === starts[node + 1]) {
        leave(node)
        continue
      }
      cursor[node] = edge + 1
      const target = targets[edge] as number
      if (((kinds[edge] as number) & mask) === 0) continue
      if (found[target] === 0) enter(target)
      else if (onStack[target] === 1 && (found[target] as number) < (low[node] as number)) {
        low[node] = found[target] as number
      }
    }
  }
  return { of, members, order }
}

// A graph whose edges carry reasons. A cycle in it is a contradiction, and a short cycle gives the best explanation.

export interface LabeledEdge<Why> {
  readonly from: number
  readonly to: number
  readonly why: Why
}

export class LabeledGraph<Why> {
  readonly #leaving: LabeledEdge<Why>[][] = []

  get size(): number {
    return this.#leaving.length
  }

  /** Adds a node and returns its number, from 0. */
  node(): number {
    return this.#leaving.push([]) - 1
  }

  add(from: number, to: number, why: Why): void {
    this.#leaving[from]?.push({ from, to, why })
  }

  leaving(node: number): readonly LabeledEdge<Why>[] {
    return this.#leaving[node] ?? []
  }

  /** The strongly connected components that have more than one node. */
  components(): readonly (readonly number[])[] {
    const edges = new Edges(
      this.size,
      this.#leaving.reduce((sum, { length }) => sum + length, 0),
    )
    for (const leaving of this.#leaving) for (const { from, to } of leaving) edges.edge(from, to, 1)
    return strongComponents(edges.graph(), 1).members.map((component) => component.toReversed())
  }

  /** A shortest path that uses only edges accepted by `via`, or undefined. */
  path(
    from: number,
    to: number,
    via: (edge: LabeledEdge<Why>) => boolean = () => true,
  ): readonly LabeledEdge<Why>[] | undefined {
    return this.#search(from, to, via, () => true)
  }

  /**
   * A short cycle through at least two nodes that satisfy `counts`, or undefined. For each component it finds one
   * cycle, then tries the shortest cycle through each of that cycle's nodes.
   */
  cycle(counts: (node: number) => boolean = () => true): readonly LabeledEdge<Why>[] | undefined {
    let shortest: readonly LabeledEdge<Why>[] | undefined
    for (const component of this.components()) {
      const [start, another] = component.filter(counts)
      if (start === undefined || another === undefined) continue
      for (const { from } of this.#search(start, start, () => true, counts) ?? []) {
        const cycle = counts(from) ? this.#search(from, from, () => true, counts) : undefined
        if (cycle !== undefined && cycle.length < (shortest?.length ?? Number.POSITIVE_INFINITY)) shortest = cycle
      }
    }
    return shortest
  }

  /**
   * Breadth-first search. It visits each node at most twice: before and after the path has passed a node that counts.
   */
  #search(
    from: number,
    to: number,
    via: (edge: LabeledEdge<Why>) => boolean,
    counts: (node: number) => boolean,
  ): readonly LabeledEdge<Why>[] | undefined {
    const came = new Map<number, { readonly edge: LabeledEdge<Why>; readonly state: number }>()
    const queue = [from * 2]
    for (let head = 0; head < queue.length; head++) {
      const state = queue[head] as number
      for (const edge of this.leaving(state >> 1)) {
        if (!via(edge)) continue
        const passed = (state & 1) === 1 || (edge.to !== from && counts(edge.to))
        const next = edge.to * 2 + (passed ? 1 : 0)
        if (next === from * 2 || came.has(next)) continue
        came.set(next, { edge, state })
        if (edge.to === to && passed) return this.#wayBack(came, next, from * 2)
        queue.push(next)
      }
    }
    return undefined
  }

  #wayBack(
    came: ReadonlyMap<number, { readonly edge: LabeledEdge<Why>; readonly state: number }>,
    end: number,
    start: number,
  ): readonly LabeledEdge<Why>[] {
    const way: LabeledEdge<Why>[] = []
    for (let state = end; state !== start; ) {
      const step = came.get(state)
      if (step === undefined) break
      way.push(step.edge)
      state = step.state
    }
    return way.reverse()
  }
}
