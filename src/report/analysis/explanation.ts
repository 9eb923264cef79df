/**
 * Why an invariant broke, in a few sentences with instants: the steps that its judge names, what the faults did meanwhile, and
 * the turning points on the way. The judge knows the system; everything else here is read off the trace.
 */

import { entryDescriber, isNotable, legible, type RunResult, sayFault } from "#run"
import { type Entry, Kind } from "#sim"
import { FaultAttribution } from "./fault-attribution.ts"
import { type ViolatedInvariant, type CausalPast, proofOf, causalChainOf } from "./happened-before.ts"
import { circled } from "./space-time-diagram.ts"

export interface ExplanationStep {
  /** The entry of the trace. */
  readonly entry: number
  /** Microseconds. */
  readonly at: number
  readonly what: string
}

/** More sentences than this are a tale, not a reason. */
const maxSteps = 8

/** The decisive steps, in the order in which they happened. Of the faults, by id: their numbers, and what they did. */
export const explanationOf = (
  result: RunResult,
  broken: ViolatedInvariant,
  cone: CausalPast,
  numbers: ReadonlyMap<string, number>,
  effects: ReadonlyMap<string, string>,
): readonly ExplanationStep[] => {
  const { trace, world } = result
  const say = entryDescriber(result)
  const strikes = new FaultAttribution(result)
  const { steps = [], entry: last, because } = broken.violation
  const named = new Map(steps.map(({ entry, what }) => [entry, what]))
  const reasons: { readonly reason: ExplanationStep; readonly rank: number }[] = []
  const add = (entry: number, what: string, rank: number) =>
    reasons.push({ reason: { entry, at: trace.entry(entry).at, what }, rank })
  const timed = legible(result.input)
  for (const { entry, what } of steps) add(entry, timed(what), 0)
  const notable = isNotable(result)
  const proof = proofOf(broken)
  const trail = causalChainOf(trace, proof)
  for (let index = 0; index <= last; index++) {
    if (named.has(index) || !(cone.has(index) || trail.has(index))) continue
    const entry = trace.entry(index)
    if (entry.kind === Kind.fault) {
      const fault = strikes.begunBy(entry)
      const number = fault && numbers.get(fault.id)
      if (fault === undefined || number === undefined) continue
      const effect = effects.get(fault.id) || undefined
      add(index, `fault ${circled(number)} (${sayFault(fault)})${effect === undefined ? " begins" : `: ${effect}`}`, 1)
    } else if (entry.kind === Kind.fact && (proof.includes(index) || notable(entry))) {
      const rank = proof.includes(index) ? 1 : trail.has(index) ? 2 : 3
      add(index, `${world.nodes[entry.node]?.id} ${say(entry)}`, rank)
    } else if (steps.length === 0 && proof.includes(index)) {
      const what = say(entry)
      if (!what.endsWith(because)) add(index, `${world.nodes[entry.node]?.id ?? ""} ${what}`.trimStart(), 1)
    }
  }
  // Turning points before anything went wrong are only the way the world began.
  const begins = Math.min(...reasons.filter(({ rank }) => rank < 2).map(({ reason }) => reason.entry))
  return reasons
    .filter(({ rank, reason }) => rank < 2 || reason.entry > begins)
    .sort((a, b) => a.rank - b.rank || b.reason.entry - a.reason.entry)
    .slice(0, maxSteps)
    .map(({ reason }) => reason)
    .sort((a, b) => a.entry - b.entry)
}

/** What each fault did to the past of a violation, in a few words, read off the trace. */

interface Effect {
  readonly dead: Entry[]
  readonly actions: Set<string>
  held: number
  copied: number
}

/** What became of a node or its disk; nothing where that is plain from the fault's name. */
const actionOf = (entry: Entry, who: string, say: (entry: Entry) => string): string | undefined => {
  switch (entry.kind) {
    case Kind.crash:
      return say(entry) === "down" ? undefined : `${who} is ${say(entry)}`
    case Kind.stopped:
    case Kind.pause:
      return `${who} ${say(entry)}`
    case Kind.damage:
      return `${who}'s ${say(entry)}`
    case Kind.refuse:
      return `${who}'s disk rejects writes`
    case Kind.sync:
      return `${who} ${say(entry)}, but it is not`
    default:
      return undefined
  }
}

/** By the fault's id; only its dice know of what is not there. */
export const effectsOf = (result: RunResult, cone: CausalPast, last: number): ReadonlyMap<string, string> => {
  const { trace, world } = result
  const strikes = new FaultAttribution(result)
  const say = entryDescriber(result)
  const id = (node: number) => world.nodes[node]?.id ?? ""
  const effects = new Map<string, Effect>()
  for (let index = 0; index <= last; index++) {
    if (!cone.has(index)) continue
    const entry = trace.entry(index)
    for (const fault of strikes.behind(entry)) {
      const effect = effects.get(fault.id) ?? { dead: [], actions: new Set(), held: 0, copied: 0 }
      effects.set(fault.id, effect)
      if (entry.kind === Kind.drop) effect.dead.push(trace.entry(entry.cause))
      if (entry.kind === Kind.hold) effect.held++
      if (entry.kind === Kind.duplicate) effect.copied++
      const action = actionOf(entry, id(entry.node), say)
      if (action !== undefined) effect.actions.add(action)
    }
  }
  const message = (sent: Entry) => `“${say(sent)}” from ${id(sent.node)} to ${id(sent.peer)}`
  const told = ({ dead, actions, held, copied }: Effect): string => {
    const latest = dead.at(-1)
    return [
      ...actions,
      ...(latest === undefined || dead.length > 1 ? [] : [`${message(latest)} is lost`]),
      ...(latest === undefined || dead.length === 1
        ? []
        : [`${dead.length} messages are lost, the last one ${message(latest)}`]),
      ...(held === 0 ? [] : [held === 1 ? "1 message is stalled" : `${held} messages are stalled`]),
      ...(copied === 0 ? [] : [copied === 1 ? "1 message arrives twice" : `${copied} messages arrive twice`]),
    ].join("; ")
  }
  return new Map([...effects].map(([fault, effect]) => [fault, told(effect)]))
}
