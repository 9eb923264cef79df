/**
 * Directed graphs for cycle detection, and their strongly connected components by an iterative version of Tarjan's algorithm (1972).
 */

/** `kind` is a single bit, so that a mask selects several kinds. */
export interface Edge {
  readonly from: number
  readonly to: number
  readonly kind: number
  readonly label: number
}

/** The nodes are numbered from 0. */
export class Graph {
  readonly #outgoing: Edge[][]

  constructor(nodes: number) {
    this.#outgoing = Array.from({ length: nodes }, () => [])
  }

  get nodes(): number {
    return this.#outgoing.length
  }

  /** All edges, ordered by their sources. */
  get edges(): readonly Edge[] {
    return this.#outgoing.flat()
  }

  /** The edges that leave a node, in insertion order. */
  edgesFrom(node: number): readonly Edge[] {
    return this.#outgoing[node] ?? []
  }

  /** Adds a node and returns it. */
  node(): number {
    return this.#outgoing.push([]) - 1
  }

  edge(from: number, to: number, kind: number, label = -1): void {
    this.#outgoing[from]?.push({ from, to, kind, label })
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
  const { nodes } = graph
  const of = new Int32Array(nodes).fill(-1)
  const members: number[][] = []
  const order = new Int32Array(nodes)
  let left = nodes
  const found = new Int32Array(nodes)
  const low = new Int32Array(nodes)
  const onStack = new Uint8Array(nodes)
  const stack: number[] = []
  const path: number[] = []
  /** For each node, the number of its edges that have been followed. */
  const followed = new Int32Array(nodes)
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
      const edge = graph.edgesFrom(node)[(followed[node] as number)++]
      if (edge === undefined) {
        leave(node)
        continue
      }
      const { to: target, kind } = edge
      if ((kind & mask) === 0) continue
      if (found[target] === 0) enter(target)
      else if (onStack[target] === 1 && (found[target] as number) < (low[node] as number)) {
        low[node] = found[target] as number
      }
    }
  }
  return { of, members, order }
}
