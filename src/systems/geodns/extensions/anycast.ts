/**
 * Anycast (RFC 4786), the alternative to GeoDNS. All regions announce the same address, and the routers of each city forward
 * packets to the nearest region that announces it. Users cache nothing, so a failover does not wait for a TTL.
 */
import * as Effect from "effect/Effect"
import { forever, notify } from "#simulator/kit"
import type { Node, Parameters } from "../algorithm/config.ts"
import { regionsOf } from "../algorithm/geography.ts"
import { probeTimeout } from "../algorithm/health-check.ts"
import { RouterRpcs } from "../algorithm/messages.ts"
import { byDistance } from "../algorithm/name-server.ts"

/** The interval between a region's announcements, in ms. */
const announceInterval = probeTimeout

/** A router withdraws a route after this many intervals without an announcement. */
const missedAnnouncements = 3

/** `address=anycast`: each region announces the shared address to the routers of all cities, for as long as the region is up. */
export const announceForever = ({ id, nodes, parameters }: Node) => {
  const routers = nodes.resolver.map((node) => notify(RouterRpcs, node))
  return forever(function* () {
    for (const { announce } of routers) yield* announce({ region: id })
    yield* Effect.sleep(announceInterval(parameters))
  })
}

/** `address=anycast`: a router replaces each city's resolver. It routes every request to the nearest region with a live route. */
export class Router {
  readonly #nearestFirst: readonly string[]
  /** How long a route lasts after an announcement, in ms. */
  readonly #holdTime: number
  readonly #now: () => number
  readonly #announcedAt = new Map<string, number>()

  constructor(city: string, parameters: Parameters, now: () => number) {
    this.#nearestFirst = byDistance(city, regionsOf(parameters))
    this.#holdTime = missedAnnouncements * announceInterval(parameters)
    this.#now = now
  }

  onAnnounce(region: string): void {
    this.#announcedAt.set(region, this.#now())
  }

  /** Returns the region that receives the next request, or "" if there is no route. */
  route(): string {
    return this.#nearestFirst.find((region) => this.hasRoute(region)) ?? ""
  }

  /** A route expires when its region stops announcing the address. */
  hasRoute(region: string): boolean {
    const announcedAt = this.#announcedAt.get(region)
    return announcedAt !== undefined && this.#now() - announcedAt < this.#holdTime
  }
}
