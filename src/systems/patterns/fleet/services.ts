/** The nodes around the fleet: a database, a queue of images, and the users with their load balancer. */
import * as Effect from "effect/Effect"
import { type Cohort, client, monotonicClock, record, serve, users } from "#simulator/kit"
import { Processor } from "#simulator/world"
import {
  Backlog,
  type Config,
  Database,
  Machine,
  NoSuchColumn,
  NotServing,
  OldestSupportedRelease,
  Queried,
  Queue,
  Users,
} from "./messages.ts"
import { requestRateOf, serversFor } from "./orchestrator.ts"

/** The user's timeout, in milliseconds. */
const userTimeout = 5000

/** The duration of a machine's lease on an image, in milliseconds. */
export const imageLease = 60_000

/** The duration of a database query, in milliseconds. */
const queryTime = 10
/** The requests of this many milliseconds are batched into one message. */
const slice = 500
/** How long the load balancer skips a machine after `NotServing`, in milliseconds. */
const skipFor = 400

/** The database. A release's queries fail once a later migration has dropped its columns. */
export const database = serve(
  Database,
  Effect.gen(function* () {
    const { speed } = yield* Processor
    const oldest = yield* OldestSupportedRelease
    return {
      query: Effect.fnUntraced(function* ({ release }) {
        yield* Effect.sleep(queryTime / speed())
        yield* record(Queried, { release, oldest: oldest.value })
        if (release < oldest.value) return yield* new NoSuchColumn()
      }),
      contract: ({ release }) =>
        release > oldest.value ? Effect.asVoid(oldest.update((stored) => Math.max(stored, release))) : Effect.void,
    }
  }),
)

/** The queue of images to convert. An image is redelivered to another server when its lease expires. */
export const queue = serve(
  Queue,
  Effect.gen(function* () {
    const now = yield* monotonicClock
    const images = yield* Backlog
    /** When each machine's lease on its image expires. */
    const leases = new Map<string, number>()
    return {
      upload: ({ images: added }) => images.update((left) => left + added),
      length: () => Effect.sync(() => images.value),
      take: Effect.fnUntraced(function* ({ isDone }, { from }) {
        if (leases.delete(from) && isDone) yield* images.update((left) => left - 1)
        for (const [other, until] of leases) if (until < now()) leases.delete(other)
        if (images.value <= leases.size) return false
        leases.set(from, now() + imageLease)
        return true
      }),
    }
  }),
  { concurrency: 1 },
)

/** Generates the requests of users, and sends them through a load balancer that picks the least recently used server. */
export const loadGenerator = ({ nodes, parameters }: Config) =>
  serve(
    Users,
    Effect.gen(function* () {
      const now = yield* monotonicClock
      let rate = requestRateOf(parameters.demand, parameters)
      const timeout = userTimeout + 2 * slice
      const servers = nodes.machine.map((id) => ({ ...client(Machine, id, { timeout }), lastUsed: 0, skipUntil: 0 }))
      let sequence = 0
      const route = (cohort: Cohort): ReturnType<(typeof servers)[number]["handle"]> =>
        Effect.suspend(() => {
          const open = servers.filter(({ skipUntil }) => skipUntil <= now())
          const [server] = open.sort((a, b) => a.lastUsed - b.lastUsed)
          if (server === undefined) return Effect.fail(new NotServing())
          server.lastUsed = ++sequence
          return Effect.catchTag(server.handle(cohort), "NotServing", () => {
            server.skipUntil = now() + skipFor
            return route(cohort)
          })
        })
      // Send one stream of request batches for each required server, so that a single batch does not overload a server.
      const streams = serversFor({ requests: rate, images: 0 }, parameters)
      const generate = users({ rate: () => rate / streams, retry: "never", send: route, slice, timeout: userTimeout })
      for (let nth = 0; nth < streams; nth++) yield* Effect.forkScoped(Effect.delay(generate, "1 second"))
      return {
        measure: () => Effect.sync(() => rate),
        demand: ({ percent }) =>
          Effect.sync(() => {
            rate = requestRateOf(percent, parameters)
          }),
      }
    }),
  )
