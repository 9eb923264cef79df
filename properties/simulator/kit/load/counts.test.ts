/** The counts of `Load` agree with what the server has done. */
import { Effect } from "effect"
import * as fc from "fast-check"
import { client, defineSystem, Events, Load, type SimulateOptions, serve, simulate } from "snowglobe"
import type { Network } from "snowglobe/protocol"
import { expect, it } from "vitest"
import { sliceResults } from "#simulator/kit"
import { runs } from "../../../support/thorough/scale.ts"

type Handler = Parameters<typeof Load.serveCohort>[2]
const { cohort: send } = client(Load.Cohorts, "server", { timeout: "1 second" })
const atOnce: Handler = ({ at, served }) => served(at)

/** Sends 200 requests from 100 ms to 1,100 ms, and runs for at least 15 s. */
const underLoad = (
  handle: Handler,
  users: Partial<Load.UsersOptions<Network>> = {},
  more: Pick<SimulateOptions<never>, "seed" | "topology" | "faults"> = {},
) => {
  const server = Effect.flatMap(Load.stations({ cpu: { workers: 1 } }), ({ cpu }) =>
    serve(Load.Cohorts, { cohort: (cohort) => Load.serveCohort(cpu, cohort, handle) }),
  )
  let slices = 0
  const rate = () => (++slices > 2 && slices <= 22 ? 200 : 0)
  const system = defineSystem({
    name: "load",
    description: "",
    nodes: { server, users: Load.users({ rate, retry: "never", timeout: 100, send, ...users }), idle: Effect.void },
    invariants: { recovers: Load.recoversUnderLoad },
    metrics: Load.loadMetrics,
  })
  const result = simulate(system, { calls: [], faults: "pause:idle@15s+1", ...more })
  const inTime = Events.collect(sliceResults, result).reduce((sum, each) => sum + each.inTime, 0)
  const metric = (wanted: string) => result.metrics.find(({ name }) => name === wanted)?.value
  return {
    verdict: result.verdict,
    inTime,
    requests: metric("requests"),
    retries: metric("retries"),
    percent: metric("answered in time"),
  }
}

it("counts a request once if any of its responses is in time", () =>
  fc.assert(
    fc.property(fc.array(fc.array(fc.constantFrom(0, 99, 101), { maxLength: 3 }), { minLength: 1 }), (delays) => {
      let [requests, inTime] = [0, 0]
      const counts = underLoad(({ at, served }) => {
        const own = delays[requests++ % delays.length] as number[]
        for (const delay of own) served(at + delay)
        if (own.some((delay) => delay < 100)) inTime++
      })
      expect(counts).toMatchObject({ requests, inTime, percent: (100 * inTime) / requests })
    }),
    { numRuns: runs(10) },
  ))

it("retries each failed request once", () =>
  fc.assert(
    fc.property(fc.nat(), (seed) => {
      // The failures end before any request has used up its retries.
      let [attempts, failures] = [0, 0]
      const handle: Handler = ({ at, chance, served }) =>
        void (attempts++ < 120 && chance < 0.5 ? failures++ : served(at))
      expect(underLoad(handle, { retry: "immediate" }, { seed })).toMatchObject({ inTime: 200, retries: failures })
    }),
    { numRuns: runs(10) },
  ))

it("does not count the requests that a restart has lost", () =>
  expect(underLoad(atOnce, {}, { faults: "crash:server@240+350" })).toMatchObject({ requests: 200, percent: 50 }))

it("counts a cohort whose response never comes as timed out", () => {
  let cohorts = 0
  expect(underLoad(atOnce, { send: (cohort) => (cohorts++ % 2 === 0 ? Effect.never : send(cohort)) }).percent).toBe(50)
})

it.for([100, 1000])("does not recover while every second cohort hangs, with a timeout of %i ms", (timeout) => {
  let cohorts = 0
  const hanging = (cohort: Parameters<typeof send>[0]) => (cohorts++ % 2 === 0 ? Effect.never : send(cohort))
  const { verdict, percent } = underLoad(atOnce, { rate: 100, timeout, send: hanging }, { faults: [] })
  expect(verdict).toBe("violated")
  expect(percent).toBeLessThan(55)
})

it("leaves out the time in the network", () =>
  expect(underLoad(atOnce, {}, { topology: { remote: [300, 300] } }).percent).toBe(100))

it("does not pass without a request", () => expect(underLoad(atOnce, { rate: 0 }).verdict).toBe("unknown"))

it.for([undefined, Number.NaN, -1])("refuses %s as the time of a response, and as a rate", (value) => {
  expect(() => underLoad(({ served }) => served(value as number))).toThrow("served: the time is")
  expect(() => underLoad(atOnce, { rate: () => value as number })).toThrow("the result of `rate` is")
})

it.for([11, -1])("refuses %i responses to 10 requests", (inTime) =>
  expect(() => underLoad(atOnce, { send: () => Effect.succeed({ inTime, took: [] }) })).toThrow("from 0 to 10"),
)
