/** The game's text for each remedy and symptom. All numbers come from the simulated day. */
import { type Cause, type DayTold, machinesOf, type Place, type SitePlan } from "#systems"
import { grouped } from "../panels/format.ts"
import type { Remedy } from "./remedies.ts"

/** The results of a day, with the site's configuration. */
export interface Told extends DayTold {
  readonly plan: SitePlan
}

export const percent = (share: number): string => `${Math.round(share * 100)} %`

/** The utilization of a component in the day's worst hour. */
const busy = ({ hours, worst }: Told, place: Place): string => percent(hours[worst.hour]?.busy[place] ?? 0)

/** The number of connections that each database would need in the day's worst hour. */
const connectionsOf = ({ day, plan, worst }: Told): string =>
  grouped(plan.connectionsOf(plan.serversAt(day, worst.hour)))
const machines = ({ day, plan }: Told) => machinesOf(plan, day)

interface RemedyWords {
  readonly key: string
  readonly name: string
  readonly is: string
  /** The growth stage to which article 000 assigns this remedy. */
  readonly stage: string
  /** Describes the remedy's measured effect. */
  readonly did: (told: Told) => string
}

/** The keys `e`, `f` and `h` are skipped because they have other meanings. */
export const remedyWords: Readonly<Record<Remedy, RemedyWords>> = {
  index: {
    key: "a",
    name: "an index",
    is: "avoids a full table scan",
    stage: "A",
    did: ({ search }) => `A search takes ${search.toFixed(1)} ms now.`,
  },
  cores: {
    key: "b",
    name: "a larger machine",
    is: "has twice as many cores",
    stage: "A",
    did: ({ plan }) => `Each machine has ${plan.cores} cores now.`,
  },
  servers: {
    key: "c",
    name: "more servers",
    is: "autoscale with the load",
    stage: "B",
    did: (told) => `Up to ${grouped(machines(told).servers)} servers share the work now.`,
  },
  rolling: {
    key: "d",
    name: "rolling restarts",
    is: "restart one server at a time",
    stage: "B",
    did: (told) =>
      machines(told).servers === 1
        ? "A rolling restart needs more than one server."
        : "Servers now restart one at a time.",
  },
  cdn: {
    key: "g",
    name: "a CDN",
    is: "caches images in 4 cities",
    stage: "–",
    did: ({ nearby }) => `${percent(nearby)} of the images now come from a nearby edge.`,
  },
  queue: {
    key: "i",
    name: "a queue",
    is: "runs slow work in the background",
    stage: "C",
    did: () => "An order no longer waits for its email.",
  },
  cache: {
    key: "j",
    name: "a cache",
    is: "stores each page for 2 hours",
    stage: "E",
    did: ({ cached }) => `${percent(cached)} of the pages were cache hits.`,
  },
  replicas: {
    key: "k",
    name: "read replicas",
    is: "serve reads from 3 copies",
    stage: "B",
    did: () => "Each database now has 3 replicas, which also apply every write.",
  },
  pooler: {
    key: "l",
    name: "a pooler",
    is: "shares database connections",
    stage: "B",
    did: (told) => `The servers share ${connectionsOf(told)} connections now.`,
  },
  shards: {
    key: "m",
    name: "shards",
    is: "split the data over 8 databases",
    stage: "E",
    did: () => "Each shard now holds 1/8 of the data.",
  },
  regions: {
    key: "n",
    name: "a second region",
    is: "duplicates the site far away",
    stage: "F",
    did: () => "The site now runs in two regions.",
  },
}

interface SymptomWords {
  readonly name: string
  /** The component that is saturated or rejects requests. */
  readonly place: Place
  /** Describes the symptom without revealing the remedy. */
  readonly is: (told: Told, before: DayTold | undefined) => string
  /** Explains why the symptom remains after a wrong remedy. */
  readonly still: (told: Told) => string
  readonly hints: readonly [look: string, act: string]
  /** The scenarios that simulate this symptom in detail, best first. */
  readonly scenarios: readonly string[]
}

export const symptomWords: Readonly<Record<Exclude<Cause, "faults">, SymptomWords>> = {
  searches: {
    name: "slow searches",
    place: "database",
    is: ({ page, search }, before) =>
      `A page renders in ${grouped(page)} ms. A search takes ${grouped(search)} ms; yesterday it took ${grouped(before?.search ?? 0)} ms.`,
    still: ({ search }) => `A search still takes ${grouped(search)} ms.`,
    hints: ["The shop has twice as many products as yesterday.", "Find a product without reading all of them."],
    scenarios: ["web/slow-query"],
  },
  pages: {
    name: "CPU overload",
    place: "servers",
    is: ({ plan }) => `All evening, users request more pages than ${plan.cores} cores can render.`,
    still: (told) => `The web servers' CPUs are still at ${busy(told, "servers")}.`,
    hints: ["Which part is saturated, and what else runs there?", "Spread the rendering over more machines."],
    scenarios: ["web/retry-storm"],
  },
  releases: {
    name: "deployment",
    place: "servers",
    is: () => "A release is deployed every day at 15:00. The site is down until it has started.",
    still: (told) => {
      const { servers } = machines(told)
      return servers === 1
        ? "The site is still down while the server restarts."
        : `At 15:00 all ${grouped(servers)} servers still restart together.`
    },
    hints: ["The mark at 15:00 has been there since day 1.", "Keep some servers up during a deployment."],
    scenarios: ["fleet/restart"],
  },
  pictures: {
    name: "bandwidth",
    place: "line",
    is: (told) =>
      `A newsletter with images went out. The servers are at ${busy(told, "servers")}, but the uplink is saturated.`,
    still: (told) => `The uplink is still at ${busy(told, "line")}.`,
    hints: ["All users load the same images from far away.", "Cache the images near the users."],
    scenarios: ["cdn/cold-edge"],
  },
  mails: {
    name: "slow email",
    place: "mail",
    is: () =>
      "At lunchtime each order blocks until the email provider responds, and page requests queue behind the orders.",
    still: (told) => `Orders still wait for the email provider, which is at ${busy(told, "mail")}.`,
    hints: ["Does the customer have to wait for the email?", "Confirm the order first, and send the email later."],
    scenarios: ["queue/uploads"],
  },
  queries: {
    name: "read load",
    place: "database",
    is: (told) =>
      `Each page queries the database. The servers are at ${busy(told, "servers")}, but the database is saturated.`,
    still: (told) => `The database is still at ${busy(told, "database")}.`,
    hints: ["How often does the same query run?", "Store the results, or spread the reads over more databases."],
    scenarios: ["cache/cold-restart", "replication/staleness"],
  },
  connections: {
    name: "connections",
    place: "database",
    is: (told) =>
      `The database reports “Too many connections” at only ${busy(told, "database")} load. Each server holds 10 connections.`,
    still: (told) =>
      `A database still accepts only ${told.plan.maxConnections} connections, not ${connectionsOf(told)}.`,
    hints: ["How many of its 10 connections does a server use at a time?", "Let the servers share connections."],
    scenarios: ["web/too-many-connections"],
  },
  commits: {
    name: "write load",
    place: "disk",
    is: (told) =>
      `At lunchtime each order must be synced to disk. The database is at ${busy(told, "database")}, but its disk is saturated.`,
    still: (told) => `Every disk still writes every order, and is at ${busy(told, "disk")}.`,
    hints: ["A replica repeats every write of the primary.", "Give each disk a different subset of the orders."],
    scenarios: ["ring/join-under-load"],
  },
  power: {
    name: "outage",
    place: "servers",
    is: (told) => `The east region has lost power, and all ${grouped(machines(told).machines)} machines are there.`,
    still: (told) => `All ${grouped(machines(told).machines)} machines are still in the east.`,
    hints: ["More capacity will not help.", "Run the site in another location too."],
    scenarios: ["geodns/region-lost"],
  },
}
