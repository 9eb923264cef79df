/** The board of GeoDNS follows a DNS record: name servers decide, resolvers cache, users follow, and regions serve. */
import {
  type BoardCell,
  type BoardRow,
  type BoardSpec,
  type BoardWatch,
  type Box,
  type ColouredShare,
  type Events,
  entryOf,
  exits,
  facts,
  hueOf,
  type LiveBoard,
  merge,
  plural,
  requests,
  responses,
  sends,
  type TextSpan,
  traceEntries,
} from "#simulator/kit"
import { Kind, MessageKind } from "#simulator/world"
import { type DnsParameters, parametersOf } from "../algorithm/config.ts"
import { Admission, StatusChanged, Visited } from "../algorithm/facts.ts"
import { cityOf } from "../algorithm/geography.ts"
import { type Answer, NameServerRpcs, ResolverRpcs, timedOut } from "../algorithm/messages.ts"
import { serviceTimeOf } from "../extensions/admission-control.ts"

const labelOf = (region: string) => [region, region.replace("southeast", "se")]

/** Rejections get a caption only after this many milliseconds without one. */
const captionInterval = 20_000

/** The cells of the users that are neither served nor failing outright, by state. */
const userCells: Readonly<Record<string, BoardCell>> = {
  new: { glyph: "·", colour: "dim" },
  waiting: { glyph: "○", colour: "warn" },
  rejected: { glyph: "!", colour: "warn" },
}

/** A user has sent a request to a region, or that request has ended. */
type Visit = Pick<Visited, "subnet"> & Partial<Pick<Visited, "region" | "outcome">>

/** What a name server knows. */
interface Opinion {
  /** The regions that it has marked as down. */
  readonly down: Set<string>
  /** By region and prober: the failed probes in a row. */
  readonly misses: Record<string, Record<string, number>>
  /** By prober: its latest report. */
  readonly reports: Record<string, readonly [generation: number, round: number]>
}

/** What the board reads of the site behind the name. Times are in milliseconds. */
interface Site {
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
        if (isUp && !cluster.isCut(city, region) && !cluster.isCut(region, city)) outages.delete(key)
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

export const board: BoardSpec = (watch) => {
  const parameters = parametersOf(watch.parameters)
  // Without users, a run is about documents or orders, which the default board shows.
  if (parameters.users === 0) return undefined
  const { nodes } = watch.cluster
  countVisits(watch)
  reportFailovers(watch)
  // Without the client's subnet, a resolver has one record, which is for its own city.
  const cacheKeyOf = (resolver: string, subnet: string) =>
    watch.design.locate === "resolver" ? (nodes("users")[nodes("resolver").indexOf(resolver)] ?? "") : subnet
  return dnsBoard(watch, {
    hostOf: cityOf,
    parameters,
    cached: responses(ResolverRpcs, "resolve").map((each, { node }) =>
      each.isOk ? { resolver: node, ...each.response, subnet: cacheKeyOf(node, each.request.subnet) } : undefined,
    ),
    visits,
    arrivals: facts(Admission).map(({ decision }, { node }) => ({ region: node, isRejected: decision === "rejected" })),
    loadWindow: 2 * parameters.pace,
    serviceTime: (region) => serviceTimeOf(region, parameters),
  })
}

export const dnsBoard = ({ on, keep, say, cluster, design }: BoardWatch, site: Site): LiveBoard => {
  const isAnycast = design.address === "anycast"
  const { loadWindow, serviceTime, hostOf, subnets = [] } = site
  const { failures, ttl } = site.parameters
  const [regions, resolvers, cities] = [cluster.nodes("region"), cluster.nodes("resolver"), cluster.nodes("users")]
  const [nameServers, probers] = [cluster.nodes("nameserver"), cluster.nodes("prober")]
  const hue = (region: string) => (regions.includes(region) ? hueOf(regions.indexOf(region)) : "bad")
  const opinions = keep(new Map<string, Opinion>())
  const opinionOf = (id: string) => entryOf(opinions, id, { down: new Set<string>(), misses: {}, reports: {} })
  /** By resolver: its cached records, by subnet. */
  const caches = keep(new Map<string, Map<string, { readonly region: string; readonly until: number }>>())
  /** By subnet: the region of the user's latest request, and the outcome of the latest one that has ended. */
  const users = keep(new Map<string, Visit>(subnets.map((subnet) => [subnet, { subnet }])))
  const arrivals = keep(new Map<string, number[]>())
  /** By region: when it last rejected a request. */
  const rejections = keep(new Map<string, number>())

  on(exits, (_, { node }) => {
    for (const memory of [opinions, caches]) memory.delete(node)
  })
  on(requests(NameServerRpcs, "report"), ({ request: { city, generation, round, roundTrips } }, { node }) => {
    const { misses, reports } = opinionOf(node)
    const [lastGeneration, lastRound] = reports[city] ?? [0, 0]
    // A duplicated or overtaken report is not another probe.
    if ((generation - lastGeneration || round - lastRound) <= 0) return
    reports[city] = [generation, round]
    for (const [region, time] of Object.entries(roundTrips))
      misses[region] = { ...misses[region], [city]: time === timedOut ? (misses[region]?.[city] ?? 0) + 1 : 0 }
  })
  on(facts(StatusChanged), ({ region, status }, { node }) => {
    opinionOf(node).down[status === "down" ? "add" : "delete"](region)
    if (status === "down")
      say(`${node} marks ${region} as down.${isAnycast ? "" : " Cached records last for their TTL."}`, "warn")
    else say(`${node} marks ${region} as healthy again.`, "ok")
  })
  on(site.cached, ({ resolver, subnet, region, ttl }, { time }) => {
    if (ttl > 0) entryOf(caches, resolver, new Map()).set(subnet, { region, until: time + ttl })
  })
  on(site.visits, (visit) => void users.set(visit.subnet, { ...users.get(visit.subnet), ...visit }))
  on(site.arrivals, ({ region, isRejected }, { time }) => {
    const times = entryOf(arrivals, region, [])
    times.push(time)
    while ((times[0] ?? time) < time - loadWindow) times.shift()
    if (!isRejected) return
    if (time - (rejections.get(region) ?? -Infinity) > captionInterval)
      say(`${region} exceeds its capacity, and starts to reject requests.`, "warn")
    rejections.set(region, time)
  })

  const isCutOff = (subnet: string, region: string) =>
    cluster.isCut(hostOf(subnet), region) || cluster.isCut(region, hostOf(subnet))
  /** No record can help a user who reaches no region. */
  const isOffline = (subnet: string) => !cluster.isUp(hostOf(subnet)) || regions.every((each) => isCutOff(subnet, each))
  /** Whether a region is dead to a user, who cannot distinguish a crash from a partition. Records and users share this rule. */
  const isDead = (subnet: string, region: string) =>
    !cluster.isUp(region) || (isCutOff(subnet, region) && !isOffline(subnet))

  /** A user is served only if its latest request has succeeded, and no later one is overdue. */
  const stateOf = ({ subnet, region = "", outcome }: Visit) => {
    const isWaiting = cluster.isOverdue(hostOf(subnet))
    if (outcome === undefined && !isWaiting) return "new"
    if (isOffline(subnet)) return "offline"
    if (region === "") return "unresolved"
    if (isDead(subnet, region)) return "misled"
    return outcome === undefined || (isWaiting && outcome === "served") ? "waiting" : outcome
  }

  const nameServerBox = (id: string): Box => {
    // It marks a region as down only if a majority of the probers report that.
    const canDecide =
      probers.filter((each) => cluster.isUp(each) && !cluster.isCut(each, id)).length > probers.length / 2
    const rows = regions.map((region): BoardRow => {
      const { down, misses } = opinions.get(id) ?? {}
      // The prober that completes a majority decides.
      const counts = Object.values(misses?.[region] ?? {}).sort((a, b) => b - a)
      const missed = `${Math.min(failures, counts[Math.floor(probers.length / 2)] ?? 0)}/${failures}`
      const left: BoardRow["left"] = [[labelOf(region), hue(region)]]
      if (!cluster.isUp(id) && down === undefined) return { left }
      if (down?.has(region)) return { left, right: [["down", "bad", "bold"]], isPinned: true }
      if (!missed.startsWith("0"))
        return { left, right: [[[`${missed} missed`, missed], "warn", "bold"]], isPinned: true }
      return { left, right: [canDecide ? ["up", "ok"] : [["up? too few probers", "up?"], "warn", "bold"]] }
    })
    return { id, title: [id, id.replace("nameserver", "ns")], rows: [{ list: rows, lines: rows.length }] }
  }
  const resolverBox = (id: string): Box => {
    const live = Array.from(caches.get(id) ?? [], ([subnet, record]) => ({ subnet, ...record }))
      .filter(({ until }) => until > cluster.now)
      .sort((a, b) => a.until - b.until)
    const isStale = ({ subnet, region }: (typeof live)[number]) => isDead(subnet, region)
    const stale = live.filter(isStale)
    const left = Math.ceil(((stale.at(-1)?.until ?? 0) - cluster.now) / 1000)
    const levels = live.map(
      (each): ColouredShare => [
        Math.min(1, (each.until - cluster.now) / ttl),
        isStale(each) ? "bad" : hue(each.region),
      ],
    )
    const summary: BoardRow["left"] =
      stale.length > 0
        ? [
            [
              [`${stale.length} stale, up to ${left} s`, `${stale.length} stale, ${left} s`, `${stale.length} stale`],
              "bad",
              "bold",
            ],
          ]
        : [[[plural(live.length, "cached record"), `${live.length} cached`], "dim"]]
    return { id, rows: [{ levels, lines: 2, drop: 1 }, { left: summary }] }
  }
  const regionBox = (id: string, nth: number): Box => {
    const recent = arrivals.get(id)?.filter((time) => time > cluster.now - loadWindow).length ?? 0
    const load = cluster.isUp(id) ? (recent * (serviceTime?.(nth) ?? 0)) / loadWindow : 0
    const rate = Math.round((1000 * recent) / loadWindow)
    const own = [...users.values()].filter((user) => user.region === id && !["new", "offline"].includes(stateOf(user)))
    const colour = load > 1 ? "warn" : hue(id)
    const rows: BoardRow[] = [
      serviceTime === undefined
        ? { left: [[[`${plural(rate, "request")}/s`, `${rate}/s`], "dim"]] }
        : {
            left: [[["load ", ""], "dim"]],
            meter: [[Math.min(1, load), colour]],
            right: [[`${Math.round(100 * load)} %`.padStart(6), load > 1 ? "warn" : "dim"]],
          },
      { left: [[plural(own.length, "user"), own.some(({ subnet }) => isDead(subnet, id)) ? "bad" : "dim"]], drop: 1 },
      { drop: 3 },
    ]
    return { id, title: labelOf(id), colour: hue(id), rows }
  }

  const draw = () => {
    const states = [...users].flatMap(([subnet, user]) => {
      const [region, state] = [user.region ?? "", stateOf(user)]
      if (state === "new" && !subnets.includes(subnet)) return []
      const cell: BoardCell =
        state === "served" ? { glyph: "●", colour: hue(region) } : (userCells[state] ?? { glyph: "✗", colour: "bad" })
      return { city: cityOf(subnet), region, state, cell }
    })
    const count = (state: (typeof states)[number]["state"]) => states.filter((user) => user.state === state).length
    const isAlive = (region: string) => cluster.isUp(region) || cluster.isPaused(region)
    const isUnreachable = states.some(({ state, region }) => state === "misled" && isAlive(region))
    const target = isUnreachable ? "an unreachable region" : "a dead region"
    const cityBox = (id: string): Box => {
      const own = states.filter(({ city }) => city === id)
      const { served = [], waiting = [], new: unseen = [] } = Object.groupBy(own, ({ state }) => state)
      const failing = own.length - served.length - waiting.length - unseen.length
      const summary = (): TextSpan => {
        if (failing > 0) return [[`${failing} of ${own.length} fail`, `${failing} fail`], "bad", "bold"]
        if (waiting.length > 0) return [`${waiting.length} waiting`, "warn", "bold"]
        const [region, ...others] = new Set(served.map((user) => user.region))
        const count = `${served.length} served`
        if (region === undefined || others.length > 0) return [count, "dim"]
        const brief = labelOf(region).map((label) => `${served.length} → ${label}`)
        return [[`${count} by ${region}`, ...brief], hue(region)]
      }
      return {
        id,
        rows: [{ cells: own.map(({ cell }) => cell), isPile: true, lines: 2, drop: 1 }, { left: [summary()] }],
      }
    }
    const cells = probers.map((node): BoardCell => ({ node, glyph: node.slice(-1), colour: "dim" }))
    const deciders = [...nameServers.map(nameServerBox), { id: "probers", nodes: probers, rows: [{ cells }] }]
    return {
      tally: {
        of: "users",
        terms: [
          { count: count("served"), label: "served", colour: "ok" },
          { count: count("new"), label: "new", colour: "dim", isOptional: true },
          { count: count("waiting"), label: "waiting", colour: "warn", isOptional: true },
          { count: count("rejected"), label: "rejected", colour: "warn", isOptional: true },
          { count: count("failed"), label: ["without a response", "no response"], colour: "bad", isOptional: true },
          { count: count("offline"), label: "offline", colour: "info", isOptional: true },
          { count: count("unresolved"), label: ["without an address", "no address"], colour: "bad", isOptional: true },
          { count: count("misled"), label: [`sent to ${target}`, `to ${target}`, "misled"], colour: "bad" },
        ],
      },
      columns: [
        {
          title: isAnycast ? "1 DNS is not used" : ["1 Name servers decide", "1 DNS decides"],
          weight: 24,
          boxes: deciders,
        },
        {
          title: isAnycast ? "2 Routers decide" : ["2 Resolvers cache: TTL left", "2 Cache: TTL left"],
          weight: 25,
          boxes: resolvers.map(resolverBox),
        },
        { title: "3 Users follow", weight: 23, boxes: cities.map(cityBox) },
        { title: ["4 Regions serve", "4 Regions"], weight: 23, boxes: regions.map(regionBox) },
      ],
    } as const
  }

  return {
    crossing: Math.max(250, loadWindow / 4),
    flow: (message, _from, to) => {
      const { region = "", ttl: left } = message as Partial<Answer>
      if (message._tag === "visit") return { colour: hue(to) }
      return left === undefined ? undefined : { colour: region === "" ? "warn" : hue(region) }
    },
    draw,
  }
}
