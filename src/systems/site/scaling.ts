/**
 * The scaling techniques of the site. The capacity plan gives the number and size of its machines, and the cost model
 * gives the work that each page, search and order causes on them.
 */

import { hashToUnit, type Station } from "#kit"
import { hashPair } from "#world"
import { type Batch, type Cause, causes, type HourEnded, type Lost, type Resource } from "./messages.ts"
import { type Continuation, type HourCounters, ImageRequest, Request, TrackedStation } from "./request.ts"
import { hourlyTraffic, hourMillis, lastDay, productOf, products, rateOf, releaseHour } from "./traffic.ts"

// The capacity plan

type YesNo = "yes" | "no"

/** The scaling techniques, and whether each is in use. */
export interface Design {
  readonly index: YesNo
  readonly cores: "4" | "8" | "16" | "32"
  readonly servers: YesNo
  readonly rolling: YesNo
  readonly cdn: YesNo
  readonly queue: YesNo
  readonly cache: YesNo
  readonly replicas: YesNo
  readonly pooler: YesNo
  readonly shards: YesNo
  readonly regions: YesNo
}

/** The CPU time to render a page, in milliseconds. */
export const pageTime = 35
/** The target utilization, which determines the number of servers. */
const targetUtilization = 0.6
/** How many connections a database accepts. */
const maxConnections = 500
/** The number of connections that each server opens, and that a pooler opens for all servers together. */
const connectionsPerServer = 10
const poolSize = 100

export const regionNames = ["east", "west"] as const

export interface Plan {
  readonly regions: readonly string[]
  /** The number of cores per machine. */
  readonly cores: number
  /** The number of replicas of each shard in a region, including the primary, and the number of shards. */
  readonly replicasPerShard: number
  readonly shards: number
  /** Whether databases have machines of their own. */
  readonly hasDatabaseMachines: boolean
  /** The number of servers in a region on the given day, at the given hour. */
  readonly serversAt: (day: number, hour: number) => number
  /** The database's connection limit, and the number of connections that `servers` servers need. */
  readonly maxConnections: number
  readonly connectionsOf: (servers: number) => number
}

export const planOf = (design: Design): Plan => {
  const cores = Number(design.cores)
  return {
    regions: design.regions === "no" ? regionNames.slice(0, 1) : regionNames,
    cores,
    replicasPerShard: design.replicas === "no" ? 1 : 4,
    shards: design.shards === "no" ? 1 : 8,
    hasDatabaseMachines: design.servers === "yes" || design.replicas === "yes" || design.shards === "yes",
    serversAt: (day, hour) => {
      if (design.servers === "no") return 1
      // Each region is sized for the whole load.
      const cpuMillisPerSecond = rateOf(Math.min(day, lastDay)) * (hourlyTraffic[hour] as number) * 0.4 * pageTime
      return Math.max(2, Math.ceil(cpuMillisPerSecond / (1000 * cores * targetUtilization)))
    },
    maxConnections,
    connectionsOf: (servers) =>
      design.pooler === "no" ? connectionsPerServer * servers : Math.min(poolSize, connectionsPerServer * servers),
  }
}

/** The number of servers, databases and machines at the peak of a day. */
export const machinesOf = (plan: Plan, day: number) => {
  const { replicasPerShard, hasDatabaseMachines, regions, serversAt, shards } = plan
  const servers = regions.length * Math.max(...hourlyTraffic.map((_, hour) => serversAt(day, hour)))
  const databases = regions.length * replicasPerShard * shards
  return { servers, databases, machines: hasDatabaseMachines ? servers + databases : databases }
}

// The cost model

/** The requests of this many milliseconds are batched into one message. */
export const slice = 250
/** The latency above which a request counts as slow, in milliseconds. */
export const slowThreshold = 1000

/** Service times, in milliseconds. */
export const serviceTimes = {
  /** 150 kB on one of 10 links of 100 Mbit/s. */
  image: 12,
  read: 3,
  /** A full scan of the products on day 1. Their number doubles every day too. */
  scan: 100,
  indexed: 0.5,
  update: 0.5,
  commit: 0.7,
  /** One email, or a batch of 100. */
  email: 70,
}
const emailBatchSize = 100
/** How long a server takes to restart, in milliseconds. */
const restartTime = 300
/** The number of groups in a rolling restart. */
const restartGroups = 4
/** How long a page stays in the cache: 2 hours of the model. */
const cacheTtl = 2000

/** The index of each cause. Requests store the index, because there are millions of them. */
const causeIndex = Object.fromEntries(causes.map((cause, nth) => [cause, nth])) as Readonly<Record<Cause, number>>

interface CostModelOptions {
  readonly design: Design
  readonly seed: number
  readonly stations: Readonly<Record<"link" | "processes" | "cores" | "database" | "disk" | "mail", Station>>
  /** Until when a fault has delayed requests. Losses until then are attributed to `faults`. */
  readonly delayedUntil: () => number
}

/** Creates the cost model of one region, which passes each request through the region's queueing stations. */
export const costModel = ({ design, seed, stations, delayedUntil }: CostModelOptions) => {
  const plan = planOf(design)
  const { cores, replicasPerShard, hasDatabaseMachines, shards } = plan
  const link = new TrackedStation(stations.link)
  /** A server process is occupied by one request until it responds. */
  const processes = new TrackedStation(stations.processes)
  const servers = new TrackedStation(stations.cores)
  const database = hasDatabaseMachines ? new TrackedStation(stations.database) : servers
  const disk = new TrackedStation(stations.disk)
  const mail = new TrackedStation(stations.mail)

  /** When each product's cached page expires. */
  const cache = new Float64Array(products)
  /** The hours with losses that are not recorded yet. */
  const unrecorded = new Set<HourCounters>()
  let currentHour: HourCounters = { day: 0, hour: 0, seen: new Set(), lost: [] }
  let [nextServer, queuedEmails, serverCount] = [0, 0, 1]
  /** Each kind of request has its own PRNG stream, so that fewer image requests do not affect the other kinds. */
  const draws = [0, 0, 0, 0, 0]
  const nextRandom = (stream: number) => {
    const nth = draws[stream] as number
    draws[stream] = nth + 1
    return hashPair(hashPair(seed, stream), nth)
  }
  const zeroTotals = { pages: 0, cacheHits: 0, renderMillis: 0, searches: 0, searchMillis: 0 }
  let totals = { ...zeroTotals }
  /** Whether any request has arrived in this hour. */
  let hadRequests = false
  /** The database's busy time in this hour, in milliseconds. */
  let databaseMillis = 0

  const fail = ({ arrivedAt, hour }: Pick<Request, "arrivedAt" | "hour">, cause: number) => {
    const blamed = delayedUntil() >= arrivedAt ? causeIndex.faults : cause
    hour.lost[blamed] = (hour.lost[blamed] ?? 0) + 1
    unrecorded.add(hour)
  }
  const finish: Continuation = (request, at) => {
    if (at - request.arrivedAt > slowThreshold) fail(request, request.blamed)
  }
  /** Images use only the network link, and nothing else uses it. */
  const onImageSent = (image: ImageRequest, at: number) => {
    link.spend(serviceTimes.image, causeIndex.images)
    if (at - image.arrivedAt > slowThreshold) fail(image, causeIndex.images)
  }
  const respond: Continuation = (request, at) => {
    stations.processes.leave(at)
    processes.spend(at - request.startedAt, request.blamed)
    finish(request, at)
  }
  const cacheAndRespond: Continuation = (request, at) => {
    cache[productOf(request.random)] = at + cacheTtl
    respond(request, at)
  }

  /** Renders a page and queries the database. On a single machine, both share the cores and form one job. */
  const renderAndQuery = (request: Request, at: number, queryMillis: number, cause: number, then: Continuation) => {
    const renderMillis = renderTimeOf(request)
    databaseMillis += queryMillis
    const query: Continuation = (_, renderedAt) => request.visit(database, renderedAt, queryMillis, cause, then)
    if (hasDatabaseMachines) return request.visit(servers, at, renderMillis, causeIndex.pages, query)
    request.visit(servers, at, renderMillis + queryMillis, queryMillis > renderMillis ? cause : causeIndex.pages, then)
  }
  const page: Continuation = (request, at) => {
    totals.pages++
    totals.renderMillis += renderTimeOf(request)
    if (design.cache === "no" || (cache[productOf(request.random)] as number) <= at)
      return renderAndQuery(request, at, serviceTimes.read, causeIndex.queries, cacheAndRespond)
    totals.cacheHits++
    request.visit(servers, at, renderTimeOf(request), causeIndex.pages, respond)
  }
  const search: Continuation = (request, at) => {
    // Each shard scans its own products.
    const scanMillis =
      ((serviceTimes.scan * rateOf(request.hour.day)) / rateOf(1) / shards) * jitter(hashPair(request.random, 1))
    const searchMillis = design.index === "no" ? scanMillis : serviceTimes.indexed
    totals.searches++
    totals.searchMillis += searchMillis
    database.addBackgroundWork(at, (shards - 1) * searchMillis, causeIndex.searches)
    renderAndQuery(request, at, searchMillis, causeIndex.searches, respond)
  }
  const sendEmail: Continuation = (request, at) => {
    if (design.queue === "no") return request.visit(mail, at, serviceTimes.email, causeIndex.emails, respond)
    if (++queuedEmails === emailBatchSize) {
      mail.addBackgroundWork(at, serviceTimes.email, causeIndex.emails)
      queuedEmails = 0
    }
    respond(request, at)
  }
  const order: Continuation = (request, at) => {
    // Each replica applies the write too.
    database.addBackgroundWork(at, (replicasPerShard - 1) * serviceTimes.update, causeIndex.queries)
    renderAndQuery(request, at, serviceTimes.update, causeIndex.queries, (_, updatedAt) =>
      request.visit(disk, updatedAt, serviceTimes.commit, causeIndex.commits, sendEmail),
    )
  }
  const begin =
    (kind: Continuation): Continuation =>
    (request, at) => {
      request.startedAt = at
      kind(request, at)
    }
  const handlers = [page, search, order].map(begin)

  const restartsAllAtOnce = design.rolling === "no" || design.servers === "no"
  const release = releaseHour * hourMillis
  /** Whether all servers are restarting for a release. */
  const isDownForRelease = (timeOfDay: number) =>
    restartsAllAtOnce && timeOfDay >= release && timeOfDay < release + restartTime
  /** Sets the number of servers to what the hour needs, minus those that are restarting. */
  const scale = ({ day, hour, at }: Batch) => {
    serverCount = plan.serversAt(day, hour)
    const isRestarting = !restartsAllAtOnce && at >= release && at < release + restartGroups * restartTime
    const available = serverCount - (isRestarting ? Math.ceil(serverCount / restartGroups) : 0)
    stations.processes.workers = 4 * cores * available
    stations.cores.workers = cores * available
  }

  return {
    /** Starts the requests of a batch, spread evenly over the slice that begins at `from`. */
    serve: (batch: Batch, from: number): void => {
      const { day, hour, at: timeOfDay, failoverMillis, images, pages, searches, orders } = batch
      if (currentHour.day !== day || currentHour.hour !== hour) currentHour = { day, hour, seen: new Set(), lost: [] }
      if (currentHour.seen.has(`${timeOfDay} ${failoverMillis}`)) return
      currentHour.seen.add(`${timeOfDay} ${failoverMillis}`)
      scale(batch)
      hadRequests = true
      const remaining = [images, pages, searches, orders]
      const size = images + pages + searches + orders
      for (let nth = 0; nth < size; nth++) {
        const at = from + ((nth + 0.5) * slice) / size
        let kind = 0
        // Pick the kind at random from the remaining requests.
        for (let pick = hashToUnit(nextRandom(4)) * (size - nth); pick >= (remaining[kind] as number); kind++)
          pick -= remaining[kind] as number
        remaining[kind] = (remaining[kind] as number) - 1
        const request =
          kind === 0
            ? new ImageRequest(at, failoverMillis, serviceTimes.image, currentHour, onImageSent)
            : new Request(at - failoverMillis, currentHour, nextRandom(kind))
        if (isDownForRelease(timeOfDay + at - from)) fail(request, causeIndex.releases)
        else if (request instanceof ImageRequest) stations.link.join(request)
        else if (plan.connectionsOf((nextServer++ % serverCount) + 1) > plan.maxConnections)
          fail(request, causeIndex.connections)
        else request.visit(processes, at, undefined, causeIndex.pages, handlers[kind - 1] as Continuation, fail)
      }
    },
    /** Applies orders from another region to every replica. */
    replicate: (orders: number, at: number): void => {
      database.addBackgroundWork(at, orders * replicasPerShard * serviceTimes.update, causeIndex.queries)
      disk.addBackgroundWork(at, orders * serviceTimes.commit, causeIndex.commits)
    },
    /** Returns and clears the losses since the last call. */
    takeLosses: (): readonly Omit<typeof Lost.Type, "_tag">[] => {
      const all = [...unrecorded].flatMap(({ day, hour, lost }) =>
        causes.map((cause, nth) => ({ day, hour, cause, requests: lost[nth] ?? 0 })),
      )
      for (const hour of unrecorded) hour.lost = []
      unrecorded.clear()
      return all.filter(({ requests }) => requests > 0)
    },
    /** Ends the hour and returns its statistics, or undefined if no request arrived. */
    endHour: (): Omit<typeof HourEnded.Type, "_tag"> | undefined => {
      processes.endHour()
      const cpuUtilization = servers.endHour()
      const databaseUtilization = hasDatabaseMachines
        ? database.endHour()
        : Math.min(cpuUtilization, databaseMillis / (hourMillis * cores))
      const utilization: Record<Resource, number> = {
        link: link.endHour(),
        servers: hasDatabaseMachines ? cpuUtilization : cpuUtilization - databaseUtilization,
        database: databaseUtilization,
        disk: disk.endHour(),
        mail: mail.endHour(),
      }
      const all = hadRequests ? { day: currentHour.day, hour: currentHour.hour, utilization, ...totals } : undefined
      totals = { ...zeroTotals }
      databaseMillis = 0
      hadRequests = false
      return all
    },
  }
}

/** Maps a hash to a factor from 0.5 to 1.5. */
const jitter = (hash: number): number => 0.5 + (hash & 0xffff) / 0x1_0000
const renderTimeOf = ({ random }: Request): number => pageTime * jitter(random)
