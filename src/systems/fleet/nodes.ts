/** The orchestrator and the nodes around the fleet: a database, a queue, and the customers with their load balancer. */
import * as Effect from "effect/Effect"
import { type Cohort, client, monotonicClock, record, serve, users } from "#kit"
import { Processor } from "#world"
import type { NodeSelf } from "./design.ts"
import { initialPlan, type Order, replan, requestsOf, serversFor } from "./plan.ts"
import {
  customerTimeout,
  Database,
  Declared,
  Images,
  imageLease,
  Machine,
  NoSuchColumn,
  NotServing,
  Oldest,
  Orchestrator,
  Planned,
  Queried,
  Queue,
  Users,
} from "./protocol.ts"

/** The duration of a database query, in milliseconds. */
const queryTime = 10
/** The requests of this many milliseconds are batched into one message. */
const slice = 500
/** How long the load balancer skips a machine after `NotServing`, in milliseconds. */
const closedFor = 400

/**
 * The reconciliation loop: it polls the fleet every few seconds, and resends each order until the machine has
 * executed it.
 */
export const orchestrator = (place: NodeSelf) =>
  serve(
    Orchestrator,
    Effect.gen(function* () {
      const { nodes, parameters, design } = place
      const declared = yield* Declared
      const planned = yield* Planned
      const machines = nodes.machine.map((id) => ({ id, ...client(Machine, id, { timeout: "1 second" }) }))
      const { contract } = client(Database, "database")
      const { measure } = client(Users, "users")
      const { length } = client(Queue, "queue")
      /** The generation of the last order sent to each machine. */
      const told = new Map<string, number>()

      const look = Effect.gen(function* () {
        const before = planned.value ?? initialPlan(place)
        const answers = yield* Effect.forEach(
          machines,
          ({ id, obey }) => {
            const order = before.orders[id] as Order
            const isTold = design.orders === "once" && told.get(id) === order.generation
            told.set(id, order.generation)
            return Effect.orElseSucceed(obey({ order: isTold ? null : order }), () => undefined)
          },
          { concurrency: "unbounded" },
        )
        const seen = Object.fromEntries(machines.map(({ id }, nth) => [id, answers[nth]]))
        // If a measurement fails, this round changes nothing.
        const load = { requests: yield* measure(), images: design.measure === "backlog" ? yield* length() : 0 }
        const plan = replan(before, { declared: declared.value, load, machines: seen }, place)
        if (plan !== planned.value) yield* planned.set(plan)
        const { next, stable, orders } = plan
        const isDone = next === null && machines.every(({ id }) => seen[id]?.generation === orders[id]?.generation)
        if (design.contract === "with-release") yield* contract({ release: (next ?? stable).number })
        else if (isDone) yield* contract({ release: stable.number })
      })
      const looks = Effect.andThen(Effect.ignore(look), Effect.sleep(parameters.look * 1000))
      yield* Effect.forkScoped(Effect.forever(looks))
      return {
        release: ({ failsPercent }) =>
          Effect.map(
            declared.update(({ number }) => ({ number: number + 1, failsPercent })),
            ({ number }) => number,
          ),
      }
    }),
  )

/** The database. A release's queries fail once a later migration has dropped its columns. */
export const database = serve(
  Database,
  Effect.gen(function* () {
    const { speed } = yield* Processor
    const oldest = yield* Oldest
    return {
      query: Effect.fnUntraced(function* ({ release }) {
        yield* Effect.sleep(queryTime / speed())
        yield* record(Queried, { release, oldest: oldest.value })
        if (release < oldest.value) return yield* new NoSuchColumn()
      }),
      contract: ({ release }) =>
        release > oldest.value ? Effect.asVoid(oldest.update((held) => Math.max(held, release))) : Effect.void,
    }
  }),
)

/** The queue of images to convert. An image is redelivered to another server when its lease expires. */
export const queue = serve(
  Queue,
  Effect.gen(function* () {
    const now = yield* monotonicClock
    const images = yield* Images
    /** When each machine's lease on its image expires. */
    const taken = new Map<string, number>()
    return {
      upload: ({ images: more }) => images.update((left) => left + more),
      length: () => Effect.sync(() => images.value),
      take: Effect.fnUntraced(function* ({ isDone }, { from }) {
        if (taken.delete(from) && isDone) yield* images.update((left) => left - 1)
        for (const [other, until] of taken) if (until < now()) taken.delete(other)
        if (images.value <= taken.size) return false
        taken.set(from, now() + imageLease)
        return true
      }),
    }
  }),
  { concurrency: 1 },
)

/** The customers and their load balancer, which picks the least recently used server. */
export const customers = ({ nodes, parameters }: NodeSelf) =>
  serve(
    Users,
    Effect.gen(function* () {
      const now = yield* monotonicClock
      let rate = requestsOf(parameters.demand, parameters)
      const timeout = customerTimeout + 2 * slice
      const servers = nodes.machine.map((id) => ({ ...client(Machine, id, { timeout }), turn: 0, closedUntil: 0 }))
      let turn = 0
      const ask = (cohort: Cohort): ReturnType<(typeof servers)[number]["answer"]> =>
        Effect.suspend(() => {
          const open = servers.filter(({ closedUntil }) => closedUntil <= now())
          const [server] = open.sort((one, other) => one.turn - other.turn)
          if (server === undefined) return Effect.fail(new NotServing())
          server.turn = ++turn
          return Effect.catchTag(server.answer(cohort), "NotServing", () => {
            server.closedUntil = now() + closedFor
            return ask(cohort)
          })
        })
      // Generate one stream of cohorts per required server, so that a single cohort does not overload a server.
      const crowds = serversFor({ requests: rate, images: 0 }, parameters)
      const come = users({ rate: () => rate / crowds, retry: "never", ask, slice, timeout: customerTimeout })
      for (let nth = 0; nth < crowds; nth++) yield* Effect.forkScoped(Effect.delay(come, "1 second"))
      return {
        measure: () => Effect.sync(() => rate),
        demand: ({ percent }) =>
          Effect.sync(() => {
            rate = requestsOf(percent, parameters)
          }),
      }
    }),
  )
