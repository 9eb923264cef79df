/** The fault injector: it applies each fault to nodes, disks, clocks or links at its start time, and undoes it at its end. */
import * as Order from "effect/Order"
import {
  Cause,
  hashPair,
  hashText,
  Kind,
  RandomStream,
  type Simulation,
  uniformBelow,
  uniformBetween,
} from "#simulator/kernel"
import {
  actsOnMessages,
  delaysOneMessage,
  endOf,
  type Fault,
  faultShape,
  isOldDuplicate,
  linksOf,
  plannedLength,
  targetsNode,
  targetsOneMessage,
} from "./fault-kinds.ts"
import { nodesOf } from "./fault-targets.ts"
import type { Transport } from "./network/transport.ts"
import type { Node, NodeDirectory } from "./node/directory.ts"
import type { NodeLifecycle } from "./node/lifecycle.ts"

/** An active fault, with its position in injection order and the function that ends it. */
interface ActiveEntry {
  readonly fault: Fault
  readonly rank: number
  /** When it ends, in microseconds, unless the recovery phase begins first. */
  until: number
  readonly end: () => void
}

/**
 * The order of events at one time: faults begin in injection order, then the recovery phase begins, then faults end. A fault that
 * the user injects interactively is ordered as if it had been in the input from the start.
 */
const recoveryRank = 0x1000_0000
const endRank = recoveryRank + 1

/** What the end of a fault sets in motion: nothing (0), waiting messages or I/O (1), a paused process (2), or a new process (3). */
const stageOf = ({ kind }: Fault): number => {
  const { process, messages } = faultShape(kind)
  if (process !== undefined) return process === "frozen" ? 2 : 3
  return messages === "held" || kind === "stall" ? 1 : 0
}

/**
 * The order of faults that end at one time. No message, I/O or process continues under a fault that is about to end, and the order in
 * which processes continue does not depend on that of the input.
 */
const endOrder = ({ fault: one }: ActiveEntry, { fault: other }: ActiveEntry): number =>
  stageOf(one) - stageOf(other) ||
  (faultShape(one.kind).process === undefined ? 0 : Order.String(one.target, other.target))

const swizzleShare = 0.4
/** How often a rolling restart checks whether a node is back, in microseconds. */
const readinessInterval = 10_000

export class FaultInjector {
  readonly #simulation: Simulation
  readonly #directory: NodeDirectory
  readonly #lifecycle: NodeLifecycle
  readonly #transport: Transport
  readonly #calmAt: number
  /** The faults that have had an effect so far. */
  readonly fired = new Set<Fault>()
  /** When each `late` fault has met its message, by the fault's id, in microseconds. */
  readonly delayedAt = new Map<string, number>()
  /** The active faults, in order of their start. This is not a map, because two faults may share an id and end separately. */
  readonly #active = new Set<ActiveEntry>()
  #injected = 0
  #begun = 0
  #isRecovering = false

  /** `calmAt` is the start of the recovery phase in microseconds. Faults without a duration end then. */
  constructor(
    simulation: Simulation,
    directory: NodeDirectory,
    lifecycle: NodeLifecycle,
    transport: Transport,
    calmAt: number,
  ) {
    this.#simulation = simulation
    this.#directory = directory
    this.#lifecycle = lifecycle
    this.#transport = transport
    this.#calmAt = calmAt
  }

  /** How many faults have begun. */
  get begun(): number {
    return this.#begun
  }

  get hasActive(): boolean {
    return this.#active.size > 0
  }

  /** Schedules a fault at its start time. If that time has passed, the fault starts immediately. */
  inject(fault: Fault): void {
    const rank = this.#injected++
    this.#simulation.ahead(fault.at, rank, () => this.#begin(fault, rank))
  }

  /** Begins a fault in the middle of the current event, so that it affects a message that is being sent. */
  beginNow(fault: Fault): void {
    this.#begin(fault, this.#injected++)
  }

  /** Ends the active faults with this id early, at `at` microseconds. Returns whether there are any. */
  heal(id: string, at: number): boolean {
    const found = [...this.#active].filter((each) => each.fault.id === id)
    for (const active of found) this.#scheduleEnd(active, at)
    return found.length > 0
  }

  #scheduleEnd(active: ActiveEntry, at: number): void {
    active.until = Math.min(active.until, at)
    this.#simulation.ahead(at, endRank + active.rank, () =>
      this.#endTogether([...this.#active].filter(({ until }) => until <= at)),
    )
  }

  #endTogether(ending: readonly ActiveEntry[]): void {
    // A dormant fault does not keep a node down if it ends with the fault that did.
    for (const { fault } of ending) for (const node of this.#nodesOf(fault)) node.dormant.delete(fault)
    for (const { end } of ending.toSorted(endOrder)) end()
  }

  /** The nodes whose process or clock a fault affects from its start. */
  #nodesOf(fault: Fault): readonly Node[] {
    const { process, family, scheduled } = faultShape(fault.kind)
    if (scheduled || (process === undefined && family !== "clock")) return []
    return this.#directory.nodes.filter((node) => targetsNode(fault, node))
  }

  #onEffect(fault: Fault): () => void {
    if (!delaysOneMessage(fault.kind)) return () => this.fired.add(fault)
    return () => {
      this.fired.add(fault)
      this.delayedAt.set(fault.id, this.#simulation.now)
    }
  }

  /** Counts a process or clock fault if its node is running. Otherwise the fault is dormant, and may act later. */
  #countIfRunning(fault: Fault, node: Node): void {
    const { process, instant } = faultShape(fault.kind)
    if (process !== "ended" && (fault.value === 0 || fault.for === 0)) return
    const isFrozenAlready = process === "frozen" && node.pauses > 0
    if (node.up && !isFrozenAlready) this.fired.add(fault)
    // A jump outlasts its instant, and a restart does not.
    else if (!instant || process === undefined) node.dormant.add(fault, this.#onEffect(fault))
  }

  #begin(fault: Fault, rank: number): void {
    if (this.#isRecovering) return
    const shape = faultShape(fault.kind)
    const simulation = this.#simulation
    const target = this.#directory.node(fault.target)
    const number = ++this.#begun
    const recorded = toTraceValue(fault)
    const entry = simulation.trace.append(simulation.now, Kind.fault, 0, target?.index ?? -1, -1, number, -1, recorded)
    for (const node of this.#nodesOf(fault)) this.#countIfRunning(fault, node)
    const recordEnd = () =>
      simulation.trace.append(simulation.now, Kind.heal, 0, target?.index ?? -1, -1, number, entry, recorded)
    // An old duplicate disturbs its receiver long after the injection. Its end shows invariants that moment.
    const undo = isOldDuplicate(fault)
      ? this.#activate(fault, fault.target, recordEnd)
      : this.#apply(fault, target, entry)
    const end = () => {
      if (!this.#active.delete(active)) return
      if (!shape.instant) recordEnd()
      undo()
    }
    const active = { fault, rank, until: Number.POSITIVE_INFINITY, end }
    this.#active.add(active)
    if (targetsOneMessage(fault.kind)) {
      // If the target message is being held, the fault applies now. Otherwise it stays active until the message is sent.
      if (this.#transport.release(fault)) end()
      return
    }
    const until = endOf(fault, this.#calmAt)
    if (shape.instant) end()
    else if (until < this.#calmAt) this.#scheduleEnd(active, until)
  }

  /** Applies a fault, and returns a function that undoes it. */
  #apply(fault: Fault, node: Node | undefined, entry: number): () => void {
    const nothing = () => {}
    const { kind } = fault
    if (actsOnMessages(kind)) return faultShape(kind).scheduled ? this.#swizzle(fault) : this.#activate(fault)
    if (kind === "reset") {
      this.#reset(fault, entry)
      return nothing
    }
    const value = fault.value ?? 0
    const simulation = this.#simulation
    if (kind === "power") {
      const hit = this.#nodesOf(fault)
      for (const each of hit) this.#lifecycle.down(each, fault, entry)
      return () => {
        for (const each of hit) this.#lifecycle.up(each)
      }
    }
    if (kind === "upgrade") return this.#upgrade(fault, entry)
    if (node === undefined) return nothing
    const salt = hashPair(hashPair(simulation.seed, RandomStream.fault), hashText(fault.id))
    switch (kind) {
      case "crash":
        this.#lifecycle.down(node, fault, entry)
        return () => this.#lifecycle.up(node)
      case "bounce":
        if (!node.up) return nothing
        this.#lifecycle.down(node, fault, entry)
        return () => this.#lifecycle.up(node)
      case "wipe":
        this.#lifecycle.down(node, fault, entry)
        if (!node.disk.isEmpty) this.fired.add(fault)
        node.disk.wipe()
        node.replaced = true
        return () => this.#lifecycle.up(node)
      case "kill":
        this.#lifecycle.kill(node, fault, new Cause(salt, entry))
        return () => this.#lifecycle.up(node)
      case "stop":
        this.#lifecycle.stop(node, entry)
        return () => this.#lifecycle.up(node)
      case "pause":
        this.#lifecycle.pause(node, entry)
        return () => this.#lifecycle.resume(node)
      case "evict":
      case "promote":
        if (this.#passToServer(node, fault, new Cause(salt, entry))) this.fired.add(fault)
        return nothing
      case "lie":
        node.disk.lying = true
        return this.#trackOnDisk(node, fault, () => {
          node.disk.lying = false
        })
      case "rot": {
        const spot = node.disk.rot((n) => hashPair(salt, n))
        if (spot === undefined) return nothing
        this.fired.add(fault)
        const damage = { path: spot.path, how: "rot" }
        simulation.trace.append(simulation.now, Kind.damage, 0, node.index, -1, spot.offset, entry, damage)
        return nothing
      }
      case "misdirect":
        node.disk.misdirecting = true
        return this.#trackOnDisk(node, fault, () => {
          node.disk.misdirecting = false
        })
      case "full":
        node.disk.full = true
        return this.#trackOnDisk(node, fault, () => {
          node.disk.full = false
        })
      case "slow":
        return node.disk.slowdown.add(value, this.#onEffect(fault))
      case "slow-cpu":
        return node.slowdown.add(value, this.#onEffect(fault))
      case "stall":
        node.disk.stall()
        return this.#trackOnDisk(node, fault, () => node.disk.unstall())
      case "skew":
        node.clock.offset += value
        return () => {
          node.clock.offset -= value
        }
      case "jump":
        node.clock.offset += value
        return nothing
      case "drift":
        this.#addDrift(node, value)
        return () => this.#addDrift(node, -value)
    }
  }

  #addDrift({ clock, incarnation }: Node, partsPerMillion: number): void {
    clock.setDrift(this.#simulation.now, clock.drift + partsPerMillion)
    incarnation?.process.rescheduleTimers()
  }

  /**
   * Tracks a fault that has switched on a mode of a disk, and returns its end. If several of them overlap, only the last one switches the
   * mode off.
   */
  #trackOnDisk({ disk }: Node, fault: Fault, switchOff: () => void): () => void {
    disk.dormant.add(fault, this.#onEffect(fault))
    const isAlike = ({ fault: other }: ActiveEntry) => other.kind === fault.kind && other.target === fault.target
    return () => {
      if (![...this.#active].some(isAlike)) switchOff()
      disk.dormant.delete(fault)
    }
  }

  /** Lets a real server apply a fault, and returns whether it had an effect. It has none on a process that is down or paused. */
  #passToServer({ incarnation }: Node, fault: Fault, cause: Cause): boolean {
    const simulation = this.#simulation
    const { handleFault, process } = incarnation ?? {}
    if (handleFault === undefined || process === undefined || process.paused) return false
    const shutDown = (id: string) => {
      const other = this.#directory.node(id) as Node
      other.gone = true
      this.#lifecycle.crash(other, "lost", fault, cause.parent)
    }
    const before = simulation.ambientCause
    simulation.ambientCause = cause
    try {
      return simulation.runAs(process, () => handleFault(fault, shutDown))
    } finally {
      simulation.ambientCause = before
    }
  }

  /** Ends the TCP connections of a link `a->b` at `a`, and also at `b` unless the fault is one-sided. */
  #reset(fault: Fault, entry: number): void {
    const simulation = this.#simulation
    const { nodes } = this.#directory
    const covers = linksOf(fault)
    for (const node of nodes) {
      const { tcp, process } = node.incarnation ?? {}
      if (tcp === undefined || process === undefined) continue
      for (const peer of nodes) {
        const isHit = covers(node, peer) || (fault.mode !== "one-sided" && covers(peer, node))
        const count = isHit ? tcp.countTo(peer.id) : 0
        if (count === 0) continue
        this.fired.add(fault)
        const reset = simulation.trace.append(
          simulation.now,
          Kind.reset,
          0,
          node.index,
          peer.index,
          count,
          entry,
          undefined,
        )
        const cause = new Cause(hashPair(hashText(fault.id), hashPair(node.name, peer.name)), reset)
        simulation.runAs(process, () => tcp.reset(peer.id, cause))
      }
    }
  }

  /** Applies a fault to the links of its target, or of a part of its target. */
  #activate(fault: Fault, target = fault.target, onCopyDelivery?: () => void): () => void {
    const active = this.#transport.faults.add({ ...fault, target }, this.#onEffect(fault), onCopyDelivery)
    return () => this.#transport.removeFault(active)
  }

  /**
   * Injects a swizzle fault: stalls the links of a random subset of nodes in a random order, and releases them in another order.
   */
  #swizzle(fault: Fault): () => void {
    const simulation = this.#simulation
    const start = simulation.now
    const length = plannedLength(fault, this.#calmAt)
    const salt = hashPair(hashPair(simulation.seed, RandomStream.fault), hashText(fault.id))
    const servers = this.#directory.nodes.filter((node) => !node.client).map((node) => node.id)
    const releases: (() => void)[] = []
    let over = false
    for (const id of nodesOf(fault.target, servers)) {
      const bits = hashPair(salt, hashText(id))
      if (uniformBelow(bits, 2) === 0) continue
      const share = Math.floor(length * swizzleShare)
      const from = start + uniformBetween(hashPair(bits, 1), 0, share)
      const until = start + length - uniformBetween(hashPair(bits, 2), 0, share)
      let release: (() => void) | undefined
      simulation.at(from, () => {
        if (!over) release = this.#activate(fault, id)
      })
      const unclog = () => {
        release?.()
        release = undefined
      }
      simulation.at(until, unclog)
      releases.push(unclog)
    }
    return () => {
      over = true
      for (const release of releases) release()
    }
  }

  /** A rolling restart: stops and restarts the nodes one at a time. It waits until each is up again, and listens if it did before. */
  #upgrade(fault: Fault, entry: number): () => void {
    const simulation = this.#simulation
    const servers = this.#directory.nodes.filter((node) => !node.client).map((node) => node.id)
    const nodes = nodesOf(fault.target, servers).flatMap((id) => this.#directory.node(id) ?? [])
    const start = simulation.now
    const slice = Math.floor(plannedLength(fault, this.#calmAt) / Math.max(1, nodes.length))
    let over = false
    let stopped: Node | undefined
    const restart = () => {
      if (stopped !== undefined) this.#lifecycle.up(stopped)
      stopped = undefined
    }
    /** The numbers of nodes whose turn has come and that have been stopped, and whether the last of those is back. */
    let [due, done, isBack] = [0, 0, () => true]
    const proceed = (): void => {
      if (done === due) return
      restart()
      if (over) return
      if (isBack()) {
        const node = nodes[done++] as Node
        const { incarnation: old } = node
        const listened = old?.tcp?.isListening()
        isBack = () =>
          old === undefined ||
          (node.up && node.incarnation !== old && (!listened || node.incarnation?.tcp?.isListening() === true))
        if (node.up) this.fired.add(fault)
        stopped = node
        this.#lifecycle.stop(node, entry)
      }
      if (done < due) simulation.at(simulation.now + readinessInterval, proceed)
    }
    for (const nth of nodes.keys()) {
      simulation.at(start + nth * slice, () => {
        due++
        proceed()
      })
    }
    return () => {
      over = true
      restart()
    }
  }

  /**
   * Schedules the recovery phase at `at` microseconds. All faults end, the `core` nodes restart, and the other servers are shut
   * down for good. If it is scheduled twice, only the earlier one takes effect.
   */
  startRecovery(at: number, core: readonly string[], then = () => {}): void {
    this.#simulation.ahead(at, recoveryRank, () => {
      if (this.#isRecovering) return
      then()
      const { trace, now } = this.#simulation
      const healed = core.filter((id) => this.#directory.node(id)?.gone !== true)
      const entry = trace.append(now, Kind.calm, 0, -1, -1, 0, -1, { core: healed })
      const inCore = new Set(core)
      for (const node of this.#directory.nodes) {
        if (!node.client && !inCore.has(node.id)) node.gone = true
      }
      this.#endTogether([...this.#active])
      this.#isRecovering = true
      for (const node of this.#directory.nodes) {
        if (node.gone) this.#lifecycle.crash(node, "lost", undefined, entry)
      }
    })
  }
}

/**
 * A fault as the trace records it. The keys have a fixed order, so the digest does not depend on the fault's source. The duration
 * is omitted, so that ending a fault early does not change earlier entries.
 */
const toTraceValue = ({ id, kind, target, at, value, mode }: Fault): Omit<Fault, "for"> => ({
  id,
  kind,
  target,
  at,
  ...(value !== undefined && { value }),
  ...(mode !== undefined && { mode }),
})
