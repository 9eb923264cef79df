/**
 * Rounds, after Twins (Bano et al., 2021) and ByzzFuzz (Winter et al., 2023). In each round, a minority is unavailable. A round
 * ends at a rare event or a response to a client, and the node at which that happened usually is the next to be unavailable.
 * Clients call at each change, while the nodes still disagree about what has happened.
 */

import { Kind, type Prng } from "#simulator/kernel"
import type { Operation, Run } from "#simulator/run"
import type { Fault } from "#simulator/world"
import { canRestart, participantsOf, restartOf } from "./correlated.ts"
import { eventClassifier, rarityOf } from "./event-triggers.ts"
import { heal, type Nemesis } from "./nemesis.ts"
import { callSchedulerOf } from "./nemesis-calls.ts"

/** The share of the event types that can end a round. */
const endingShare = 0.4

export const rounds = (run: Run, prng: Prng, calls: readonly Operation[]): Nemesis => {
  const { calmAt } = run.input
  const { nodes, clients } = participantsOf(run.nodeInfos, run.input)
  const eventsPerType = prng.pick([0.4, 0.4, 1.2])
  const responseChance = prng.pick([0, 0.3, 0.3])
  const longest = calmAt / prng.pick([3, 3, 6])
  const followChance = prng.pick([0.5, 0.9])
  const splitChance = prng.pick([0, 0.5])
  const partialChance = prng.pick([0, 0, 0.5])
  const restartChance = prng.pick([0, 0.5])
  const wipeChance = prng.pick([0, 0.3])
  const stallChance = prng.pick([0, 0, 0.3])
  const allCall = prng.chance(0.5)
  const caller = callSchedulerOf(run, prng, calls, prng.logUniform(calmAt / 200, calmAt / 20))
  const typeOf = eventClassifier(true)

  const rules = new Map<string, { readonly ends: boolean; count: number }>()
  let round = { id: "", absent: "", from: 0, until: prng.logUniform(calmAt / 100, calmAt / 8) }
  /** The node at which the round has ended. */
  let pivot: string | undefined
  let hasReturned = false

  const outageOf = (node: string): Pick<Fault, "kind" | "target"> => {
    const others = nodes.filter((each) => each !== node)
    if (others.length === 0) return { kind: "crash", target: node }
    if (prng.chance(partialChance)) {
      return prng.pick<Pick<Fault, "kind" | "target">>([
        { kind: "partition", target: `${node}|${prng.pick(others)}` },
        { kind: prng.pick(["cut", "clog"]), target: prng.pick([`${node}->*`, `*->${node}`]) },
        { kind: "crash", target: node },
      ])
    }
    // Unless the clients are split too, they reach both sides.
    const split = prng.chance(splitChance) ? clients : []
    const side = [
      node,
      ...others.slice(1).filter(() => nodes.length > 3 && prng.chance(0.3)),
      ...split.filter(() => prng.chance(0.5)),
    ]
    const rest = [...others, ...split].filter((each) => !side.includes(each))
    return { kind: "partition", target: `${side.join("+")}|${rest.join("+")}` }
  }

  return {
    wakesAt: () => Math.min(round.until, caller.wakesAt()),
    isTrigger: (entry) => {
      hasReturned ||= entry.kind === Kind.return
      const type = typeOf(entry)
      const node = run.nodeInfos[entry.node]
      if (type === undefined || node?.client !== false) return hasReturned
      const rule = rules.get(type) ?? { ends: prng.chance(endingShare), count: 0 }
      rules.set(type, rule)
      rule.count++
      const age = entry.at - round.from
      const isResponse = entry.kind === Kind.send && run.nodeInfos[entry.peer]?.client === true
      // The absent node's futile attempts do not end a round, so the majority has time to make progress.
      const canEnd = rule.ends && node.id !== round.absent && age > calmAt / 40
      if (canEnd && prng.chance((eventsPerType / 4) * rarityOf(run, rule.count, 4))) pivot ??= node.id
      if (isResponse && age > calmAt / 12 && prng.chance(responseChance)) pivot ??= node.id
      return hasReturned || pivot !== undefined
    },
    nextFaults: (id) => {
      const present = nodes.filter((each) => each !== round.absent || nodes.length === 1)
      const target = pivot ?? (run.now >= round.until ? prng.pick(present) : undefined)
      if (hasReturned || target !== undefined || run.now >= caller.wakesAt())
        caller.start(allCall && target !== undefined)
      pivot = undefined
      hasReturned = false
      if (target === undefined) return []
      // The previous outage ends 1 microsecond from now, so the next one does not overlap it.
      heal(run, round.id)
      const at = run.now + 2
      const absent = prng.chance(followChance) ? target : prng.pick(present)
      round = { id, absent, from: at, until: at + prng.logUniform(longest / 3, longest) }
      const faults: Fault[] = []
      if (prng.chance(restartChance) && canRestart(run, target))
        faults.push(restartOf({ id: `${id}r`, target, at }, 0, prng))
      else if (prng.chance(wipeChance))
        faults.push(restartOf({ id: `${id}r`, target: prng.pick(present), at }, 1, prng))
      if (prng.chance(stallChance))
        faults.push({
          id: `${id}s`,
          kind: "stall",
          target: prng.pick(nodes),
          at,
          for: prng.logUniform(longest / 8, longest),
        })
      return [...faults, { id, ...outageOf(absent), at }]
    },
  }
}
