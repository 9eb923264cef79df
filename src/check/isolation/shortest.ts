// Shortest cycles, by breadth-first search from the target of an edge back to its source. Relay edges have length 0.
import { EdgeKind } from "./dependencies.ts"
import type { Graph } from "../graph.ts"

export interface Edge {
  readonly from: number
  /** The index of the edge in the graph. */
  readonly edge: number
}

/** The edges and nodes that a search may use. */
export interface Bounds {
  /** The allowed edge kinds. */
  readonly mask: number
  readonly enter: (node: number) => boolean
}

/** The number of edge visits that remain for finding shorter cycles. */
export interface SearchBudget {
  left: number
}

/** Runs repeated searches on one graph, reusing its buffers. */
export class PathSearch {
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
      // The target of a relay edge joins the current level during the iteration.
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
