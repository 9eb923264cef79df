/**
 * The active network faults, and their effect on each message.
 *
 * Each random draw is keyed by both the message and the fault, so removing a fault does not change the draws of the others.
 */
import {
  type DropReason,
  exponential,
  hashPair,
  hashText,
  pareto,
  RandomStream,
  uniformBetween,
  withProbability,
} from "#simulator/kernel"
import { type Fault, groupsOf, linkEnds, parseMessageTarget, targetsOneMessage } from "../fault-kinds.ts"

/** A node at one end of a link. */
export interface LinkEnd {
  readonly id: string
  readonly region: string
  /** The hash of the id, which keys random draws. */
  readonly name: number
}

/** The combined effect of the active faults on a message. */
export interface DeliveryFaults {
  /** The reason why the message is lost, or `none`. */
  lostTo: DropReason
  /** The fault that holds the message until the fault ends, if any. */
  heldBy: ActiveFault | undefined
  /** The extra latency, in microseconds. */
  delay: number
  /** Whether the message is duplicated. */
  twice: boolean
  /** Whether the message fails its checksum on arrival. */
  corrupt: boolean
}

export interface ActiveFault {
  readonly fault: Fault
  readonly salt: number
  readonly affects: (from: LinkEnd, to: LinkEnd) => boolean
  /** The number of messages that the fault has affected. */
  hits: number
}

/** Formats a message key as in the target of a `drop` fault. */
export const formatMessageKey = (key: number): string => (key >>> 0).toString(16)

const keyOf = ({ target }: Fault): string => parseMessageTarget(target)?.key ?? ""

type Place = Pick<LinkEnd, "id" | "region">

const matches = (pattern: string, end: Place): boolean => pattern === "*" || pattern === end.id

/**
 * A predicate for the links that a network or region fault affects. For a `swizzle` fault, these are the links of the node `clogged`.
 */
export const linksOf = (fault: Fault, clogged: string | undefined): ((from: Place, to: Place) => boolean) => {
  switch (fault.kind) {
    case "partition": {
      const [left, right] = groupsOf(fault.target) ?? [[], []]
      return (from, to) =>
        (left.includes(from.id) && right.includes(to.id)) || (right.includes(from.id) && left.includes(to.id))
    }
    case "isolate":
      // A node's messages to itself do not cross the network.
      return (from, to) => (from.id === fault.target) !== (to.id === fault.target)
    case "swizzle":
      return (from, to) => (from.id === clogged) !== (to.id === clogged)
    case "sever":
    case "degrade":
      return (from, to) => (from.region === fault.target) !== (to.region === fault.target)
    case "drop":
    case "late":
    case "twice": {
      const target = parseMessageTarget(fault.target)
      return (from, to) => target !== undefined && matches(target.from, from) && matches(target.to, to)
    }
    default: {
      const ends = linkEnds(fault.target)
      return (from, to) => ends !== undefined && matches(ends[0], from) && matches(ends[1], to)
    }
  }
}

const severing: Partial<Record<Fault["kind"], DropReason>> = {
  cut: "cut",
  partition: "partitioned",
  isolate: "isolated",
  sever: "region cut",
}

/** The extra delay that a latency fault adds to a message, in microseconds. */
const extraLatency = (fault: Fault, bits: number, pair: number): number => {
  const value = fault.value ?? 0
  switch (fault.mode) {
    case "uniform":
      return uniformBetween(bits, 0, value)
    case "exponential":
      return exponential(bits, value)
    case "tailed":
      return pareto(bits, value)
    case "pair":
      return uniformBetween(pair, 0, value)
    default:
      return value
  }
}

export class NetworkFaults {
  readonly #seed: number
  /** The active faults on links. */
  readonly #active: ActiveFault[] = []
  /** The active faults on single messages, by message key. A run can have hundreds of them. */
  readonly #byMessage = new Map<string, ActiveFault[]>()

  constructor(seed: number) {
    this.#seed = seed
  }

  /** Whether no fault is active, in which case the transport skips `deliveryOf`. */
  get isEmpty(): boolean {
    return this.#active.length === 0 && this.#byMessage.size === 0
  }

  /** Activates a fault. For a `swizzle` fault, `node` is the node whose links are stalled. */
  add(fault: Fault, node?: string): ActiveFault {
    const active: ActiveFault = { fault, salt: hashText(fault.id), affects: linksOf(fault, node), hits: 0 }
    if (targetsOneMessage(fault.kind)) {
      const key = keyOf(fault)
      this.#byMessage.set(key, [...(this.#byMessage.get(key) ?? []), active])
    } else this.#active.push(active)
    return active
  }

  remove(active: ActiveFault): void {
    const index = this.#active.indexOf(active)
    if (index >= 0) this.#active.splice(index, 1)
    else {
      const key = keyOf(active.fault)
      const others = this.#byMessage.get(key)?.filter((each) => each !== active) ?? []
      if (others.length > 0) this.#byMessage.set(key, others)
      else this.#byMessage.delete(key)
    }
  }

  /** Applies the active faults to the message with this key. `normalLatency` is its maximum latency without faults, in microseconds. */
  deliveryOf(from: LinkEnd, to: LinkEnd, key: number, normalLatency: number): DeliveryFaults {
    const delivery: DeliveryFaults = { lostTo: "none", heldBy: undefined, delay: 0, twice: false, corrupt: false }
    for (const active of this.#active) {
      if (!active.affects(from, to)) continue
      const { fault } = active
      const bits = hashPair(key, active.salt)
      const value = fault.value ?? 0
      switch (fault.kind) {
        case "loss":
          if (!withProbability(hashPair(bits, RandomStream.loss), value)) continue
          delivery.lostTo = "lost"
          break
        case "corrupt":
          if (!withProbability(hashPair(bits, RandomStream.corrupt), value)) continue
          delivery.corrupt = true
          break
        case "duplicate":
          if (!withProbability(hashPair(bits, RandomStream.duplicate), value)) continue
          delivery.twice = true
          break
        case "reorder":
          if (!withProbability(hashPair(bits, RandomStream.reorder), value)) continue
          delivery.delay += uniformBetween(hashPair(bits, RandomStream.latency), normalLatency, normalLatency * 10)
          break
        case "latency":
          delivery.delay += extraLatency(fault, hashPair(bits, RandomStream.latency), this.#pair(from, to, active))
          break
        case "degrade":
          delivery.delay += value
          break
        case "clog":
        case "swizzle":
          delivery.heldBy ??= active
          break
        default:
          delivery.lostTo = severing[fault.kind] ?? "none"
      }
      active.hits++
      if (delivery.lostTo !== "none") return delivery
    }
    if (this.#byMessage.size === 0) return delivery
    for (const active of this.#byMessage.get(formatMessageKey(key)) ?? []) {
      if (!active.affects(from, to)) continue
      const { kind, value = 0 } = active.fault
      active.hits++
      // A fault that targets this specific message takes precedence over a fault that stalls its link.
      delivery.heldBy = undefined
      if (kind === "late") delivery.delay += value
      else if (kind === "twice") delivery.twice = true
      else delivery.lostTo = "dropped"
    }
    return delivery
  }

  /** Random bits that are fixed for a fault and a directed pair of nodes. */
  #pair(from: LinkEnd, to: LinkEnd, { salt }: ActiveFault): number {
    return hashPair(hashPair(this.#seed, hashPair(from.name, to.name)), salt)
  }

  /** The reason why a link that is now down drops a message in flight, or `none`. */
  intercepts(from: LinkEnd, to: LinkEnd): DropReason {
    for (const active of this.#active) {
      const reason = severing[active.fault.kind]
      if (reason !== undefined && active.affects(from, to)) {
        active.hits++
        return reason
      }
    }
    return "none"
  }
}
