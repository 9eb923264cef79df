/**
 * A web server that protects itself from overload with a bounded connection pool, timeouts, load shedding, a bulkhead and
 * graceful degradation. The file also has its messages, its database and its load.
 */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import {
  acquireWorker,
  Cohorts,
  client,
  monotonicClock,
  Refused,
  record,
  releaseWorker,
  serve,
  serveCohort,
  stations,
  users,
} from "#simulator/kit"
import { Processor } from "#simulator/world"
import { openOrders, Receipt } from "./orders.ts"

const between = (minimum: number, maximum: number) => Schema.Int.check(Schema.isBetween({ minimum, maximum }))
/** A report has `parts` jobs, and each occupies a worker for `millis` milliseconds. */
const report = { parts: between(1, 500), millis: between(500, 10_000) }

/** The response to a report request: the number of jobs that are running or queued, including the new ones. */
const Queued = Schema.Struct({ jobs: Schema.Int })

/** The client API. */
export const Site = RpcGroup.make(
  /** A static page, which needs no database. Each call requests a different path, and the page names that path. */
  Rpc.make("page", { success: Schema.String }),
  Rpc.make("buy", { success: Receipt }),
  Rpc.make("report", { payload: report, success: Queued }),
)

export const Server = RpcGroup.make(
  Rpc.make("page", { payload: { path: Schema.String }, success: Schema.String, error: Refused }),
  Rpc.make("buy", { payload: { order: Schema.String }, success: Receipt, error: Refused }),
  Rpc.make("report", { payload: report, success: Queued }),
).merge(Cohorts)

export const Speed = Schema.Struct({ speed: Schema.Finite })

export const Database = RpcGroup.make(
  /** Reports the number of busy connections, and returns the speed of each, where 1 is full speed. */
  Rpc.make("speed", { payload: { connections: Schema.Int }, success: Speed }),
  Rpc.make("query", { payload: { order: Schema.String }, success: Receipt }),
)

/** A batch of requests arrives. */
export const Arrived = Schema.TaggedStruct("Arrived", { requests: Schema.Int })
/** Workers started on requests. `waited` is their longest queueing delay, in milliseconds. */
export const Dequeued = Schema.TaggedStruct("Dequeued", { waited: Schema.Finite })
/** A request got a worker or timed out after `millis` milliseconds, while `reports` workers were running reports. */
export const WorkerWait = Schema.TaggedStruct("WorkerWait", {
  request: Schema.String,
  millis: Schema.Finite,
  reports: Schema.Int,
})
/** The peak number of connections in use, and the longest wait for one in milliseconds. */
export const PoolUsage = Schema.TaggedStruct("PoolUsage", { busy: Schema.Int, waited: Schema.Finite })
/** An order takes a connection from the pool. */
export const CheckedOut = Schema.TaggedStruct("CheckedOut", { order: Schema.String })
/** An order returns its connection to the pool. */
export const CheckedIn = Schema.TaggedStruct("CheckedIn", { order: Schema.String })

/** The CPU time of a query at full speed. */
const queryMillis = 5
export const cores = 8
/** The database serves 1,600 queries per second. */
export const capacity = (cores * 1000) / queryMillis

export const workers = 500
export const poolSize = 20
export const reportWorkers = 4
export const clientTimeoutMillis = 1000
/** How long a request waits for a connection. It must be so short that the waiting requests cannot occupy all workers. */
export const checkoutTimeoutMillis = 250
/** The interval at which the server and the database exchange load and speed. */
const heartbeatMillis = 50

/** The configuration of a node. The first value of each design choice is the default. */
interface Config {
  readonly parameters: { readonly load: number; readonly analytics: number }
  readonly design: {
    readonly pool: "bounded" | "no-timeout" | "per-request" | "leaky"
    readonly reports: "bulkhead" | "shared"
    readonly analytics: "degrade" | "always"
    readonly retry: "budget" | "circuit-breaker" | "immediate" | "backoff"
    readonly overload: "shed" | "queue"
    readonly database: "8-cores" | "4-cores"
  }
}

/** A request takes a worker first. If it needs the database, it keeps the worker while it waits for a connection. */
export const webServer = ({ design, parameters }: Config) =>
  serve(
    Server,
    Effect.gen(function* () {
      const now = yield* monotonicClock
      const db = client(Database, "db")
      /** The query speed that the database last reported. If it does not respond, queries make no progress. */
      let speed = 1
      /** The number of workers in the main pool that are running a report. */
      let runningReports = 0
      const pools = yield* stations({
        // Load shedding: the server rejects a request that has waited for half of the client's timeout.
        workers: { workers, ...(design.overload === "queue" ? {} : { queueTimeout: clientTimeoutMillis / 2 }) },
        // The checkout timeout frees the workers that wait for a slow database, so that static pages stay fast.
        connections: {
          workers: design.pool === "per-request" ? workers : poolSize,
          ...(design.pool === "no-timeout" ? {} : { queueTimeout: checkoutTimeoutMillis }),
          speed: () => speed,
        },
        // A bulkhead: reports have their own workers.
        ...(design.reports !== "shared" && { reporters: { workers: reportWorkers } }),
      })
      const heartbeat = Effect.gen(function* () {
        const request = db.speed({ connections: pools.connections.busy })
        speed = yield* Effect.match(request, { onSuccess: (response) => response.speed, onFailure: () => 0 })
        yield* record(Dequeued, { waited: pools.workers.peak().waited })
        yield* record(PoolUsage, pools.connections.peak())
        yield* Effect.sleep(heartbeatMillis)
      })
      yield* Effect.forkScoped(Effect.forever(heartbeat))

      /** Waits for a worker, and holds it while `task` runs. */
      const withWorker = Effect.fnUntraced(function* <A, E, R>(request: string, task: Effect.Effect<A, E, R>) {
        const arrivedAt = now()
        const recordWait = Effect.suspend(() =>
          record(WorkerWait, { request, millis: now() - arrivedAt, reports: runningReports }),
        )
        yield* Effect.ensuring(acquireWorker(pools.workers), recordWait)
        return yield* Effect.ensuring(task, releaseWorker(pools.workers))
      })
      return {
        page: ({ path }) => withWorker("page", Effect.as(Effect.sleep(1), `page ${path}`)),
        buy: ({ order }) => {
          const query = Effect.andThen(record(CheckedOut, { order }), db.query({ order }))
          const release = Effect.andThen(releaseWorker(pools.connections), record(CheckedIn, { order }))
          // `ensuring` also runs after a failure, like `finally`. `tap` runs only after a success.
          const queryAndRelease = design.pool === "leaky" ? Effect.tap(query, release) : Effect.ensuring(query, release)
          return withWorker("order", Effect.andThen(acquireWorker(pools.connections), queryAndRelease))
        },
        report: ({ parts, millis }) =>
          Effect.sync(() => {
            const pool = pools.reporters ?? pools.workers
            const isShared = pool === pools.workers
            for (let part = 0; part < parts; part++) {
              pool.join({
                at: now(),
                work: millis,
                begins: () => void (isShared && runningReports++),
                ends: () => void (isShared && runningReports--),
              })
            }
            pool.group.advance()
            return { jobs: pool.busy + pool.waiting }
          }),
        // A cohort is a batch of background requests. Each takes the same path as `buy`, with callbacks instead of a fiber.
        cohort: (cohort) =>
          Effect.andThen(
            record(Arrived, { requests: cohort.size }),
            serveCohort(pools.workers, cohort, ({ at, chance, served }) => {
              const query = (startedAt: number) => {
                // Graceful degradation: the server skips optional work while all connections are busy.
                const runsAnalytics = design.analytics === "always" || pools.connections.busy < poolSize
                pools.connections.join({
                  at: startedAt,
                  work: 2 * queryMillis * chance * (runsAnalytics ? 1 + parameters.analytics / 100 : 1),
                  ends: (endedAt) => {
                    pools.workers.leave(endedAt)
                    served(endedAt)
                  },
                  givesUp: (timedOutAt) => pools.workers.leave(timedOutAt),
                })
              }
              pools.workers.join({ at, begins: query })
            }),
          ),
      }
    }),
  )

/** The database gets slower when it has more active connections than cores. */
export const database = ({ design }: Config) =>
  serve(
    Database,
    Effect.gen(function* () {
      const processor = yield* Processor
      // The table opens in the background, so that the start of the database does not delay the load.
      const orders = yield* Effect.forkScoped(openOrders)
      const insert = (order: string) => Effect.flatMap(Fiber.join(orders), (store) => store(order))
      let active = 0
      const ownCores = design.database === "4-cores" ? cores / 2 : cores
      // Connections share the cores. Each connection beyond the number of cores slows all queries by a further 0.25 %.
      const speed = () =>
        (processor.speed() * Math.min(1, ownCores / active)) / (1 + Math.max(0, active - ownCores) / 400)
      return {
        speed: ({ connections }) =>
          Effect.sync(() => {
            active = connections
            return { speed: speed() }
          }),
        query: ({ order }) => Effect.suspend(() => Effect.andThen(Effect.sleep(queryMillis / speed()), insert(order))),
      }
    }),
  )

/**
 * `retry=circuit-breaker`, `retry=immediate`, `retry=backoff`: the clients that create the background load. The load
 * generator `users` implements their retry policies.
 */
export const backgroundLoad = ({ design, parameters }: Config) =>
  users({
    rate: (capacity * parameters.load) / 100,
    retry: design.retry,
    send: client(Server, "server", { timeout: clientTimeoutMillis + 200 }).cohort,
    timeout: clientTimeoutMillis,
  })
