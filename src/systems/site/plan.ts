/** The capacity plan of a design: the number and size of its machines. */
import { busyness, lastDay, rateOf } from "./growth.ts"

type Answer = "yes" | "no"

/** The scaling techniques, and whether each is in use. */
export interface Design {
  readonly index: Answer
  readonly cores: "4" | "8" | "16" | "32"
  readonly servers: Answer
  readonly rolling: Answer
  readonly cdn: Answer
  readonly queue: Answer
  readonly cache: Answer
  readonly replicas: Answer
  readonly pooler: Answer
  readonly shards: Answer
  readonly regions: Answer
}

/** The CPU time to render a page, in milliseconds. */
export const pageTime = 35
/** The target utilization, which determines the number of servers. */
const wanted = 0.6
/** How many connections a database accepts. */
const maxConnections = 500
/** The number of connections that each server opens, and that a pooler opens for all servers together. */
const connectionsOfServer = 10
const pooled = 100

export const regionNames = ["east", "west"] as const

export interface Plan {
  readonly regions: readonly string[]
  /** The number of cores per machine. */
  readonly cores: number
  /** The number of replicas of each shard in a region, and the number of shards. */
  readonly copies: number
  readonly shards: number
  /** Whether databases have machines of their own. */
  readonly isApart: boolean
  /** How many servers a region has in an hour. */
  readonly serversAt: (day: number, hour: number) => number
  /** The database's connection limit, and the number of connections that `servers` servers need. */
  readonly maxConnections: number
  readonly connectionsOf: (servers: number) => number
}

export const planOf = (design: Design): Plan => {
  const cores = Number(design.cores)
  const has = (remedy: Exclude<keyof Design, "cores">) => design[remedy] === "yes"
  return {
    regions: has("regions") ? regionNames : regionNames.slice(0, 1),
    cores,
    copies: has("replicas") ? 4 : 1,
    shards: has("shards") ? 8 : 1,
    isApart: has("servers") || has("replicas") || has("shards"),
    serversAt: (day, hour) => {
      if (!has("servers")) return 1
      // Each region is sized for the whole load.
      const making = rateOf(Math.min(day, lastDay)) * (busyness[hour] as number) * 0.4 * pageTime
      return Math.max(2, Math.ceil(making / (1000 * cores * wanted)))
    },
    maxConnections,
    connectionsOf: (servers) =>
      has("pooler") ? Math.min(pooled, connectionsOfServer * servers) : connectionsOfServer * servers,
  }
}

/** The number of servers, databases and machines at the peak of a day. */
export const machinesOf = (plan: Plan, day: number) => {
  const { copies, isApart, regions, serversAt, shards } = plan
  const servers = regions.length * Math.max(...busyness.map((_, hour) => serversAt(day, hour)))
  const databases = regions.length * copies * shards
  return { servers, databases, machines: isApart ? servers + databases : databases }
}
