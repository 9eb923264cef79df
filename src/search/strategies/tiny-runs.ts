/**
 * Tiny runs. A protocol that decides once has decided before most random faults begin. Here, a few calls compete at the start, and
 * all faults hit the first messages: each broadcast either misses a minority, or is late for everyone. Responses mostly arrive in
 * time, because a protocol that makes no progress violates nothing.
 *
 * A reliable channel loses no message. There, a broadcast misses some receivers only if its sender crashes between two sends.
 */

import { Kind, type Prng } from "#simulator/kernel"
import { type Input, type Run, type Scenario, targetsOf } from "#simulator/run"
import type { Fault } from "#simulator/world"
import { restartOf, rolesOf } from "./correlated.ts"
import { mayInject, type RunningStrategy } from "./running-strategy.ts"
import { typeNameOf } from "./trace-analysis.ts"

/** A few of the calls of `pool`, from different clients at about the same time. The phase with faults is half as long. */
export const tinyWorkload = (scenario: Scenario, pool: Input, prng: Prng): Input => {
  const calmAt = Math.ceil(pool.calmAt / 2)
  const spread = Math.ceil(calmAt / prng.pick([50, 50, 12, 3]))
  const count = prng.pick([3, 3, 6])
  const clients = prng.shuffle(targetsOf(scenario, pool).clients)
  const operations = prng
    .shuffle(pool.operations)
    .slice(0, count)
    .map((operation, nth) => {
      const at = Math.floor(calmAt / 50) + prng.below(spread)
      return { ...operation, client: clients[nth % clients.length] ?? operation.client, at }
    })
  return { ...pool, seed: prng.below(2 ** 32), operations, calmAt, until: pool.until - pool.calmAt + calmAt }
}

/** The share of the broadcasts that are late for everyone, including the sender. */
const lateShare = 1 / 3
/** After this many faults, the protocol is left alone, so that it reaches a decision. */
const maxFaults = 24

/** `broadcasts` collects the types of messages that a node has sent several times in one step. Pass the same set to the next run. */
export const partialBroadcasts = (run: Run, prng: Prng, broadcasts: Set<string>): RunningStrategy => {
  const { calmAt } = run.input
  const roles = rolesOf(run.setup.nodes)
  const longest = calmAt / prng.pick([8, 8, 8, 3])
  const lossChance = prng.pick([0.5, 1])
  const unicastChance = prng.pick([0, 0.4])
  const restartChance = prng.pick([0, 0, 0.15])
  const hasRoom = () => run.input.faults.length < maxFaults

  /** The messages of one type that a node is sending now, and the receivers that do not get them in time. */
  let step = { name: "", missed: [] as readonly string[], isLost: false }
  let toRestart: string[] = []
  let toInterrupt: string | undefined
  // One crash is within the assumptions of any protocol that allows crashes. But it takes sends back, which an invariant may have seen.
  let mayInterrupt = run.scenario.faultLimits?.excluded.includes("drop") === true && !run.checksSends

  /** A crash of a sender that loses its last messages, if the scenario allows one. */
  const interruption = (id: string, target: string): readonly Fault[] => {
    const kinds = prng.shuffle(["bounce", "crash"] as const)
    const crashes = kinds.map((kind): Fault => ({ id: `${id}u`, kind, target, at: run.now + 2, mode: "unsent" }))
    const crash = crashes.find((each) => mayInject(run, each))
    mayInterrupt = crash === undefined
    return crash === undefined ? [] : [crash]
  }

  return {
    isTrigger: ({ kind, node, peer, at, value }) => {
      const [from, to] = [run.nodeInfos[node], run.nodeInfos[peer]]
      if (kind !== Kind.send || from === undefined || to === undefined || !hasRoom()) return false
      const type = typeNameOf(value)
      const name = `${node} ${type} ${at}`
      if (name === step.name) {
        if (type !== "") broadcasts.add(type)
        return false
      }
      const role = roles.find((each) => each.includes(to.id)) ?? []
      const others = role.filter((id) => id !== from.id)
      if (!broadcasts.has(type))
        step = { name, missed: !from.client && prng.chance(unicastChance) ? others : [], isLost: false }
      else if (prng.chance(lateShare)) step = { name, missed: role, isLost: false }
      else step = { name, missed: prng.shuffle(others).slice(0, role.length >> 1), isLost: prng.chance(lossChance) }
      if (!from.client && prng.chance(restartChance)) toRestart = [from.id]
      if (!from.client && mayInterrupt && step.isLost) toInterrupt = from.id
      return toRestart.length > 0 || toInterrupt !== undefined
    },
    nextFaults: (id) => {
      const crashes = toInterrupt === undefined ? [] : interruption(id, toInterrupt)
      toInterrupt = undefined
      const restarts = toRestart
        .splice(0)
        .flatMap((target) => (hasRoom() ? restartOf({ id, target, at: run.now + 2 }, 0, prng) : []))
      return crashes.length > 0 ? crashes : restarts
    },
    onSend: ({ from, to, key }) => {
      if (!step.missed.includes(to) || !hasRoom()) return undefined
      const target = `${from}->${to}#${key}`
      if (step.isLost) return { kind: "drop", target }
      return { kind: "late", target, value: Math.min(prng.logUniform(longest / 4, longest), calmAt - run.now) }
    },
  }
}
