/** The game's text for each remedy and symptom. All numbers come from the simulated day. */
import { type Cause, type DayStats, machinesOf, type Resource, type SitePlan } from "#systems/site"
import { formatInteger } from "../panels/format.ts"
import type { Remedy } from "./remedies.ts"

/** The results of a day, with the site's configuration. */
export interface DayReport extends DayStats {
  readonly plan: SitePlan
}

export const percent = (share: number): string => `${Math.round(share * 100)} %`

/** The utilization of a component in the day's worst hour. */
const busy = ({ hours, worst }: DayReport, resource: Resource): string =>
  percent(hours[worst.hour]?.utilization[resource] ?? 0)

/** The number of connections that each database would need in the day's worst hour. */
const connectionsOf = ({ day, plan, worst }: DayReport): string =>
  formatInteger(plan.connectionsOf(plan.serversAt(day, worst.hour)))
const machines = ({ day, plan }: DayReport) => machinesOf(plan, day)

interface RemedyText {
  readonly key: string
  readonly name: string
  readonly description: string
  /** The growth stage to which article 000 assigns this remedy. */
  readonly stage: string
  /** Describes the remedy's measured effect. */
  readonly effect: (report: DayReport) => string
}

/** The keys `e`, `f` and `h` are skipped because they have other meanings. */
export const remedyText: Readonly<Record<Remedy, RemedyText>> = {
  index: {
    key: "a",
    name: "an index",
    description: "avoids a full table scan",
    stage: "A",
    effect: ({ searchMillis }) => `A search takes ${searchMillis.toFixed(1)} ms now.`,
  },
  cores: {
    key: "b",
    name: "a larger machine",
    description: "has twice as many cores",
    stage: "A",
    effect: ({ plan }) => `Each machine has ${plan.cores} cores now.`,
  },
  servers: {
    key: "c",
    name: "more servers",
    description: "autoscale with the load",
    stage: "B",
    effect: (report) => `Up to ${formatInteger(machines(report).servers)} servers share the work now.`,
  },
  rolling: {
    key: "d",
    name: "rolling restarts",
    description: "restart one server at a time",
    stage: "B",
    effect: (report) =>
      machines(report).servers === 1
        ? "A rolling restart needs more than one server."
        : "Servers now restart one at a time.",
  },
  cdn: {
    key: "g",
    name: "a CDN",
    description: "caches images in 4 cities",
    stage: "–",
    effect: ({ cdnHitRate }) => `${percent(cdnHitRate)} of the images now come from a nearby edge.`,
  },
  queue: {
    key: "i",
    name: "a queue",
    description: "runs slow work in the background",
    stage: "C",
    effect: () => "An order no longer waits for its email.",
  },
  cache: {
    key: "j",
    name: "a cache",
    description: "stores each page for 2 hours",
    stage: "E",
    effect: ({ cacheHitRate }) => `${percent(cacheHitRate)} of the pages were cache hits.`,
  },
  replicas: {
    key: "k",
    name: "read replicas",
    description: "serve reads from 3 copies",
    stage: "B",
    effect: () => "Each database now has 3 replicas, which also apply every write.",
  },
  pooler: {
    key: "l",
    name: "a pooler",
    description: "shares database connections",
    stage: "B",
    effect: (report) => `The servers share ${connectionsOf(report)} connections now.`,
  },
  shards: {
    key: "m",
    name: "shards",
    description: "split the data over 8 databases",
    stage: "E",
    effect: () => "Each shard now holds 1/8 of the data.",
  },
  regions: {
    key: "n",
    name: "a second region",
    description: "duplicates the site far away",
    stage: "F",
    effect: () => "The site now runs in two regions.",
  },
}

interface SymptomText {
  readonly name: string
  /** The component that is saturated or rejects requests. */
  readonly resource: Resource
  /** Describes the symptom without revealing the remedy. */
  readonly describe: (report: DayReport, before: DayStats | undefined) => string
  /** Explains why the symptom remains after a wrong remedy. */
  readonly describePersisting: (report: DayReport) => string
  readonly hints: readonly [look: string, act: string]
  /** The scenarios that simulate this symptom in detail, best first. */
  readonly scenarios: readonly string[]
}

export const symptomText: Readonly<Record<Exclude<Cause, "faults">, SymptomText>> = {
  searches: {
    name: "slow searches",
    resource: "database",
    describe: ({ pageMillis, searchMillis }, before) =>
      `A page renders in ${formatInteger(pageMillis)} ms. A search takes ${formatInteger(searchMillis)} ms; yesterday it took ${formatInteger(before?.searchMillis ?? 0)} ms.`,
    describePersisting: ({ searchMillis }) => `A search still takes ${formatInteger(searchMillis)} ms.`,
    hints: ["The shop has twice as many products as yesterday.", "Find a product without reading all of them."],
    scenarios: ["web/slow-query"],
  },
  pages: {
    name: "CPU overload",
    resource: "servers",
    describe: ({ plan }) => `All evening, users request more pages than ${plan.cores} cores can render.`,
    describePersisting: (report) => `The web servers' CPUs are still at ${busy(report, "servers")}.`,
    hints: ["Which part is saturated, and what else runs there?", "Spread the rendering over more machines."],
    scenarios: ["web/retry-storm"],
  },
  releases: {
    name: "deployment",
    resource: "servers",
    describe: () => "A release is deployed every day at 15:00. The site is down until the server restarts.",
    describePersisting: (report) => {
      const { servers } = machines(report)
      return servers === 1
        ? "The site is still down while the server restarts."
        : `At 15:00 all ${formatInteger(servers)} servers still restart together.`
    },
    hints: ["The mark at 15:00 has been there since day 1.", "Keep some servers up during a deployment."],
    scenarios: ["fleet/restart"],
  },
  images: {
    name: "bandwidth",
    resource: "link",
    describe: (report) =>
      `A newsletter with images went out. The servers are at ${busy(report, "servers")}, but the uplink is saturated.`,
    describePersisting: (report) => `The uplink is still at ${busy(report, "link")}.`,
    hints: ["All users load the same images from far away.", "Cache the images near the users."],
    scenarios: ["cdn/cold-edge"],
  },
  emails: {
    name: "slow email",
    resource: "mail",
    describe: () =>
      "At lunchtime each order blocks until the email provider responds, and page requests queue behind the orders.",
    describePersisting: (report) => `Orders still wait for the email provider, which is at ${busy(report, "mail")}.`,
    hints: ["Does the customer have to wait for the email?", "Confirm the order first, and send the email later."],
    scenarios: ["queue/uploads"],
  },
  queries: {
    name: "read load",
    resource: "database",
    describe: (report) =>
      `Each page queries the database. The servers are at ${busy(report, "servers")}, but the database is saturated.`,
    describePersisting: (report) => `The database is still at ${busy(report, "database")}.`,
    hints: ["How often does the same query run?", "Store the results, or spread the reads over more databases."],
    scenarios: ["cache/cold-restart", "replication/staleness"],
  },
  connections: {
    name: "connections",
    resource: "database",
    describe: (report) =>
      `The database reports “Too many connections” at only ${busy(report, "database")} load. Each server holds 10 connections.`,
    describePersisting: (report) =>
      `A database still accepts only ${report.plan.maxConnections} connections, not ${connectionsOf(report)}.`,
    hints: ["How many of its 10 connections does a server use at a time?", "Let the servers share connections."],
    scenarios: ["web/too-many-connections"],
  },
  commits: {
    name: "write load",
    resource: "disk",
    describe: (report) =>
      `At lunchtime each order must be synced to disk. The database is at ${busy(report, "database")}, but its disk is saturated.`,
    describePersisting: (report) => `Every disk still writes every order, and is at ${busy(report, "disk")}.`,
    hints: ["A replica repeats every write of the primary.", "Give each disk a different subset of the orders."],
    scenarios: ["ring/join-under-load"],
  },
  power: {
    name: "outage",
    resource: "servers",
    describe: (report) =>
      `The east region has lost power, and all ${formatInteger(machines(report).machines)} machines are there.`,
    describePersisting: (report) => `All ${formatInteger(machines(report).machines)} machines are still in the east.`,
    hints: ["More capacity will not help.", "Run the site in another location too."],
    scenarios: ["geodns/region-lost"],
  },
}
