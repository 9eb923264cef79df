/** A service close to its capacity that is slow for a while. The simulation checks whether it recovers from the overload. */
import { Effect } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { client, defineSystem, Load, Refused, serve } from "snowglobe"

const Service = RpcGroup.make(Rpc.make("ask", { error: Refused }))

/** The client timeout and the service time of a request, in milliseconds. Ten workers serve 500 requests per second. */
const timeout = 1000
const millis = 20

const service = (isBounded: boolean) =>
  serve(
    Service.merge(Load.Cohorts),
    Effect.gen(function* () {
      const { desk } = yield* Load.stations({ desk: { workers: 10, ...(isBounded && { queueTimeout: timeout / 2 }) } })
      return {
        ask: () => Load.occupyWorker(desk, millis),
        cohort: (cohort) =>
          Load.serveCohort(desk, cohort, ({ at, served }) => desk.join({ at, work: millis, ends: served })),
      }
    }),
  )

export const busy = defineSystem({
  name: "busy",
  description: "A service runs close to its capacity, and its clients retry immediately.",
  parameters: { load: { description: "Request rate, in requests per second", min: 50, max: 400, default: 350 } },
  designs: {
    overload: {
      description: "How long may a request wait for a worker?",
      values: {
        shed: "The service sheds load: it rejects a request that has waited half the client's timeout.",
        queue: {
          description: "Requests wait in an unbounded queue, so a backlog makes all of them time out.",
          breaks: ["recovers"],
        },
      },
    },
  },
  nodes: {
    service: ({ design }) => service(design.overload === "shed"),
    users: ({ parameters }) => {
      const { cohort } = client(Load.Cohorts, "service", { timeout: timeout + 200 })
      return Load.users({ rate: parameters.load, retry: "immediate", send: cohort, timeout })
    },
  },
  calls: Service,
  client: client(Service, "service", { timeout }),
  invariants: { recovers: Load.recoversUnderLoad },
  metrics: Load.loadMetrics,
  hasWork: true,
})
