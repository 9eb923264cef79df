/** Draws the board of GeoDNS, which follows a DNS record: name servers decide, resolvers cache, users follow, and regions serve. */
import {
  type Board,
  type BoardCell,
  type BoardRow,
  type BoardSpec,
  type BoardTally,
  type BoardText,
  type BoardWatch,
  type Box,
  bold,
  type Colour,
  type ColouredShare,
  droppable,
  type Flow,
  hueOf,
  ifRoom,
  type LiveBoard,
  line,
  longOrShort,
  percentRow,
  plural,
  spacer,
  span,
  termsOf,
  textRow,
} from "#simulator/kit"
import { parametersOf } from "../algorithm/config.ts"
import type { Answer } from "../algorithm/messages.ts"
import { type CachedRecord, ObservedDns, type User } from "./observed.ts"
import { observeSite, type Site } from "./site.ts"

const abbreviated = (region: string): string => region.replace("southeast", "se")
const labelOf = (region: string): BoardText => longOrShort(region, abbreviated(region))

const hueOfRegion = ({ regions }: ObservedDns, region: string): Colour =>
  regions.includes(region) ? hueOf(regions.indexOf(region)) : "bad"

// The boxes of the name servers and their probers

/** "eu-west  2/3 missed": what a name server believes about a region. */
const healthRow = (dns: ObservedDns, nameServer: string, region: string): BoardRow => {
  const left = [span(labelOf(region), hueOfRegion(dns, region))]
  const opinion = dns.opinions.get(nameServer)
  if (opinion === undefined && !dns.cluster.isUp(nameServer)) return { left }
  if (opinion?.down.has(region)) return { left, right: [bold("down", "bad")], isPinned: true }

  const { failures } = dns.site.parameters
  const missed = Math.min(failures, dns.missedProbes(nameServer, region))
  const ratio = `${missed}/${failures}`
  if (missed > 0) return { left, right: [bold(longOrShort(`${ratio} missed`, ratio), "warn")], isPinned: true }
  if (!dns.canDecide(nameServer)) return { left, right: [bold(longOrShort("up? too few probers", "up?"), "warn")] }
  return { left, right: [span("up", "ok")] }
}

const nameServerBox = (dns: ObservedDns, id: string): Box => {
  const list = dns.regions.map((region) => healthRow(dns, id, region))
  return { id, title: longOrShort(id, id.replace("nameserver", "ns")), rows: [{ list, lines: list.length }] }
}

const probersBox = (nodes: readonly string[]): Box => ({
  id: "probers",
  nodes,
  rows: [{ cells: nodes.map((node) => ({ node, glyph: node.slice(-1), colour: "dim" })) }],
})

// The box of a resolver

/** What is left of a record's TTL. */
const recordBar = (dns: ObservedDns, { subnet, region, until }: CachedRecord): ColouredShare => [
  Math.min(1, (until - dns.cluster.now) / dns.site.parameters.ttl),
  dns.isDead(subnet, region) ? "bad" : hueOfRegion(dns, region),
]

/** "8 cached records", or "3 stale, up to 20 s". */
const cacheRow = (dns: ObservedDns, records: readonly CachedRecord[]): BoardRow => {
  const stale = records.filter(({ subnet, region }) => dns.isDead(subnet, region))
  const last = stale.at(-1)
  if (last === undefined)
    return textRow(longOrShort(plural(records.length, "cached record"), `${records.length} cached`), "dim")
  const count = `${stale.length} stale`
  const seconds = Math.ceil((last.until - dns.cluster.now) / 1000)
  return line(bold(longOrShort(`${count}, up to ${seconds} s`, `${count}, ${seconds} s`, count), "bad"))
}

const resolverBox = (dns: ObservedDns, id: string): Box => {
  const records = dns.recordsOf(id)
  const levels = records.map((record) => recordBar(dns, record))
  return { id, rows: [droppable(1, { levels, lines: 2 }), cacheRow(dns, records)] }
}

// The box of a city

const userCell = (dns: ObservedDns, { state, region }: User): BoardCell => {
  if (state === "served") return { glyph: "●", colour: hueOfRegion(dns, region) }
  if (state === "new") return { glyph: "·", colour: "dim" }
  if (state === "waiting") return { glyph: "○", colour: "warn" }
  if (state === "rejected") return { glyph: "!", colour: "warn" }
  return { glyph: "✗", colour: "bad" }
}

/** "8 served by eu-west", or "3 of 8 fail". */
const serviceRow = (dns: ObservedDns, users: readonly User[]): BoardRow => {
  const { served = [], waiting = [], new: unseen = [] } = Object.groupBy(users, ({ state }) => state)
  const failing = users.length - served.length - waiting.length - unseen.length
  if (failing > 0) return line(bold(longOrShort(`${failing} of ${users.length} fail`, `${failing} fail`), "bad"))
  if (waiting.length > 0) return line(bold(`${waiting.length} waiting`, "warn"))

  const count = served.length
  const [region, ...others] = new Set(served.map((user) => user.region))
  if (region === undefined || others.length > 0) return textRow(`${count} served`, "dim")
  const text = longOrShort(`${count} served by ${region}`, `${count} → ${region}`, `${count} → ${abbreviated(region)}`)
  return textRow(text, hueOfRegion(dns, region))
}

const cityBox = (dns: ObservedDns, id: string, users: readonly User[]): Box => {
  const own = users.filter(({ city }) => city === id)
  const cells = own.map((user) => userCell(dns, user))
  return { id, rows: [droppable(1, { cells, isPile: true, lines: 2 }), serviceRow(dns, own)] }
}

// The box of a region

/** "load ■■■ 40 %", or "12 requests/s" if the capacity of a region has no limit. */
const loadRow = (dns: ObservedDns, region: string): BoardRow => {
  const { serviceTime, loadWindow } = dns.site
  const arrivals = dns.arrivalsAt(region)
  if (serviceTime === undefined) {
    const rate = Math.round((1000 * arrivals) / loadWindow)
    return textRow(longOrShort(`${plural(rate, "request")}/s`, `${rate}/s`), "dim")
  }
  const load = dns.cluster.isUp(region) ? (arrivals * serviceTime(dns.regions.indexOf(region))) / loadWindow : 0
  if (load > 1) return percentRow(ifRoom("load "), load, "warn", "warn")
  return percentRow(ifRoom("load "), load, hueOfRegion(dns, region))
}

/** "8 users" */
const usersRow = (region: string, users: readonly User[]): BoardRow => {
  const own = users.filter((user) => user.region === region && user.state !== "new" && user.state !== "offline")
  return textRow(plural(own.length, "user"), own.some(({ state }) => state === "misled") ? "bad" : "dim")
}

const regionBox = (dns: ObservedDns, id: string, users: readonly User[]): Box => ({
  id,
  title: labelOf(id),
  colour: hueOfRegion(dns, id),
  rows: [loadRow(dns, id), droppable(1, usersRow(id, users)), spacer],
})

// The whole board

/** "24 users = 16 served + 8 sent to a dead region" */
const tally = ({ cluster }: ObservedDns, users: readonly User[]): BoardTally => {
  const isAlive = (region: string) => cluster.isUp(region) || cluster.isPaused(region)
  const isUnreachable = users.some(({ state, region }) => state === "misled" && isAlive(region))
  const target = isUnreachable ? "an unreachable region" : "a dead region"
  const states = users.map(({ state }) => state)
  const terms = termsOf(states, {
    served: { label: "served", colour: "ok" },
    new: { label: "new", colour: "dim", isOptional: true },
    waiting: { label: "waiting", colour: "warn", isOptional: true },
    rejected: { label: "rejected", colour: "warn", isOptional: true },
    failed: { label: longOrShort("without a response", "no response"), colour: "bad", isOptional: true },
    offline: { label: "offline", colour: "info", isOptional: true },
    unresolved: { label: longOrShort("without an address", "no address"), colour: "bad", isOptional: true },
    misled: { label: longOrShort(`sent to ${target}`, `to ${target}`, "misled"), colour: "bad" },
  })
  return { of: "users", terms }
}

const draw = (dns: ObservedDns): Board => {
  const { nodes } = dns.cluster
  const users = dns.users()
  return {
    tally: tally(dns, users),
    columns: [
      {
        title: dns.isAnycast ? "1 DNS is not used" : longOrShort("1 Name servers decide", "1 DNS decides"),
        weight: 24,
        boxes: [...nodes("nameserver").map((id) => nameServerBox(dns, id)), probersBox(nodes("prober"))],
      },
      {
        title: dns.isAnycast ? "2 Routers decide" : longOrShort("2 Resolvers cache: TTL left", "2 Cache: TTL left"),
        weight: 25,
        boxes: nodes("resolver").map((id) => resolverBox(dns, id)),
      },
      { title: "3 Users follow", weight: 23, boxes: nodes("users").map((id) => cityBox(dns, id, users)) },
      {
        title: longOrShort("4 Regions serve", "4 Regions"),
        weight: 23,
        boxes: dns.regions.map((id) => regionBox(dns, id, users)),
      },
    ],
  }
}

/** Visits and DNS records are drawn as dots on the wires, in the colour of their region. */
const flowIn =
  (dns: ObservedDns): Flow =>
  (message, _from, to) => {
    if (message._tag === "visit") return { colour: hueOfRegion(dns, to) }
    const { region, ttl } = message as Partial<Answer>
    if (ttl === undefined) return undefined
    return { colour: region ? hueOfRegion(dns, region) : "warn" }
  }

export const dnsBoard = (watch: BoardWatch, site: Site): LiveBoard => {
  const dns = new ObservedDns(watch, site)
  return { crossing: Math.max(250, site.loadWindow / 4), flow: flowIn(dns), draw: () => draw(dns) }
}

export const board: BoardSpec = (watch) => {
  const parameters = parametersOf(watch.parameters)
  // Without users, a run is about documents or orders, which the default board shows.
  return parameters.users === 0 ? undefined : dnsBoard(watch, observeSite(watch, parameters))
}
