/** Observes the trace for the board: what name servers believe, what resolvers cache, and where users go. It also writes the captions. */
import { BoardObserver, type BoardWatch, entryOf, exits, facts, observeRecent, requests } from "#simulator/kit"
import { StatusChanged } from "../algorithm/facts.ts"
import { cityOf } from "../algorithm/geography.ts"
import { NameServerRpcs, timedOut } from "../algorithm/messages.ts"
import type { Site, Visit } from "./site.ts"

/** What a name server knows. */
interface Opinion {
  /** The regions that it has marked as down. */
  readonly down: Set<string>
  /** By region and prober: the failed probes in a row. */
  readonly misses: Record<string, Record<string, number>>
  /** By prober: its latest report. */
  readonly reports: Record<string, readonly [generation: number, round: number]>
}

export interface CachedRecord {
  readonly subnet: string
  readonly region: string
  readonly until: number
}

/** An `unresolved` user has no address, and a `misled` one has that of a dead region. */
type UserState = "new" | "offline" | "unresolved" | "misled" | "waiting" | "served" | "rejected" | "failed"

export interface User {
  readonly subnet: string
  readonly city: string
  /** The region of its latest request, or "" if it has no address. */
  readonly region: string
  readonly state: UserState
}

/** By name server: what it has learned since it started. */
const observeOpinions = ({ on, keep, say }: BoardWatch, isAnycast: boolean): ReadonlyMap<string, Opinion> => {
  const opinions = keep(new Map<string, Opinion>())
  const opinionOf = (node: string) => entryOf(opinions, node, { down: new Set<string>(), misses: {}, reports: {} })
  on(exits, (_, { node }) => void opinions.delete(node))
  on(requests(NameServerRpcs, "report"), ({ request: { city, generation, round, roundTrips } }, { node }) => {
    const { misses, reports } = opinionOf(node)
    const [lastGeneration, lastRound] = reports[city] ?? [0, 0]
    const isNewer = generation === lastGeneration ? round > lastRound : generation > lastGeneration
    // A duplicated or overtaken report is not another probe.
    if (!isNewer) return
    reports[city] = [generation, round]
    for (const [region, time] of Object.entries(roundTrips))
      misses[region] = { ...misses[region], [city]: time === timedOut ? (misses[region]?.[city] ?? 0) + 1 : 0 }
  })
  on(facts(StatusChanged), ({ region, status }, { node }) => {
    if (status === "down") {
      opinionOf(node).down.add(region)
      say(`${node} marks ${region} as down.${isAnycast ? "" : " Cached records last for their TTL."}`, "warn")
    } else {
      opinionOf(node).down.delete(region)
      say(`${node} marks ${region} as healthy again.`, "ok")
    }
  })
  return opinions
}

/** Returns a function that gives the unexpired records of a resolver, in the order in which they expire. */
const observeCaches = ({ on, keep, cluster }: BoardWatch, site: Site) => {
  const caches = keep(new Map<string, Map<string, CachedRecord>>())
  on(exits, (_, { node }) => void caches.delete(node))
  on(site.cached, ({ resolver, subnet, region, ttl }, { time }) => {
    if (ttl > 0) entryOf(caches, resolver, new Map()).set(subnet, { subnet, region, until: time + ttl })
  })
  return (resolver: string): readonly CachedRecord[] =>
    [...(caches.get(resolver)?.values() ?? [])]
      .filter(({ until }) => until > cluster.now)
      .sort((a, b) => a.until - b.until)
}

/** By subnet: the region of the user's latest request, and the outcome of the latest one that has ended. */
const observeVisits = ({ on, keep }: BoardWatch, { subnets = [], visits }: Site): ReadonlyMap<string, Visit> => {
  const latest = keep(new Map<string, Visit>(subnets.map((subnet) => [subnet, { subnet }])))
  on(visits, (visit) => void latest.set(visit.subnet, { ...latest.get(visit.subnet), ...visit }))
  return latest
}

/** Rejections get a caption only after this many milliseconds without one. */
const captionInterval = 20_000

/** Returns a function that counts the requests which have reached a region within the site's `loadWindow`. */
const observeArrivals = (watch: BoardWatch, { arrivals, loadWindow }: Site) => {
  /** By region: when it last rejected a request. */
  const rejections = watch.keep(new Map<string, number>())
  watch.on(arrivals, ({ region, isRejected }, { time }) => {
    if (!isRejected) return
    if (time - (rejections.get(region) ?? -Infinity) > captionInterval)
      watch.say(`${region} exceeds its capacity, and starts to reject requests.`, "warn")
    rejections.set(region, time)
  })
  const regions = arrivals.map(({ region }) => region)
  return observeRecent(watch, regions, loadWindow)
}

/** The name servers, resolvers, users and regions at the latest entry of the trace. */
export class ObservedDns extends BoardObserver<Site> {
  readonly site = this.application
  readonly regions = this.cluster.nodes("region")
  readonly isAnycast = this.watch.design.address === "anycast"

  readonly opinions = observeOpinions(this.watch, this.isAnycast)
  readonly recordsOf = observeCaches(this.watch, this.site)
  readonly arrivalsAt = observeArrivals(this.watch, this.site)
  readonly #visits = observeVisits(this.watch, this.site)

  /** A name server marks a region as down only if a majority of the probers report that. */
  canDecide(nameServer: string): boolean {
    const probers = this.cluster.nodes("prober")
    const reporting = probers.filter((prober) => this.cluster.isUp(prober) && !this.cluster.isCut(prober, nameServer))
    return reporting.length > probers.length / 2
  }

  /** The failed probes of a region in a row, as the prober that completes a majority has reported them. */
  missedProbes(nameServer: string, region: string): number {
    const counts = Object.values(this.opinions.get(nameServer)?.misses[region] ?? {}).sort((a, b) => b - a)
    return counts[Math.floor(this.cluster.nodes("prober").length / 2)] ?? 0
  }

  /** The users that exist from the start, and any other from its first outcome on. */
  users(): readonly User[] {
    return [...this.#visits.values()].flatMap(({ subnet, region = "", outcome }) => {
      const state = this.#stateOf(subnet, region, outcome)
      if (state === "new" && !this.site.subnets?.includes(subnet)) return []
      return { subnet, city: cityOf(subnet), region, state }
    })
  }

  /** Whether a region is dead to a user, who cannot distinguish a crash from a partition. Records and users share this rule. */
  isDead(subnet: string, region: string): boolean {
    if (!this.cluster.isUp(region)) return true
    return !this.areConnected(this.site.hostOf(subnet), region) && !this.#isOffline(subnet)
  }

  /** A user is served only if its latest request has succeeded, and no later one is overdue. */
  #stateOf(subnet: string, region: string, outcome: Visit["outcome"]): UserState {
    const isWaiting = this.cluster.isOverdue(this.site.hostOf(subnet))
    if (outcome === undefined && !isWaiting) return "new"
    if (this.#isOffline(subnet)) return "offline"
    if (region === "") return "unresolved"
    if (this.isDead(subnet, region)) return "misled"
    return outcome === undefined || (isWaiting && outcome === "served") ? "waiting" : outcome
  }

  /** No record can help a user who reaches no region. */
  #isOffline(subnet: string): boolean {
    const host = this.site.hostOf(subnet)
    return !this.cluster.isUp(host) || !this.regions.some((region) => this.areConnected(host, region))
  }
}
