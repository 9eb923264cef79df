/** The path of each recent request through a grid, as the hops of its messages. */
import type { Leg } from "#simulator/kit"
import { type Hop, progressOf } from "./hops.ts"

/** A message that was sent at the time `at`, in microseconds. */
interface Sent extends Hop {
  readonly at: number
  readonly step: number
  readonly message: number
}

/** The paths of this many requests are kept. */
const maxRequests = 100
/** A message whose link has delivered nothing yet moves as if it took this many microseconds. */
const unknownLatency = 40_000

/**
 * Adds a hop to a path. It replaces the earlier attempt of its step, but a step that fans out keeps its sender's hops to other receivers.
 * If any other step takes a new link, the later steps belong to the old route, and are discarded.
 */
const withHop = (path: readonly Sent[], hop: Sent, fansOut: boolean): readonly Sent[] => {
  const attempts = path.filter(({ step }) => step === hop.step)
  const isRerouted = !fansOut && attempts.length > 0 && !attempts.some((each) => isRepeatedBy(each, hop))
  const stays = ({ step, from, to }: Sent): boolean => {
    if (step < hop.step) return true
    if (step > hop.step) return !isRerouted
    return fansOut && from === hop.from && to !== hop.to
  }
  return Object.freeze([...path.filter(stays), hop])
}

const isRepeatedBy = (one: Sent, other: Sent): boolean =>
  one.step === other.step && one.from === other.from && one.to === other.to

/** The latest path of each recent request. A board copies it, so it has no `#private` fields, and shares its frozen paths. */
export class Trails {
  private readonly paths = new Map<string, readonly Sent[]>()
  /** By the number of a message in flight: the requests whose paths have it. */
  private readonly moving = new Map<number, readonly string[]>()
  /** By link: the latency of its latest message. */
  private readonly latencies = new Map<string, number>()

  /** Adds the message with a number to the paths of the requests that it carries. */
  send(message: number, { from, to, at }: Pick<Sent, "from" | "to" | "at">, { of, step, fansOut = false }: Leg): void {
    const hop: Sent = { from, to, at, step, message, state: "moving" }
    for (const id of of) {
      const path = this.paths.get(id) ?? []
      // Only the first step starts a path, so that the late messages of an old request displace no newer one.
      if (path.length === 0 && step > 0) continue
      if (path.some((each) => each.state === "delivered" && isRepeatedBy(each, hop))) continue
      this.paths.set(id, withHop(path, hop, fansOut))
      this.moving.set(message, of)
    }
    for (const id of this.paths.keys()) {
      if (this.paths.size <= maxRequests) break
      this.paths.delete(id)
    }
  }

  /** Notes that a message was delivered or dropped. */
  end(message: number, at: number, isDelivered: boolean): void {
    for (const id of this.moving.get(message) ?? []) {
      const path = this.paths.get(id)
      const hop = path?.find((each) => each.message === message)
      if (path === undefined || hop === undefined) continue
      if (isDelivered) this.latencies.set(`${hop.from} ${hop.to}`, Math.max(1, at - hop.at))
      const ended = { ...hop, state: isDelivered ? "delivered" : "dropped" } as const
      this.paths.set(id, Object.freeze(path.with(path.indexOf(hop), ended)))
    }
    this.moving.delete(message)
  }

  /**
   * The path of a request at the time `now`. A dot takes at least `travelTime` for its wire, and leaves a node only when the dot of the
   * previous step has reached it. Both are in microseconds.
   */
  of(id: string, now: number, travelTime: number): readonly Hop[] {
    const path = this.paths.get(id) ?? []
    const departureOf = ({ at, step }: Sent): number => {
      const previous = path.find((each) => each.step === step - 1)
      return previous === undefined || travelTime === 0 ? at : Math.max(at, departureOf(previous) + travelTime)
    }
    return path.map((hop) => {
      const elapsed = now - departureOf(hop)
      const isInFlight = hop.state === "moving"
      if (elapsed < 0 || (!isInFlight && elapsed >= travelTime)) return hop
      const latency = isInFlight ? (this.latencies.get(`${hop.from} ${hop.to}`) ?? unknownLatency) : 0
      return { ...hop, dots: [{ id: hop.message, progress: progressOf(elapsed, Math.max(latency, travelTime)) }] }
    })
  }
}
