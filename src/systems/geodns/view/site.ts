/** The site behind the name, as the board reads it. The cluster describes its own site, and this file the one of this system. */
import {
  areConnected,
  type BoardWatch,
  type Events,
  entryOf,
  facts,
  merge,
  responses,
  sends,
  traceEntries,
} from "#simulator/kit"
import { Kind, MessageKind } from "#simulator/world"
import type { DnsParameters, Parameters } from "../algorithm/config.ts"
import { Admission, Visited } from "../algorithm/facts.ts"
import { cityOf } from "../algorithm/geography.ts"
import { type Answer, ResolverRpcs } from "../algorithm/messages.ts"
import { serviceTimeOf } from "../extensions/admission-control.ts"

/** A user has sent a request to a region, or that request has ended. */
export type Visit = Pick<Visited, "subnet"> & Partial<Pick<Visited, "region" | "outcome">>

/** What the board reads of the site behind the name. Times are in milliseconds. */
export interface Site {
  readonly parameters: DnsParameters
  /** The node from which the user of a subnet sends requests. */
  readonly hostOf: (subnet: string) => string
  /** The subnets of the users that exist from the start. Any other user appears with its first outcome. */
  readonly subnets?: readonly string[]
  /** A resolver has returned a record. */
  readonly cached: Events<Answer & { readonly resolver: string; readonly subnet: string }>
  readonly visits: Events<Visit>
  /** A request has reached a region. The load is measured over `loadWindow`. */
  readonly arrivals: Events<{ readonly region: string; readonly isRejected?: boolean }>
  readonly loadWindow: number
  /** How long the region with an index needs for a request, if its capacity is limited. */
  readonly serviceTime?: (region: number) => number
}

const sentVisits = sends.map(({ to, message }): Visit | undefined => {
  const { _tag, payload } = (message ?? {}) as { readonly _tag?: string; readonly payload: { readonly subnet: string } }
  return _tag === "visit" ? { subnet: payload.subnet, region: to } : undefined
})

const visits: Events<Visit> = merge(sentVisits, facts(Visited))

/** A board follows at most this many visits at once. A crashed region never ends its own. */
const maxOpenVisits = 2000

/** Reports the visits of the users to the strip of requests. */
const countVisits = ({ on, keep, countRequest }: BoardWatch): void => {
  /** When each visit was sent, by the latest entry of its round trip. */
  const open = keep(new Map<number, number>())
  const latest = keep({ millis: 0 })
  on(traceEntries(Kind.send, Kind.deliver), ({ kind, index, cause, detail, value }, { time }) => {
    const isSend = kind === Kind.send
    const isResponse = detail === MessageKind.answer
    const isVisit = (value as { readonly _tag?: string } | undefined)?._tag === "visit"
    const visitedAt = isVisit ? time : undefined
    const sentAt = isSend && !isResponse ? visitedAt : open.get(cause)
    if (sentAt === undefined) return
    open.delete(cause)
    // A user records the outcome as soon as the response arrives.
    if (isResponse && !isSend) latest.millis = time - sentAt
    else open.set(index, sentAt)
    if (open.size > maxOpenVisits) open.delete(open.keys().next().value ?? 0)
  })
  on(facts(Visited), ({ region, outcome }) => {
    if (outcome === "served") countRequest(latest.millis)
    else if (outcome === "rejected") countRequest(`rejected by ${region}`)
    else countRequest(region === "" ? "the DNS lookup failed" : `no response from ${region}`)
  })
}

/** Reports how long the failover from a region has taken, whatever the kind of its outage. */
const reportFailovers = ({ on, keep, say, cluster }: BoardWatch): void => {
  /** By subnet: the region of the user's latest request, by which the tally also counts that user. */
  const homes = keep(new Map<string, string>())
  /** By region and city: when and how the present outage began. One outage can turn into another. */
  const outages = keep(new Map<string, { readonly since: number; readonly how: string }>())
  /** By subnet: the dead region that the user is leaving. */
  const departures = keep(new Map<string, string>())
  const { boot, crash, stopped, pause, resume, fault, heal } = Kind
  on(traceEntries(boot, crash, stopped, pause, resume, fault, heal), ({ kind }, { time }) => {
    for (const region of cluster.nodes("region"))
      for (const city of cluster.nodes("users")) {
        const [key, isUp] = [`${region} ${city}`, cluster.isUp(region)]
        const stopped = kind === pause ? "paused" : "went down"
        const how = isUp ? "was cut off" : stopped
        if (isUp && areConnected(cluster, city, region)) outages.delete(key)
        else entryOf(outages, key, { since: time, how })
      }
  })
  on(visits, ({ subnet, region, outcome }, { time }) => {
    // A user whose lookup has failed has not moved.
    if (!region) return
    const home = homes.get(subnet) ?? region
    homes.set(subnet, region)
    const key = `${home} ${cityOf(subnet)}`
    if (home !== region && outages.has(key)) departures.set(subnet, home)
    // The move is complete once another region has responded.
    const left = departures.get(subnet)
    if (left === undefined || outcome === undefined || outcome === "failed") return
    departures.delete(subnet)
    const outage = outages.get(`${left} ${cityOf(subnet)}`)
    if (outage === undefined || [...homes.values(), ...departures.values()].includes(left)) return
    say(`The last user leaves ${left}, ${Math.round((time - outage.since) / 1000)} s after it ${outage.how}.`, "ok")
  })
}

/** Observes the visits of this system's own users, and returns their site. */
export const observeSite = (watch: BoardWatch, parameters: Parameters): Site => {
  const { nodes } = watch.cluster
  countVisits(watch)
  reportFailovers(watch)
  // Without the client's subnet, a resolver has one record, which is for its own city.
  const cacheKeyOf = (resolver: string, subnet: string) =>
    watch.design.locate === "resolver" ? (nodes("users")[nodes("resolver").indexOf(resolver)] ?? "") : subnet
  return {
    hostOf: cityOf,
    parameters,
    cached: responses(ResolverRpcs, "resolve").map((each, { node }) =>
      each.isOk ? { resolver: node, ...each.response, subnet: cacheKeyOf(node, each.request.subnet) } : undefined,
    ),
    visits,
    arrivals: facts(Admission).map(({ decision }, { node }) => ({ region: node, isRejected: decision === "rejected" })),
    loadWindow: 2 * parameters.pace,
    serviceTime: (region) => serviceTimeOf(region, parameters),
  }
}
