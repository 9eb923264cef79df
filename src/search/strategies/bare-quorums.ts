/**
 * Bare quorums of forgetful nodes. A quorum protocol is safe because any two quorums share a node that remembers. In a healthy
 * network every node gets every request, so that node never matters.
 *
 * Here, each request that goes to several nodes reaches a random majority one node at a time, and the others much later or never.
 * Nodes restart right after they respond, or while their disk is stalled. Most runs disturb only the work that a client call has
 * caused, so that a restarted node has recovered before the next step.
 */

import { Kind, type Prng } from "#simulator/kernel"
import type { Operation, Run } from "#simulator/run"
import { type Fault, MessageKind } from "#simulator/world"
import { canRestart, restartOf, rolesOf } from "./correlated.ts"
import { eventClassifier, rarityOf } from "./event-triggers.ts"
import type { Nemesis } from "./nemesis.ts"
import { callSchedulerOf } from "./nemesis-calls.ts"

export const bareQuorums = (run: Run, prng: Prng, calls: readonly Operation[]): Nemesis => {
  const { calmAt } = run.input
  const roles = rolesOf(run.setup.nodes)
  /** The time between two deliveries of a request: from about one sync to more than a restart. */
  const gap = prng.logUniform(calmAt / 400, calmAt / 25)
  const staggerShare = prng.pick([0.5, 1])
  const lossChance = prng.pick([0, 0.5, 1])
  const keepsOrder = prng.chance(2 / 3)
  const restartShare = prng.pick([0.3, 1, 1])
  const restartChance = prng.pick([0.1, 0.3, 0.8, 0.8])
  const wipeChance = prng.pick([0, 0.2])
  const stallChance = prng.pick([0, 0.3])
  const unicastChance = prng.pick([0, 0, 0.2])
  const includesBackground = prng.chance(0.25)
  const caller = callSchedulerOf(run, prng, calls, 2 * gap)
  const typeOf = eventClassifier(true)

  const rules = new Map<string, { staggers: boolean; restarts: boolean; isMulticast: boolean; count: number }>()
  /** The order in which nodes get a request, by sender, type, and call or time. */
  const orders = new Map<string, readonly string[]>()
  /** When the stall of each disk ends. */
  const stalls = new Map<string, number>()
  let sending: { readonly type: string; readonly isStaggered: boolean; readonly isResponse: boolean } | undefined
  let lastSend = ""
  let toRestart: string | undefined
  let toStall: string | undefined
  let hasReturned = false
  let injectedAt = 0

  return {
    wakesAt: () => Math.min(caller.wakesAt(), ...stalls.values()),
    isTrigger: (entry) => {
      const { kind, at } = entry
      hasReturned ||= kind === Kind.return
      const type = typeOf(entry)
      if (type === undefined) return hasReturned
      const rule = rules.get(type) ?? {
        staggers: prng.chance(staggerShare),
        restarts: prng.chance(restartShare),
        isMulticast: false,
        count: 0,
      }
      rules.set(type, rule)
      const rarity = rarityOf(run, ++rule.count, 40)
      const isOfCall = run.world.transport.operation !== ""
      const isResponse = kind === Kind.send && entry.detail === MessageKind.answer
      if (kind === Kind.send) {
        const send = `${entry.node} ${type} ${at}`
        rule.isMulticast ||= send === lastSend && !isResponse
        lastSend = send
        const isTarget = isOfCall || (includesBackground && prng.chance(rarity))
        const isDisturbed = isTarget && (rule.isMulticast ? rule.staggers : prng.chance(unicastChance))
        sending = isDisturbed ? { type, isStaggered: rule.isMulticast, isResponse } : undefined
      }
      const node = run.nodeInfos[entry.node]
      if (node?.client === false && at > injectedAt) {
        const weight = isOfCall ? 1 : rarity / 4
        const minorWeight = kind === Kind.send || kind === Kind.sync ? weight / 10 : 0
        const restartWeight = isResponse ? weight : minorWeight
        if (rule.restarts && prng.chance(restartChance * restartWeight)) toRestart ??= node.id
        if (kind === Kind.write && !stalls.has(node.id) && prng.chance(stallChance * weight)) toStall ??= node.id
      }
      return hasReturned || toRestart !== undefined || toStall !== undefined
    },
    nextFaults: (id) => {
      const at = run.now + 2
      const faults: Fault[] = []
      if (hasReturned || run.now >= caller.wakesAt()) caller.start()
      for (const [target, until] of stalls) {
        if (until > run.now) continue
        stalls.delete(target)
        if (prng.chance(0.6)) faults.push(restartOf({ id: `${id}c${faults.length}`, target, at: at - 1 }, 0, prng))
      }
      if (toRestart !== undefined && canRestart(run, toRestart))
        faults.push(restartOf({ id: `${id}r`, target: toRestart, at }, wipeChance, prng))
      if (toStall !== undefined) {
        const lasts = prng.logUniform(gap, gap * 12)
        stalls.set(toStall, run.now + lasts)
        faults.push({ id: `${id}s`, kind: "stall", target: toStall, at, for: lasts })
      }
      if (faults.length > 0) injectedAt = at
      toRestart = toStall = undefined
      hasReturned = false
      return faults
    },
    onSend: ({ from, to, key }) => {
      if (sending === undefined) return undefined
      const target = `${from}->${to}#${key}`
      const late = (delay: number) => ({ kind: "late", target, value: Math.min(delay, calmAt - run.now) }) as const
      const role = roles.find((each) => each.includes(to))
      if (sending.isStaggered && role !== undefined) {
        const group = `${from} ${sending.type} ${role[0]} ${(keepsOrder && run.world.transport.operation) || run.now}`
        const order = orders.get(group) ?? prng.shuffle(role).sort((a, b) => Number(b === from) - Number(a === from))
        orders.set(group, order)
        const rank = order.indexOf(to)
        if (rank === 0) return undefined
        if (rank <= role.length / 2) return late(rank * prng.logUniform(gap / 2, gap * 2))
      }
      if (!prng.chance(lossChance)) return late(prng.logUniform(gap * 2, gap * 20))
      // The responses to the first retries are lost too.
      return sending.isResponse
        ? { kind: "cut", target: `${from}->${to}`, for: prng.logUniform(gap * 2, gap * 20) }
        : { kind: "drop", target }
    },
  }
}
