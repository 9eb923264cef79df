/** Finds the calls of an input that come too early: they reach a plain Node program before it listens. */
import { type Entry, Kind } from "#simulator/kernel"
import type { Datagram } from "#simulator/kit"
import type { Input } from "../input/input.ts"
import type { Run } from "../run.ts"
import type { Scenario } from "../scenario/scenario.ts"
import { firstCallOf, readyAt, trial } from "./readiness.ts"

const meetsClosedPort = ({ world }: Run, { kind, node, value }: Entry): boolean => {
  if (kind === Kind.send) return value === "connection refused"
  const isDatagram = kind === Kind.deliver && (value as Datagram | null)?._tag === "~datagram"
  return isDatagram && world.nodes[node]?.incarnation?.tcp?.isListening() !== true
}

/** When a call first meets a closed port, itself or through other programs, in microseconds. The attempts of a program's own start do not count. */
const firstRefusal = (run: Run): number | undefined => {
  const causedByCalls = new Set<number>()
  let refusedAt: number | undefined
  run.breakpoint = (entry) => {
    if (entry.kind !== Kind.call && !causedByCalls.has(entry.cause)) return false
    causedByCalls.add(entry.index)
    if (meetsClosedPort(run, entry)) refusedAt ??= entry.at
    return refusedAt !== undefined
  }
  run.advance(run.input.calmAt)
  return refusedAt
}

/**
 * How much too early the calls of an input come, in microseconds. It is 0 unless one of them reaches a program that does not listen yet.
 * A program that listens before it is ready is responsible for its responses. Call it only where `run` may be called.
 */
export const earlinessOf = (scenario: Scenario, input: Input): number => {
  if (!scenario.system.needsPromises || input.operations.length === 0) return 0
  // A fault may close a port too, and that is the point of the input.
  const refusedAt = trial(scenario, { ...input, faults: [] }, firstRefusal, (_, watched) => watched)
  if (refusedAt === undefined) return 0
  const ready = readyAt(scenario, input)
  return refusedAt < ready ? ready - firstCallOf(input) : 0
}
