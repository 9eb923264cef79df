/** What each fault did to the past of a violation, in a few words, read off the trace. */

import type { RunResult } from "#run"
import { entryDescriber } from "#run"
import { type Entry, Kind } from "#sim"
import { Strikes } from "./fault-attribution.ts"
import type { Cone } from "./happened-before.ts"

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
export const effectsOf = (result: RunResult, cone: Cone, last: number): ReadonlyMap<string, string> => {
  const { trace, world } = result
  const strikes = new Strikes(result)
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
