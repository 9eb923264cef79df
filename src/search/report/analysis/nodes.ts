/** The names of the nodes of a run, which its trace knows only by number. */

import { assert } from "#simulator/kit"
import type { RunResult } from "#simulator/run"

/** The ids of the nodes that a text names. */
export const nodesNamedIn = ({ world }: RunResult, text: string): readonly string[] =>
  text.split(/[^\w-]+/).filter((word) => world.nodes.some(({ id }) => id === word))

/** The id of a node. It is empty for a negative number, which marks an event of the whole cluster. */
export const nodeIdOf = ({ world }: RunResult, node: number): string => {
  if (node < 0) return ""
  const known = world.nodes[node]
  assert(known !== undefined, "a trace names only the nodes of its run")
  return known.id
}
