/** Finds out whether the calls of a run meet a program that does not listen. */
import { type Entry, Kind } from "#simulator/kernel"
import type { Datagram } from "#simulator/kit"
import type { Run } from "../run.ts"

export const isListening = ({ world }: Run, node: number): boolean =>
  world.nodes[node]?.incarnation?.tcp?.isListening() === true

const meetsClosedPort = (run: Run, { kind, node, value }: Entry): boolean => {
  if (kind === Kind.send) return value === "connection refused"
  return kind === Kind.deliver && (value as Datagram | null)?._tag === "~datagram" && !isListening(run, node)
}

/** What the calls of a run have met. Times are in microseconds. */
export interface Obstacles {
  /** When a call first met a closed port, itself or through other programs. The attempts of a program's own start do not count. */
  refusedAt?: number
  /** When a call first failed, and the nodes that did not listen then. */
  failure?: { readonly at: number; readonly closed: readonly number[] }
}

/** Runs the calls of an input. */
export const obstaclesIn = (run: Run): Obstacles => {
  const causedByCalls = new Set<number>()
  const obstacles: Obstacles = {}
  const closedNodes = () => run.nodeInfos.flatMap((_, node) => (isListening(run, node) ? [] : node))
  run.breakpoint = (entry) => {
    if (entry.kind === Kind.return && entry.value.outcome._tag !== "ok")
      obstacles.failure ??= { at: entry.at, closed: closedNodes() }
    if (entry.kind !== Kind.call && !causedByCalls.has(entry.cause)) return false
    causedByCalls.add(entry.index)
    if (meetsClosedPort(run, entry)) obstacles.refusedAt ??= entry.at
    return false
  }
  run.advance(run.input.calmAt)
  return obstacles
}
