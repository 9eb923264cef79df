/** A service under simulated user traffic. */
import * as Effect from "effect/Effect"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import {
  Cohorts,
  client,
  defineSystem,
  loadMetrics,
  type RetryPolicy,
  recoversUnderLoad,
  retriesStayWithinBudget,
  serve,
  serveCohort,
  stations,
  users,
} from "#simulator/kit"

interface Service {
  readonly workers: number
  /** The service time of a request, in milliseconds. */
  readonly work: number
  /** How long a request may wait for a worker, in milliseconds. */
  readonly queueTimeout?: number
  readonly retry: RetryPolicy
  /** Requests per second. */
  readonly rate: number
  /** The requests of this many milliseconds form one cohort, which is sent as one message. */
  readonly slice: number
}

/** A system of one server with a worker pool, and users who send it requests. */
export const serviceOf = ({ work, retry, rate, slice, ...station }: Service) =>
  defineSystem({
    name: "service",
    description: "A service, and the requests that it can answer or can't.",
    nodes: {
      server: serve(
        Cohorts,
        Effect.gen(function* () {
          const { desk } = yield* stations({ desk: station })
          return {
            cohort: (cohort) => serveCohort(desk, cohort, ({ at, served }) => desk.join({ at, work, ends: served })),
          }
        }),
      ),
      users: () => {
        const { cohort } = client(Cohorts, "server", { timeout: "1200 millis" })
        return users({ rate, retry, send: cohort, slice })
      },
    },
    calls: RpcGroup.make(Rpc.make("nothing")),
    client: { nothing: () => Effect.void },
    invariants: { recovers: recoversUnderLoad, budget: retriesStayWithinBudget },
    metrics: loadMetrics,
    hasWork: true,
  })
