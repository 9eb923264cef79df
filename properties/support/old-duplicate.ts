/** Builds an old duplicate for a script. The key of a message is known only from a run. */
import type { RunResult } from "#simulator/run"
import { type Fault, Kind } from "#simulator/world"

/** The fault that duplicates the first request with this tag, and delays the copy by `millis`, if given. */
export const duplicateOf = ({ trace, world, keyOf }: RunResult, tag: string, millis?: number): Fault => {
  const [sent] = trace.filter(({ kind, value }) => kind === Kind.send && Object(value)._tag === tag)
  if (sent === undefined) throw new Error(`The run sends no ${tag}.`)
  const target = `${world.nodes[sent.node]?.id}->${world.nodes[sent.peer]?.id}#${keyOf(sent.n)}`
  return { id: "copy", kind: "twice", target, at: sent.at - 1, ...(millis !== undefined && { value: 1000 * millis }) }
}
