/** When each node is down. It reads the whole trace, because the crash of a node may be far from the steps that a diagram shows. */
import { type Entry, Kind, type Trace } from "#simulator/kernel"

const lifecycle = new Set<Kind>([Kind.boot, Kind.crash, Kind.stopped])

export class Downtime {
  readonly #byNode: ReadonlyMap<number, readonly Entry[]>

  constructor(trace: Trace) {
    this.#byNode = Map.groupBy(
      trace.filter(({ kind }) => lifecycle.has(kind)),
      ({ node }) => node,
    )
  }

  /** Each crash or stop of a node, with the restart that follows it. */
  periodsOf(node: number): readonly (readonly [down: Entry, up: Entry | undefined])[] {
    const own = this.#byNode.get(node) ?? []
    return own.flatMap((entry, nth) => (entry.kind === Kind.boot ? [] : [[entry, own[nth + 1]] as const]))
  }

  /** The last crash or stop of a node, up to the entry `index`. */
  lastEnd(node: number, index: number): Entry | undefined {
    return this.#byNode.get(node)?.findLast((each) => each.index <= index && each.kind !== Kind.boot)
  }

  /** The crash or the stop because of which a node is down after the entry `index`. It is undefined if the node is up. */
  causeAt(node: number, index: number): Entry | undefined {
    const last = this.#byNode.get(node)?.findLast((each) => each.index <= index)
    return last?.kind === Kind.boot ? undefined : last
  }
}
