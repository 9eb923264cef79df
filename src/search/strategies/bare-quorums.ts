/**
 * Bare quorums of forgetful nodes. A quorum protocol is safe because any two quorums share a node that remembers. In a healthy
 * network every node gets every request, so that node never matters.
 *
 * Here, each request that goes to several nodes reaches a random majority one node at a time, and the others much later or never.
 * Nodes restart right after they respond, or while their disk is stalled. Most runs disturb only the work that a client call has
 * caused, so that a restarted node has recovered before the next step.
 */

import { type Entry, Kind, type Prng } from "#simulator/kernel"
import type { Operation, Run } from "#simulator/run"
import { type Fault, MessageKind, type OutgoingMessage } from "#simulator/world"
import { type CallScheduler, callSchedulerOf } from "./call-scheduler.ts"
import { canRestart, restartOf, rolesOf } from "./correlated.ts"
import { eventClassifier, rarityOf } from "./event-triggers.ts"
import type { RunningStrategy } from "./running-strategy.ts"

/** Each run draws its own settings, so that some runs suit each protocol. The order of the fields is the order of the draws. */
const drawSettings = (prng: Prng, calmAt: number) => ({
  /** The time between two deliveries of a request, in microseconds: from about one sync to more than a restart. */
  gap: prng.logUniform(calmAt / 400, calmAt / 25),
  /** The share of the event types whose multicasts are staggered, so that they reach one node at a time. */
  staggerShare: prng.pick([0.5, 1]),
  /** The chance that a message outside the majority is lost. Otherwise it arrives much later. */
  lossChance: prng.pick([0, 0.5, 1]),
  /** Whether a request that is sent again for the same call reaches the nodes in the same order. */
  keepsOrder: prng.chance(2 / 3),
  /** The share of the event types after which a node may restart. */
  restartShare: prng.pick([0.3, 1, 1]),
  /** The chance of a restart after a response of such a type. Other events have a lower one. */
  restartChance: prng.pick([0.1, 0.3, 0.8, 0.8]),
  /** The chance that such a restart wipes the disk. */
  wipeChance: prng.pick([0, 0.2]),
  /** The chance that a disk stalls after a write. */
  stallChance: prng.pick([0, 0.3]),
  /** The chance that a message to a single node is late or lost too. */
  unicastChance: prng.pick([0, 0, 0.2]),
  /** Whether messages that no client call has caused are disturbed too. */
  includesBackground: prng.chance(0.25),
})

/** How a run treats the events of one type, and what it has seen of them. */
interface Rule {
  readonly type: string
  readonly staggers: boolean
  readonly restarts: boolean
  /** Whether a node has sent two such requests at the same time. */
  isMulticast: boolean
  count: number
}

/** A message that has been chosen for a fault. */
interface DisturbedSend {
  readonly type: string
  readonly isStaggered: boolean
  readonly isResponse: boolean
}

const isResponse = ({ kind, detail }: Entry): boolean => kind === Kind.send && detail === MessageKind.answer

/** A restart matters most after a response, because the node may then forget what it has promised. */
const restartWeightOf = (entry: Entry, weight: number): number => {
  if (isResponse(entry)) return weight
  return entry.kind === Kind.send || entry.kind === Kind.sync ? weight / 10 : 0
}

/** The members of `RunningStrategy` are arrow functions, because `runWithStrategy` calls them without their object. */
class BareQuorums implements RunningStrategy {
  readonly #run: Run
  readonly #prng: Prng
  readonly #roles: readonly (readonly string[])[]
  readonly #settings: ReturnType<typeof drawSettings>
  readonly #caller: CallScheduler
  readonly #typeOf = eventClassifier(true)
  readonly #rules = new Map<string, Rule>()
  /** The order in which nodes get a request, by sender, type, and call or time. */
  readonly #orders = new Map<string, readonly string[]>()
  /** When the stall of each disk ends. */
  readonly #stalls = new Map<string, number>()
  /** The message that is being sent, if it gets a fault. */
  #sending: DisturbedSend | undefined
  /** The sender, type and time of the previous message. */
  #lastSend = ""
  #toRestart: string | undefined
  #toStall: string | undefined
  #hasReturned = false
  #injectedAt = 0

  constructor(run: Run, prng: Prng, calls: readonly Operation[]) {
    this.#run = run
    this.#prng = prng
    this.#roles = rolesOf(run.setup.nodes)
    this.#settings = drawSettings(prng, run.input.calmAt)
    this.#caller = callSchedulerOf(run, prng, calls, 2 * this.#settings.gap)
  }

  readonly wakesAt = (): number => Math.min(this.#caller.wakesAt(), ...this.#stalls.values())

  // Step 1: watch the events, and choose the messages and the nodes to disturb.

  readonly isTrigger = (entry: Entry): boolean => {
    this.#hasReturned ||= entry.kind === Kind.return
    const type = this.#typeOf(entry)
    if (type === undefined) return this.#hasReturned
    const rule = this.#ruleOf(type)
    const rarity = rarityOf(this.#run, ++rule.count, 40)
    if (entry.kind === Kind.send) {
      this.#noticeMulticast(entry, rule)
      this.#sending = this.#chooseSend(entry, rule, rarity)
    }
    this.#chooseNodeFaults(entry, rule, rarity)
    return this.#hasReturned || this.#toRestart !== undefined || this.#toStall !== undefined
  }

  /** Whether a client call has caused the current event. */
  get #isOfCall(): boolean {
    return this.#run.world.transport.operation !== ""
  }

  #ruleOf(type: string): Rule {
    const rule = this.#rules.get(type) ?? {
      type,
      staggers: this.#prng.chance(this.#settings.staggerShare),
      restarts: this.#prng.chance(this.#settings.restartShare),
      isMulticast: false,
      count: 0,
    }
    this.#rules.set(type, rule)
    return rule
  }

  #noticeMulticast(entry: Entry, rule: Rule): void {
    const send = `${entry.node} ${rule.type} ${entry.at}`
    rule.isMulticast ||= send === this.#lastSend && !isResponse(entry)
    this.#lastSend = send
  }

  #chooseSend(entry: Entry, { type, isMulticast, staggers }: Rule, rarity: number): DisturbedSend | undefined {
    const { includesBackground, unicastChance } = this.#settings
    const isTarget = this.#isOfCall || (includesBackground && this.#prng.chance(rarity))
    if (!isTarget) return undefined
    const isDisturbed = isMulticast ? staggers : this.#prng.chance(unicastChance)
    return isDisturbed ? { type, isStaggered: isMulticast, isResponse: isResponse(entry) } : undefined
  }

  #chooseNodeFaults(entry: Entry, rule: Rule, rarity: number): void {
    const node = this.#run.nodeInfos[entry.node]
    if (node?.client !== false || entry.at <= this.#injectedAt) return
    const { restartChance, stallChance } = this.#settings
    const weight = this.#isOfCall ? 1 : rarity / 4
    if (rule.restarts && this.#prng.chance(restartChance * restartWeightOf(entry, weight))) this.#toRestart ??= node.id
    const mayStall = entry.kind === Kind.write && !this.#stalls.has(node.id)
    if (mayStall && this.#prng.chance(stallChance * weight)) this.#toStall ??= node.id
  }

  // Step 2: start the next call, and restart or stall the chosen nodes.

  readonly nextFaults = (id: string): Fault[] => {
    const { now } = this.#run
    const at = now + 2
    if (this.#hasReturned || now >= this.#caller.wakesAt()) this.#caller.start()
    const faults = [...this.#endStalls(id, at - 1), ...this.#restart(id, at), ...this.#stall(id, at)]
    if (faults.length > 0) this.#injectedAt = at
    this.#toRestart = this.#toStall = undefined
    this.#hasReturned = false
    return faults
  }

  /** Most stalls end in a restart, which loses the writes that were waiting for the disk. */
  #endStalls(id: string, at: number): readonly Fault[] {
    const restarts: Fault[] = []
    for (const [target, until] of this.#stalls) {
      if (until > this.#run.now) continue
      this.#stalls.delete(target)
      if (this.#prng.chance(0.6))
        restarts.push(restartOf({ id: `${id}c${restarts.length}`, target, at }, 0, this.#prng))
    }
    return restarts
  }

  #restart(id: string, at: number): readonly Fault[] {
    const target = this.#toRestart
    if (target === undefined || !canRestart(this.#run, target)) return []
    return [restartOf({ id: `${id}r`, target, at }, this.#settings.wipeChance, this.#prng)]
  }

  #stall(id: string, at: number): readonly Fault[] {
    const target = this.#toStall
    if (target === undefined) return []
    const lasts = this.#gaps(1, 12)
    this.#stalls.set(target, this.#run.now + lasts)
    return [{ id: `${id}s`, kind: "stall", target, at, for: lasts }]
  }

  // Step 3: deliver a chosen request to a majority, one node at a time, and to the others much later or never.

  readonly onSend: NonNullable<RunningStrategy["onSend"]> = (send) => {
    const sending = this.#sending
    if (sending === undefined) return undefined
    const { from, to, key } = send
    const target = `${from}->${to}#${key}`
    const rank = this.#rankInMajority(send, sending)
    if (rank === 0) return undefined
    if (rank !== undefined) return this.#late(target, rank * this.#gaps(0.5, 2))
    if (!this.#prng.chance(this.#settings.lossChance)) return this.#late(target, this.#gaps(2, 20))
    if (!sending.isResponse) return { kind: "drop", target }
    // The responses to the first retries are lost too.
    return { kind: "cut", target: `${from}->${to}`, for: this.#gaps(2, 20) }
  }

  /** The receiver's place among the majority that gets a staggered request, from 0. A sender in that role comes first. */
  #rankInMajority({ from, to }: OutgoingMessage, { type, isStaggered }: DisturbedSend): number | undefined {
    const role = this.#roles.find((each) => each.includes(to))
    if (!isStaggered || role === undefined) return undefined
    const { world, now } = this.#run
    const round = this.#settings.keepsOrder && this.#isOfCall ? world.transport.operation : now
    const group = `${from} ${type} ${role[0]} ${round}`
    const order =
      this.#orders.get(group) ?? this.#prng.shuffle(role).sort((a, b) => Number(b === from) - Number(a === from))
    this.#orders.set(group, order)
    const rank = order.indexOf(to)
    return rank <= role.length / 2 ? rank : undefined
  }

  /** No delay outlasts the fault phase. */
  #late(target: string, delay: number) {
    return { kind: "late", target, value: Math.min(delay, this.#run.input.calmAt - this.#run.now) } as const
  }

  /** A random time between two multiples of the gap, in microseconds. */
  #gaps(min: number, max: number): number {
    return this.#prng.logUniform(this.#settings.gap * min, this.#settings.gap * max)
  }
}

export const bareQuorums = (run: Run, prng: Prng, calls: readonly Operation[]): RunningStrategy =>
  new BareQuorums(run, prng, calls)
