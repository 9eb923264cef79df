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
import { type Fault, faultShape, linksOf, targetsOneMessage } from "../fault-kinds.ts"
import { type Endpoint, parseMessageTarget } from "../fault-targets.ts"

/** A node at one end of a link. */
export interface LinkEnd extends Endpoint {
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
  readonly shape: ReturnType<typeof faultShape>
  /** The hashes of its id and of its kind, which key its random draws. */
  readonly salt: number
  readonly stream: number
  readonly affects: (from: LinkEnd, to: LinkEnd) => boolean
  /** The number of messages that the fault has affected. */
  hits: number
}

/** Formats a message key as in the target of a `drop` fault. */
export const formatMessageKey = (key: number): string => (key >>> 0).toString(16)

const keyOf = ({ target }: Fault): string => parseMessageTarget(target)?.key ?? ""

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

  add(fault: Fault): ActiveFault {
    const [shape, salt, stream] = [faultShape(fault.kind), hashText(fault.id), hashText(fault.kind)]
    const active: ActiveFault = { fault, shape, salt, stream, affects: linksOf(fault), hits: 0 }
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
      if (active.affects(from, to)) this.#apply(active, delivery, from, to, key, normalLatency)
      if (delivery.lostTo !== "none") return delivery
    }
    if (this.#byMessage.size === 0) return delivery
    for (const active of this.#byMessage.get(formatMessageKey(key)) ?? []) {
      if (!active.affects(from, to)) continue
      // A fault that targets this specific message takes precedence over a fault that stalls its link.
      delivery.heldBy = undefined
      this.#apply(active, delivery, from, to, key, normalLatency)
    }
    return delivery
  }

  #apply(active: ActiveFault, delivery: DeliveryFaults, from: LinkEnd, to: LinkEnd, key: number, normal: number): void {
    const { fault, shape } = active
    const bits = hashPair(key, active.salt)
    if (shape.unit === "permille" && !withProbability(hashPair(bits, active.stream), fault.value ?? 0)) return
    active.hits++
    switch (shape.messages) {
      case "dropped":
        delivery.lostTo = shape.reason ?? "lost"
        return
      case "corrupted":
        delivery.corrupt = true
        return
      case "duplicated":
        delivery.twice = true
        return
      case "reordered":
        delivery.delay += uniformBetween(hashPair(bits, RandomStream.latency), normal, normal * 10)
        return
      case "delayed":
        delivery.delay += extraLatency(fault, hashPair(bits, RandomStream.latency), this.#pair(from, to, active))
        return
      case "held":
        delivery.heldBy ??= active
    }
  }

  /** Random bits that are fixed for a fault and a directed pair of nodes. */
  #pair(from: LinkEnd, to: LinkEnd, { salt }: ActiveFault): number {
    return hashPair(hashPair(this.#seed, hashPair(from.name, to.name)), salt)
  }

  /** The reason why a link that is now down drops a message in flight, or `none`. */
  intercepts(from: LinkEnd, to: LinkEnd): DropReason {
    for (const active of this.#active) {
      const { messages, unit, reason = "lost" } = active.shape
      if (messages === "dropped" && unit !== "permille" && active.affects(from, to)) {
        active.hits++
        return reason
      }
    }
    return "none"
  }
}
