/**
 * Cohorts: all requests of one time slice, sent as a single message, which makes thousands of requests per second cheap
 * to simulate. They share queues with individually simulated requests, but carry no data.
 */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { hashPair, Is, uniformBelow } from "#simulator/world"
import { addSample, Histogram } from "./histogram.ts"
import { type Station, stationShape } from "./station.ts"

/**
 * Maps a hash to a number in [0, 1). Bulk load uses hashes because Effect's `Random` costs more than serving a request.
 */
export const hashToUnit = (hash: number): number => (hash >>> 0) / 2 ** 32

/** Rounds up or down at random, so that the expected value is `average`. */
export const roundRandomly = (average: number, hash: number): number =>
  Math.floor(average + uniformBelow(hash, 1_000_000) / 1_000_000)

/**
 * A batch of the requests that arrive within one time slice: `size` requests arrive evenly over `slice` milliseconds,
 * and each times out after `timeout` milliseconds.
 */
export const Cohort = Schema.Struct({
  /** The number of requests. */
  size: Schema.Int,
  /** The requests arrive evenly over this many milliseconds. */
  slice: Schema.Finite,
  /** The clients' timeout, in milliseconds. */
  timeout: Schema.Int,
})
export type Cohort = typeof Cohort.Type

/**
 * The result of a cohort: how many requests were served before their timeout (`inTime`), and a histogram of their
 * latencies in milliseconds (`took`).
 */
export const CohortResult = Schema.Struct({ inTime: Schema.Int, took: Histogram })
export type CohortResult = typeof CohortResult.Type

/** The RPC group of a server that accepts cohorts. */
export const Cohorts = RpcGroup.make(Rpc.make("cohort", { payload: Cohort, success: CohortResult }))

/** One request of a cohort. */
export interface CohortRequest {
  /** The arrival time, in milliseconds on the node's monotonic clock. */
  readonly at: number
  /** A random number from 0 to 1, drawn for this request. */
  readonly chance: number
  /** Marks the request as served at the given time, which cannot precede its arrival. The request counts only once. */
  readonly served: (at: number) => void
}

/**
 * Serves a cohort: calls `send` for each request, waits until the last one has timed out, and returns the
 * `CohortResult`. A request's `at` is its arrival time in milliseconds, and `served(at)` marks it as served.
 *
 * @example
 * const { cpu } = yield* Load.stations({ cpu: { workers: 4 } })
 * yield* serve(Load.Cohorts, {
 *   cohort: (cohort) => Load.serveCohort(cpu, cohort, ({ at, served }) => cpu.join({ at, work: 20, ends: served })),
 * })
 */
export const serveCohort = Is.guard("serveCohort", {
  station: stationShape,
  cohort: Is.having("a cohort", "size", "slice", "timeout"),
  send: Is.callback,
})(
  Effect.fnUntraced(function* (
    { group: { now, advance } }: Station,
    { size, slice, timeout }: Cohort,
    send: (request: CohortRequest) => void,
  ) {
    const [from, seed] = [now(), yield* Random.nextInt]
    const took: number[] = []
    let inTime = 0
    for (let nth = 0; nth < size; nth++) {
      const at = from + ((nth + 0.5) * slice) / size
      let isCounted = false
      const served = (done: number) => {
        if (!(done >= at)) Is.argument("served", Is.atLeast(at), done, "the time")
        if (isCounted || done - at > timeout) return
        isCounted = true
        inTime++
        addSample(took, done - at)
      }
      send({ at, chance: hashToUnit(hashPair(seed, nth)), served })
    }
    yield* Effect.sleep(slice + timeout)
    advance()
    return { inTime, took }
  }),
)
