/** A machine. It runs at most one server, as the orchestrator orders. */
import * as Effect from "effect/Effect"
import * as Semaphore from "effect/Semaphore"
import { client, crowd, durable, monotonicClock, record, serve, stations } from "#kit"
import { Processor } from "#world"
import type { NodeSelf } from "./design.ts"
import { capacity, first, imageTime, initialPlan, Order, type Release } from "./plan.ts"
import { Database, Machine, NotServing, Queue, Serving, Stopped } from "./protocol.ts"

/** The timeouts of a queued request, a database query and a health check, in milliseconds. */
const patience = 1000
const queryTimeout = 1000
const healthTimeout = 200
/** The interval at which a server updates its speed, in milliseconds. */
const beat = 1000

/** The initial state of a server. */
const started = (release: Release) => ({
  release,
  /** Whether it accepts new requests. */
  isOpen: true,
  /** The result of the last database check: whether the query succeeded, and its latency in milliseconds. */
  isConnected: true,
  waits: 0,
  unanswered: 0,
  requests: 0,
  failures: 0,
})

export const machine = (place: NodeSelf) =>
  serve(
    Machine,
    Effect.gen(function* () {
      const { id, bootstrap, design, parameters } = place
      const now = yield* monotonicClock
      const { speed } = yield* Processor
      const scope = yield* Effect.scope
      const oneByOne = yield* Semaphore.make(1)
      const order = yield* durable("/order", Order, initialPlan(place).orders[id] as Order)
      const { query } = client(Database, "database", { timeout: queryTimeout })
      const { take } = client(Queue, "queue", { ordered: true })
      const { worker } = yield* stations({ worker: { workers: 1, patience } }, beat)
      let server: ReturnType<typeof started> | undefined
      /** The generation of the last order that was executed. */
      let generation = -1

      const stop = Effect.fnUntraced(function* ({ why, load }: Order) {
        if (server === undefined) return
        server.isOpen = false
        if (design.deploy === "fixed-delay") yield* Effect.sleep("1 second")
        const { advance } = worker.group
        advance()
        const isPatient = design.deploy === "drain" || design.deploy === "all-at-once"
        for (; isPatient && server.unanswered > 0; advance()) yield* Effect.sleep("100 millis")
        yield* record(Stopped, { why, demand: load.requests, unanswered: server.unanswered })
        server = undefined
      })
      const carryOut = Effect.gen(function* () {
        const given = order.value
        if (given.generation === generation) return
        yield* stop(given)
        if (given.release !== null) {
          // At the start of a run, the initial servers are already booted.
          if (!bootstrap || given.generation > 0) yield* Effect.sleep(parameters.boot * 1000)
          server = started(given.release)
          yield* record(Serving, { release: given.release })
        }
        generation = given.generation
      })
      yield* Effect.forkScoped(oneByOne.withPermit(carryOut))

      /** Each page needs a query, which is modeled with the result and latency of the last check. */
      const checkDatabase = Effect.gen(function* () {
        yield* Effect.sleep("2 seconds")
        if (server === undefined) return
        const [mine, asked] = [server, now()]
        mine.isConnected = yield* Effect.isSuccess(query({ release: mine.release.number }))
        mine.waits = now() - asked
      })
      yield* Effect.forkScoped(Effect.forever(checkDatabase))

      /** The server converts images one at a time, concurrently with requests. */
      let isDone = false
      const convert = Effect.gen(function* () {
        const mine = server
        const hasImage = mine?.isOpen === true && (yield* Effect.orElseSucceed(take({ isDone }), () => false))
        isDone = false
        if (!hasImage) return yield* Effect.sleep("5 seconds")
        for (let left = imageTime; left > 0; left -= speed()) yield* Effect.sleep("1 second")
        isDone = server === mine
      })
      yield* Effect.forkScoped(Effect.delay(Effect.forever(convert), "1 second"))

      return {
        obey: Effect.fnUntraced(function* ({ order: given }) {
          if (given !== null && given.generation > order.value.generation) {
            yield* order.update((held) => (given.generation > held.generation ? given : held))
            yield* Effect.forkIn(oneByOne.withPermit(carryOut), scope)
          }
          const { isConnected, waits, requests, failures } = server ?? started(first)
          return { generation, isHealthy: isConnected && waits <= healthTimeout, requests, failures }
        }),
        answer: Effect.fnUntraced(function* (cohort) {
          const mine = server
          if (!mine?.isOpen) return yield* new NotServing()
          mine.unanswered += cohort.size
          const leave = () => void mine.unanswered--
          const outcome = yield* crowd(worker, cohort, ({ at, chance, served }) =>
            worker.join({
              at: at + mine.waits,
              work: 1000 / capacity,
              givesUp: leave,
              ends: (done) => {
                leave()
                // A request to a server that has stopped gets no response.
                if (server !== mine) return
                mine.requests++
                if (mine.isConnected && 100 * chance >= mine.release.failsPercent) served(done)
                else mine.failures++
              },
            }),
          )
          return { ...outcome, release: mine.release.number }
        }),
      }
    }),
  )
