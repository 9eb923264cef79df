/**
 * Rounds, after Twins (Bano et al., 2021) and ByzzFuzz (Winter et al., 2023). In each round, a minority is unavailable. A round
 * ends at a rare event or a response to a client, and the node at which that happened usually is the next to be unavailable.
 * Clients call at each change, while the nodes still disagree about what has happened.
 *
 * Some runs test *crash consistency* instead (Pillai et al., 2014). A round then ends when a node crashes in the middle of an update: between
 * two files, or right after a message. Its source would restore what it has lost, so the source is the next to be unavailable.
 */

import { type Entry, hashPair, hashText, Kind, type Prng, uniformBelow } from "#simulator/kernel"
import type { Operation, Run } from "#simulator/run"
import type { Fault } from "#simulator/world"
import { callSchedulerOf } from "./call-scheduler.ts"
import { canRestart, participantsOf, restartOf } from "./correlated.ts"
import { eventClassifier, rarityOf } from "./event-triggers.ts"
import { heal, type RunningStrategy } from "./running-strategy.ts"

/** The share of the event types that can end a round. */
const endingShare = 0.4
/** In 1 of this many runs, nodes crash in the middle of an update. */
const midUpdatePeriod = 4
/** The other updates of two files complete, so that the cluster makes progress. */
const secondFileChance = 0.5

/** Watches for the points in the middle of an update, and for the *source* of each server: the server whose message it has received last. */
const crashPoints = (run: Run, prng: Prng) => {
  const sendsPerType = prng.pick([0, 0.5, 2])
  const sources = new Map<number, string>()
  /** For each server, the type of its last write, which names the file, and the time of its last sync. */
  const [lastWrites, syncTimes] = [new Map<number, string>(), new Map<number, number>()]
  return {
    sourceOf: (id: string) => sources.get(run.nodeInfos.findIndex((each) => each.id === id)),
    see: ({ kind, node, peer }: Entry) => {
      const sender = run.nodeInfos[peer]
      if (kind === Kind.deliver && sender?.client === false && peer !== node) sources.set(node, sender.id)
    },
    /** The probability of a crash at the event number `count` of its type. */
    chanceAt: ({ kind, node, at }: Entry, type: string, count: number): number => {
      if (kind === Kind.send) return rarityOf(run, count, sendsPerType) / 4
      if (kind === Kind.sync) syncTimes.set(node, at)
      if (kind !== Kind.write) return 0
      const beginsSecondFile = syncTimes.get(node) === at && lastWrites.get(node) !== type
      lastWrites.set(node, type)
      return beginsSecondFile ? secondFileChance : 0
    },
  }
}

/** Whether the events of a type can end a round, and how many have occurred. */
interface Rule {
  readonly ends: boolean
  count: number
}

export const rounds = (run: Run, prng: Prng, calls: readonly Operation[]): RunningStrategy => {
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
  const midUpdate =
    uniformBelow(hashPair(run.input.seed, hashText("mid-update")), midUpdatePeriod) === 0
      ? crashPoints(run, prng)
      : undefined

  const rules = new Map<string, Rule>()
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

  const endsRound = (entry: Entry, node: string, type: string, { ends, count }: Rule): boolean => {
    // The absent node's futile attempts do not end a round, so the majority has time to make progress.
    const isPresent = node !== round.absent
    // In the first round no node has fallen behind yet, so any peer would repair a crash.
    if (midUpdate) return isPresent && round.absent !== "" && prng.chance(midUpdate.chanceAt(entry, type, count))
    const age = entry.at - round.from
    const isResponse = entry.kind === Kind.send && run.nodeInfos[entry.peer]?.client === true
    const isRare = ends && isPresent && age > calmAt / 40 && prng.chance((eventsPerType / 4) * rarityOf(run, count, 4))
    return (isResponse && age > calmAt / 12 && prng.chance(responseChance)) || isRare
  }

  return {
    wakesAt: () => Math.min(round.until, caller.wakesAt()),
    isTrigger: (entry) => {
      hasReturned ||= entry.kind === Kind.return
      midUpdate?.see(entry)
      const type = typeOf(entry)
      const node = run.nodeInfos[entry.node]
      if (type === undefined || node?.client !== false) return hasReturned
      const rule = rules.get(type) ?? { ends: prng.chance(endingShare), count: 0 }
      rules.set(type, rule)
      rule.count++
      if (endsRound(entry, node.id, type, rule)) pivot ??= node.id
      return hasReturned || pivot !== undefined
    },
    nextFaults: (id) => {
      const present = nodes.filter((each) => each !== round.absent || nodes.length === 1)
      const target = pivot ?? (run.now >= round.until ? prng.pick(present) : undefined)
      if (hasReturned || target !== undefined || run.now >= caller.wakesAt())
        caller.start(allCall && target !== undefined)
      const isMidUpdate = midUpdate !== undefined && pivot !== undefined
      pivot = undefined
      hasReturned = false
      if (target === undefined) return []
      // The previous outage ends 1 microsecond from now, so the next one does not overlap it.
      heal(run, round.id)
      const at = run.now + 2
      const source = isMidUpdate ? midUpdate.sourceOf(target) : undefined
      const absent = source ?? (prng.chance(followChance) ? target : prng.pick(present))
      round = { id, absent, from: at, until: at + prng.logUniform(longest / 3, longest) }
      if (isMidUpdate)
        return [
          { id: `${id}r`, kind: "bounce", target, at },
          { id, ...outageOf(absent), at },
        ]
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
