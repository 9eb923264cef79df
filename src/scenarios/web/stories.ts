/** The helpers that the web scenarios share. */
import { defaultStormOptions, every } from "#run"

interface Call {
  readonly _tag: string
  readonly [field: string]: unknown
}

/** A request for a static page every 500 ms. */
export const pages = (times: number) =>
  every<Call>(500, times, (at, nth) => ({ at, client: 1 + (nth % 4), call: { _tag: "page" } }))

/** Random runs keep the scenario's load. */
export const busy = { ...defaultStormOptions, parameters: [] }
