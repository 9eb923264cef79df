/** The numeric parameters of the system, and the configuration that each node receives. */

import * as Record from "effect/Record"
import type { Designs, NodeContext, Parameter } from "#simulator/kit"
import { snapshotParameter } from "#systems/replication"

const day = 86_400_000

export const parameters = {
  clients: { description: "Number of clients whose calls are recorded", min: 1, max: 4, default: 2 },
  regions: { description: "Number of regions, and of cities with users", min: 3, max: 4, default: 4 },
  users: {
    description: "Number of users who request pages, divided among the cities by traffic share",
    min: 0,
    max: 400,
    default: 10,
  },
  pace: { description: "Interval between a user's page requests, in ms", min: 50, max: day, default: 1000 },
  timeout: { description: "Timeout of a user's request, in ms", min: 50, max: 10_000, default: 2000 },
  room: { description: "Capacity of a region, in % of its normal load", min: 100, max: 1000, default: 150 },
  probe: { description: "Interval between a prober's health checks, in ms", min: 50, max: day, default: 10_000 },
  failures: {
    description: "Number of probes in a row that change a prober's view of a region",
    min: 2,
    max: 6,
    default: 3,
  },
  ttl: { description: "TTL of a DNS record, in ms", min: 50, max: day, default: 60_000 },
  overstay: {
    description: "Known margin by which a resolver may exceed the TTL, in ms",
    min: 0,
    max: day,
    default: 0,
  },
  negative: {
    description: "TTL of an NXDOMAIN response (negative caching), in ms",
    min: 50,
    max: day,
    default: 900_000,
  },
  warm: { description: "Warm-up time of a region, in ms", min: 50, max: day, default: 120_000 },
  documents: {
    description: "Number of documents of each kind, which all regions can change",
    min: 1,
    max: 3,
    default: 1,
  },
  orders: { description: "Whether an active region takes orders (0 or 1)", min: 0, max: 1, default: 0 },
  election: {
    description: "Minimum election timeout for the active region, in ms (randomized up to twice this value)",
    min: 250,
    max: 10_000,
    default: 500,
  },
  rpo: {
    description: "Recovery point objective (RPO): the window of orders that a failover may lose, in ms",
    min: 0,
    max: 10_000,
    default: 500,
  },
  snapshot: snapshotParameter,
} as const satisfies { readonly [name: string]: Parameter }

export type Parameters = { readonly [Name in keyof typeof parameters]: number }

/** The parameters of the probers and the name servers. */
export type DnsParameters = Pick<Parameters, "regions" | "probe" | "failures" | "ttl" | "negative" | "warm">

const defaults = Record.map(parameters, ({ default: value }): number => value)

/** Gives a run's parameter values their type, and fills in the defaults. */
export const parametersOf = (given: { readonly [name: string]: number }): Parameters => ({ ...defaults, ...given })

export type Role = "region" | "nameserver" | "resolver" | "prober" | "users"

/** The identity and configuration of a node. It omits the design, so that the algorithm cannot depend on it. */
export type Node = Omit<NodeContext<keyof Parameters, Designs, Role>, "design">

export const policyNames = ["nearest", "latency", "weighted", "in-order"] as const
export type PolicyName = (typeof policyNames)[number]

/** How often a client sends one order at most. */
export const orderAttempts = 5
