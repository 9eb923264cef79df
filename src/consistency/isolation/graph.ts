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
