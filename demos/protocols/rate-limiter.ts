/** A rate limiter that two gateways share. It admits at most `limit` requests per user in any second. */
import { Clock, Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { always, client, defineSystem, type Events, facts, intBelow, monotonicClock, record, serve } from "snowglobe"

class TooMany extends Schema.TaggedError<TooMany>()("TooMany", {}) {}

const user = intBelow("users")

const Visits = RpcGroup.make(Rpc.make("visit", { payload: { user }, error: TooMany }))
const Limiter = RpcGroup.make(Rpc.make("admit", { payload: { user }, success: Schema.Boolean }))

/** A request was admitted. After a timeout, both the gateway and the limiter may record it, so it counts once per operation id. */
const Admitted = Schema.TaggedStruct("Admitted", { user: Schema.Int })

const second = 1_000
/** A clock may run 10 % fast, so it must measure 1.1 s to be sure that 1 s has passed. */
const windowLength = 1.1 * second

export const rateLimiter = defineSystem({
  name: "rate-limiter",
  description: "Two gateways share one rate limiter, which admits or rejects each request.",
  parameters: {
    users: { description: "Number of users", min: 1, max: 3 },
    limit: { description: "Requests allowed per user and second", min: 1, max: 4 },
  },
  designs: {
    clock: {
      description: "Which clock does the limiter use?",
      values: {
        steady: "The limiter uses a monotonic clock, which never jumps.",
        wall: { description: "The limiter uses the wall clock, which can jump.", breaks: ["within-limit"] },
      },
    },
    window: {
      description: "Over which window does the limiter count requests?",
      values: {
        sliding: "The limiter counts requests in a sliding window.",
        fixed: {
          description: "The limiter counts in fixed windows, so two bursts can meet at a boundary.",
          breaks: ["within-limit"],
        },
      },
    },
    restart: {
      description: "What does the limiter do after a restart?",
      values: {
        wait: "After a restart, the limiter rejects all requests for one window.",
        fresh: {
          description: "After a restart, the limiter admits requests at once, with its counts at zero.",
          breaks: ["within-limit"],
        },
      },
    },
    outage: {
      description: "What does a gateway do when it cannot reach the limiter?",
      values: {
        closed: "A gateway rejects requests when the limiter is unreachable (fail closed).",
        open: {
          description: "A gateway admits requests when the limiter is unreachable (fail open).",
          breaks: ["within-limit"],
        },
      },
    },
  },
  nodes: {
    limiter: ({ design, parameters }) =>
      serve(
        Limiter,
        Effect.gen(function* () {
          const clock = yield* Clock.Clock
          const steady = yield* monotonicClock
          const now = design.clock === "steady" ? steady : () => clock.currentTimeMillisUnsafe()
          const started = now()
          const admitted = new Map<number, readonly number[]>()
          return {
            admit: Effect.fn(function* ({ user }) {
              const time = now()
              if (design.restart === "wait" && time - started < windowLength) return false
              const counts = (before: number) =>
                design.window === "sliding"
                  ? time - before < windowLength
                  : Math.floor(time / windowLength) === Math.floor(before / windowLength)
              const recent = (admitted.get(user) ?? []).filter(counts)
              if (recent.length >= parameters.limit) return false
              admitted.set(user, [...recent, time])
              yield* record(Admitted, { user })
              return true
            }),
          }
        }),
      ),
    gateway: {
      count: 2,
      program: ({ design }) => {
        const { admit } = client(Limiter, "limiter")
        return serve(Visits, {
          visit: Effect.fn(function* (visit) {
            const isAdmitted = yield* Effect.catchTag(admit(visit), "CallTimeout", () =>
              design.outage === "open" ? Effect.as(record(Admitted, visit), true) : Effect.succeed(false),
            )
            if (!isAdmitted) return yield* new TooMany()
          }),
        })
      },
    },
  },
  tolerates: { drift: 100_000, jump: 10_000 },
  clients: 4,
  calls: Visits,
  client: ({ index, nodes }) => client(Visits, nodes.gateway[index % 2], { timeout: "1 second" }),
  invariants: {
    "within-limit": always("No user is admitted more often than the limit in any 1 s window.", (watch) => {
      const admitted = new Map<string, { readonly user: number; readonly at: Events.EventOrigin }>()
      watch.on(facts(Admitted), ({ user }, at) => {
        if (admitted.has(at.operation)) return
        admitted.set(at.operation, { user, at })
        const recent = [...admitted.values()].flatMap((each) =>
          each.user === user && at.time - each.at.time < second ? each.at : [],
        )
        watch.check(
          recent.length <= (watch.parameters.limit ?? 1),
          () => `user ${user} is admitted ${recent.length} times in 1 s, but the limit is ${watch.parameters.limit}`,
          ...recent,
        )
      })
    }),
  },
})
