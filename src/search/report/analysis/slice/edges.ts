/** The scale of a slice. The shorter the path from the violation to a step, the more that step explains. */

import type { Entry } from "#simulator/kernel"

/** The length of an edge from a step to an earlier one, by how sure it is that the step depends on it. */
export const Length = {
  none: 0,
  certain: 0.5,
  likely: 1,
  plausible: 1.5,
  indirect: 2,
  possible: 2.5,
  remote: 3,
} as const

/** Distances from the violation. They are sums of lengths. */
export const Distance = {
  /** The invariant's own events. */
  proof: 0,
  /** Their causes, and the other steps without which a reader cannot follow the violation. */
  essential: 1,
  /** Steps about the same keys or nodes. */
  related: 1.5,
  /** Steps that complete a nearer one, such as the return of a call. */
  supporting: 2,
  /** Steps that may have had an influence. */
  context: 2.5,
  /** Steps that are drawn only if there is room to spare. */
  background: 3.5,
  /** Steps that are not in the slice. */
  outside: 7,
} as const

/** A step depends on this many candidates of one sort. */
export const few = 3
/** With at most this many operations or faults, an input counts as shrunk, so each of them matters. */
export const fewOperations = 8

/** An edge from a step, or from the violation itself. In the latter case, its length is a distance. */
export interface Edge {
  readonly to: Entry
  readonly length: number
}

/** Edges of one length to those of the entries that exist. */
export const edgesTo = (entries: readonly (Entry | undefined)[], length: number): readonly Edge[] =>
  entries.filter((entry) => entry !== undefined).map((to) => ({ to, length }))

/** Edges to the first `count` steps of a list. The earliest has the given length, and each later one is a little longer. */
export const edgesToEarliest = (steps: readonly Entry[], length: number, count = few): readonly Edge[] =>
  steps.slice(0, count).map((to, nth) => ({ to, length: length + (nth * Length.likely) / count }))

/** Edges to the last `count` steps of a list. The latest has the given length, and each earlier one is a little longer. */
export const edgesToLatest = (steps: readonly Entry[], length: number, count = few): readonly Edge[] =>
  edgesToEarliest(steps.slice(-count).reverse(), length, count)
