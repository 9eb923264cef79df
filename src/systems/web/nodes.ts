/** A web server with a worker pool and a connection pool, and its database. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { client, crowd, enter, leave, monotonicClock, record, serve, stations } from "#kit"
import { Processor } from "#world"
import { openOrders } from "./orders.ts"
import { Begun, Came, CheckedOut, Connected, Database, Returned, Server, Waited } from "./protocol.ts"

/** The CPU time of a query at full speed, in milliseconds. The database serves 1,600 queries per second. */
const queryTime = 5
const cores = 8
export const capacity = (cores * 1000) / queryTime

export const workers = 500
export const poolSize = 20
const reporters = 4
/** The client's timeout, in milliseconds. */
export const clientTimeout = 1000
/**
 * How long a request waits for a connection, in milliseconds. Fewer requests must arrive in that time than there are
 * workers.
 */
export const checkoutTimeout = 250
/** The interval at which the server and the database exchange load and speed, in milliseconds. */
const beat = 50

export const database = serve(
  Database,
  Effect.gen(function* () {
    const processor = yield* Processor
    // The table opens in the background, so that the start of the database does not delay the load.
    const orders = yield* Effect.forkScoped(openOrders("db"))
    const insert = (order: string) => Effect.flatMap(Fiber.join(orders), (store) => store(order))
    let atWork = 0
    // Connections share the cores. Each connection beyond the number of cores slows all queries by a further 0.25 %.
    processor.usage.push(() => Math.min(1, atWork / cores))
    const speed = () => (processor.speed() * Math.min(1, cores / atWork)) / (1 + Math.max(0, atWork - cores) / 400)
    return {
      speed: ({ connections }) =>
        Effect.sync(() => {
          atWork = connections
          return speed()
        }),
      query: ({ order }) => Effect.suspend(() => Effect.andThen(Effect.sleep(queryTime / speed()), insert(order))),
    }
  }),
)

export interface Design {
  readonly pool: "bounded" | "no-timeout" | "per-request" | "leaky"
  readonly reports: "bulkhead" | "shared"
  readonly analytics: "degrade" | "always"
  readonly overload: "shed" | "queue"
}

/** The web server. `longer` is the extra query time for live analytics, as a fraction of a query. */
export const server = ({ pool, reports, analytics, overload }: Design, longer: number) =>
  serve(
    Server,
    Effect.gen(function* () {
      const now = yield* monotonicClock
      const db = client(Database, "db")
      /** The query speed that the database last reported. If it does not respond, queries make no progress. */
      let speed = 1
      let atReports = 0
      const open = yield* stations({
        workers: { workers, ...(overload === "shed" && { patience: clientTimeout / 2 }) },
        connections: {
          workers: pool === "per-request" ? workers : poolSize,
          ...(pool !== "no-timeout" && { patience: checkoutTimeout }),
          speed: () => speed,
        },
        ...(reports === "bulkhead" && { reporters: { workers: reporters } }),
      })
      const beats = Effect.gen(function* () {
        speed = yield* Effect.orElseSucceed(db.speed({ connections: open.connections.busy }), () => 0)
        yield* record(Begun, { waited: open.workers.peak().waited })
        yield* record(CheckedOut, open.connections.peak())
        yield* Effect.sleep(beat)
      })
      yield* Effect.forkScoped(Effect.forever(beats))

      /** Waits for a worker, and holds it while `task` runs. */
      const attend = Effect.fnUntraced(function* <A, E, R>(what: string, task: Effect.Effect<A, E, R>) {
        const came = now()
        const told = Effect.suspend(() => record(Waited, { for: what, millis: now() - came, reports: atReports }))
        yield* Effect.ensuring(enter(open.workers), told)
        return yield* Effect.ensuring(task, leave(open.workers))
      })
      return {
        page: ({ path }) => attend("page", Effect.as(Effect.sleep(1), `page ${path}`)),
        buy: ({ order }) => {
          const query = Effect.andThen(record(Connected, { order }), db.query({ order }))
          const giveBack = Effect.andThen(leave(open.connections), record(Returned, { order }))
          const asked = pool === "leaky" ? Effect.tap(query, giveBack) : Effect.ensuring(query, giveBack)
          return attend("order", Effect.andThen(enter(open.connections), asked))
        },
        report: ({ parts, millis }) =>
          Effect.sync(() => {
            const station = open.reporters ?? open.workers
            const isShared = station === open.workers
            for (let part = 0; part < parts; part++) {
              station.join({
                at: now(),
                work: millis,
                begins: () => void (isShared && atReports++),
                ends: () => void (isShared && atReports--),
              })
            }
            station.group.advance()
            return { jobs: station.busy + station.waiting }
          }),
        cohort: (cohort) =>
          Effect.andThen(
            record(Came, { requests: cohort.size }),
            crowd(open.workers, cohort, ({ at, chance, served }) => {
              const query = (begun: number) => {
                const isLeftOut = analytics === "degrade" && open.connections.busy >= poolSize
                const ends = (done: number) => {
                  open.workers.leave(done)
                  served(done)
                }
                open.connections.join({
                  at: begun,
                  work: 2 * queryTime * chance * (isLeftOut ? 1 : 1 + longer),
                  ends,
                  givesUp: (left) => open.workers.leave(left),
                })
              }
              open.workers.join({ at, begins: query })
            }),
          ),
      }
    }),
  )
