// A graph whose edges carry reasons. A cycle in it is a contradiction, and a short cycle gives the best explanation.
import { Edges, strongComponents } from "../graph.ts"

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
  path(from: number, to: number, via: (edge: LabeledEdge<Why>) => boolean = () => true): readonly LabeledEdge<Why>[] | undefined {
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
