/** Finds the calls of an input that come too early: they reach a plain Node program before it listens. */
import { type Entry, Kind } from "#simulator/kernel"
import type { Datagram } from "#simulator/kit"
import type { Input } from "../input/input.ts"
import type { Run } from "../run.ts"
import type { Scenario } from "../scenario/scenario.ts"
import { firstCallOf, readyAt, trial } from "./readiness.ts"

const isListening = ({ world }: Run, node: number): boolean =>
  world.nodes[node]?.incarnation?.tcp?.isListening() === true

const meetsClosedPort = (run: Run, { kind, node, value }: Entry): boolean => {
  if (kind === Kind.send) return value === "connection refused"
  return kind === Kind.deliver && (value as Datagram | null)?._tag === "~datagram" && !isListening(run, node)
}

/** What the calls of a run have met. Times are in microseconds. */
interface Obstacles {
  /** When a call first met a closed port, itself or through other programs. The attempts of a program's own start do not count. */
  refusedAt?: number
  /** When a call first failed, and the nodes that did not listen then. */
  failure?: { readonly at: number; readonly closed: readonly number[] }
}

/** Runs the calls of an input. */
const obstaclesIn = (run: Run): Obstacles => {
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

/** Whether one of some nodes listens at a time, if there are no calls. */
const listensBy = (scenario: Scenario, input: Input, nodes: readonly number[], at: number): boolean =>
  trial(scenario, { ...input, operations: [], calmAt: at + 1, until: at + 1 }, (run) => {
    run.advance(at)
    return nodes.some((node) => isListening(run, node))
  }) === true

/**
 * How much too early the calls of an input come, in microseconds. It is 0 unless one of them needs a program that does not listen yet.
 * A program that listens before it is ready is responsible for its responses. Call it only where `run` may be called.
 */
export const earlinessOf = (scenario: Scenario, given: Input): number => {
  if (!scenario.system.needsPromises || given.operations.length === 0) return 0
  // A fault may close a port too, and that is the point of the input.
  const input = { ...given, faults: [] }
  const { refusedAt, failure } = trial(scenario, input, obstaclesIn, (_, watched) => watched) ?? {}
  if (refusedAt === undefined && failure === undefined) return 0
  const ready = readyAt(scenario, given)
  const isRefused = refusedAt !== undefined && refusedAt < ready
  // A proxy rejects a call by itself while its backend starts.
  const isRejected = () =>
    failure !== undefined && failure.at < ready && listensBy(scenario, input, failure.closed, ready)
  return isRefused || isRejected() ? ready - firstCallOf(input) : 0
}
