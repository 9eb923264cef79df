/** One service under load, with requests in cohorts or one by one. An operation is a request. */
import * as Effect from "effect/Effect"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import {
  Cohorts,
  client,
  crowd,
  defineSystem,
  loadFigures,
  type Retry,
  recoversUnderLoad,
  retriesStayWithinBudget,
  serve,
  stations,
  users,
} from "#kit"
import { defineScenario, type Input, run, type Scenario } from "#run"
import { scenarios } from "#scenarios"
import { site } from "#systems"
import { assertCount, type Workload } from "../measure.ts"

export interface Service {
  readonly workers: number
  /** How many milliseconds a request takes of a worker. */
  readonly work: number
  /** How many milliseconds a request waits for one. */
  readonly patience?: number
  readonly retry: Retry
  /** Requests a second. */
  readonly rate: number
  /** So many milliseconds of requests are one message. */
  readonly slice: number
}

/** A service that answers whoever gets a worker, and users that ask it. */
export const serviceOf = ({ work, retry, rate, slice, ...station }: Service) =>
  defineSystem({
    name: "service",
    description: "A service, and the requests that it can answer or can't.",
    nodes: {
      server: serve(
        Cohorts,
        Effect.gen(function* () {
          const { desk } = yield* stations({ desk: station })
          return { cohort: (cohort) => crowd(desk, cohort, ({ at, served }) => desk.join({ at, work, ends: served })) }
        }),
      ),
      users: () => {
        const { cohort } = client(Cohorts, "server", { timeout: "1200 millis" })
        return users({ rate, retry, ask: cohort, slice })
      },
    },
    calls: RpcGroup.make(Rpc.make("nothing")),
    client: { nothing: () => Effect.void },
    invariants: { recovers: recoversUnderLoad, budget: retriesStayWithinBudget },
    figures: loadFigures,
    hasWork: true,
  })

/** 2,400 requests a second, of which a service can answer 3,000. */
export const cohortRequests: Workload = {
  name: "requests in cohorts",
  run: (requests) => {
    const [rate, slice] = [2400, 50]
    const system = serviceOf({ workers: 30, work: 10, patience: 500, retry: "budget", rate, slice })
    const until = Math.max(slice, (requests * 1000) / rate)
    const scenario = defineScenario({ system, story: { lines: [], calmAt: until, until } })
    run(scenario, scenario.story(1), { keep: "nothing", digest: false })
    return requests
  },
}

/**
 * A site on which all is built. An operation is its first so many days, with a second of each hour: twelve have almost three million
 * requests.
 */
export const growingSite = (days: number): Workload => ({
  name: "a growing site",
  run: (times) => {
    const end = days * 24_000 + 2000
    const story = { lines: [], calmAt: end, until: end + 1000 }
    const growing = defineScenario({ system: site, parameters: { day: 1 }, story })
    for (let nth = 0; nth < times; nth++) {
      const { invariants } = run(growing, growing.story(1), { keep: "nothing", digest: false })
      assertCount("what fails", invariants.filter(({ verdict }) => verdict === "violated").length, 0)
    }
    return times
  },
})

/** Four regions on an ordinary day: ten people who ask for a page a minute, four probers, and nothing that goes wrong. */

const regionLost = scenarios.find(({ name }) => name === "geodns/region-lost") as Scenario

const hour = 3_600_000_000
const userCount = 10
const size = { users: userCount, pace: 60_000, orders: 0 }

/** An operation is a virtual hour. */
export const faultFreeDay: Workload = {
  name: "four regions",
  run: (hours) => {
    const end = hours * hour
    const input: Input = { ...regionLost.story(1), operations: [], faults: [], size, calmAt: end, until: end }
    const { figures, virtualMicros } = run(regionLost, input, { keep: "nothing", digest: false })
    assertCount("virtual hours", virtualMicros / hour, hours)
    // The last to come have not been there for the whole first minute.
    const pages = figures.find((each) => each.name === "pages")?.value ?? 0
    assertCount("pages of each user in an hour", Math.ceil(pages / (hours * userCount)), 60)
    return hours
  },
}
