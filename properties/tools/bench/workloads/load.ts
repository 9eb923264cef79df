/** Workloads with simulated user traffic: one service under load, the growing site, and a day of GeoDNS. */
import * as Effect from "effect/Effect"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import {
  Cohorts,
  client,
  defineSystem,
  loadMetrics,
  type Retry,
  recoversUnderLoad,
  retriesStayWithinBudget,
  serve,
  serveCohort,
  stations,
  users,
} from "#kit"
import { defineScenario, type Input, run, type Scenario } from "#run"
import { scenarios } from "#scenarios"
import { site } from "#systems/site"
import { assertCount, type Workload } from "../measure.ts"

export interface Service {
  readonly workers: number
  /** The service time of a request, in milliseconds. */
  readonly work: number
  /** How long a request may wait for a worker, in milliseconds. */
  readonly queueTimeout?: number
  readonly retry: Retry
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

/** 2,400 requests per second to a service with a capacity of 3,000. The benchmark counts requests. */
export const cohortRequests: Workload = {
  name: "requests in cohorts",
  run: (requests) => {
    const [rate, slice] = [2400, 50]
    const system = serviceOf({ workers: 30, work: 10, queueTimeout: 500, retry: "budget", rate, slice })
    const until = Math.max(slice, (requests * 1000) / rate)
    const scenario = defineScenario({ system, script: { calls: [], calmAt: until, until } })
    run(scenario, scenario.script(1), { keep: "nothing", digest: false })
    return requests
  },
}

/**
 * The `site` system with all its components. One benchmark operation runs its first `days` days, simulating 1 s of each hour.
 * Twelve days have almost 3 million requests.
 */
export const growingSite = (days: number): Workload => ({
  name: "a growing site",
  run: (times) => {
    const end = days * 24_000 + 2000
    const script = { calls: [], calmAt: end, until: end + 1000 }
    const growing = defineScenario({ system: site, parameters: { day: 1 }, topology: { sync: [1000, 20_000] }, script })
    for (let nth = 0; nth < times; nth++) {
      const { invariants } = run(growing, growing.script(1), { keep: "nothing", digest: false })
      assertCount("what fails", invariants.filter(({ verdict }) => verdict === "violated").length, 0)
    }
    return times
  },
})

const regionLost = scenarios.find(({ name }) => name === "geodns/region-lost") as Scenario

const hour = 3_600_000_000
const userCount = 10
const size = { users: userCount, pace: 60_000, orders: 0 }

/** Four regions without faults, with 4 probers and 10 users who each request a page per minute. An operation is a virtual hour. */
export const faultFreeDay: Workload = {
  name: "four regions",
  run: (hours) => {
    const end = hours * hour
    const input: Input = { ...regionLost.script(1), operations: [], faults: [], size, calmAt: end, until: end }
    const { metrics, virtualMicros } = run(regionLost, input, { keep: "nothing", digest: false })
    assertCount("virtual hours", virtualMicros / hour, hours)
    // Check that each user requested 60 pages per hour. The mean is rounded up, because users join during the first minute.
    const pages = metrics.find((each) => each.name === "pages")?.value ?? 0
    assertCount("pages of each user in an hour", Math.ceil(pages / (hours * userCount)), 60)
    return hours
  },
}
