/**
 * Cohorts: all requests that arrive within a slice of time, as one message. Thousands of requests a second cost no more than a
 * few, and wait in the same queues as traced requests, which alone carry data.
 */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { join } from "#world"
import { count, Histogram } from "./histogram.ts"
import type { Station } from "./station.ts"
import { below } from "#world"

/** A number from 0 to 1. */
export const chanceOf = (hash: number): number => (hash >>> 0) / 2 ** 32

/** A whole number that is this on average. */
export const wholeOf = (average: number, hash: number): number =>
  Math.floor(average + below(hash, 1_000_000) / 1_000_000)

export const Cohort = Schema.Struct({
  /** How many requests they are. */
  size: Schema.Int,
  /** They arrive evenly within so many milliseconds. */
  slice: Schema.Finite,
  /** For how many milliseconds their clients wait. */
  timeout: Schema.Int,
})
export type Cohort = typeof Cohort.Type

/** How many were served while their clients still waited, and how long those took. */
export const Served = Schema.Struct({ inTime: Schema.Int, took: Histogram })
export type Served = typeof Served.Type

/** What a server under load answers. */
export const Cohorts = RpcGroup.make(Rpc.make("cohort", { payload: Cohort, success: Served }))

/** One request of a cohort. */
export interface Request {
  /** When it comes, in milliseconds of the node's steady clock. */
  readonly at: number
  /** Drawn for it alone, from 0 to 1. */
  readonly chance: number
  /** It is served, and answered. */
  readonly served: (at: number) => void
}

/** Sends each request of a cohort on its way through stations, and says how they fared once no client waits any more. */
export const crowd = Effect.fnUntraced(function* (
  { group: { now, advance } }: Station,
  { size, slice, timeout }: Cohort,
  send: (request: Request) => void,
) {
  const [from, seed] = [now(), yield* Random.nextInt]
  const took: number[] = []
  let inTime = 0
  for (let nth = 0; nth < size; nth++) {
    const at = from + ((nth + 0.5) * slice) / size
    const served = (done: number) => {
      if (done - at > timeout) return
      inTime++
      count(took, done - at)
    }
    send({ at, chance: chanceOf(join(seed, nth)), served })
  }
  yield* Effect.sleep(slice + timeout)
  advance()
  return { inTime, took }
})

