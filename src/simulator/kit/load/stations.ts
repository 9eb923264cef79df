/**
 * The Effect API for a node's queueing stations (worker pools), which serve both batched load and individual requests.
 */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { type Facts, Is, Kind, monotonicClock, Processor } from "#simulator/world"
import { isStateFact, stateEmitter } from "../display/node-state.ts"
import { type Events, traceEntries } from "../invariants/events.ts"
import { Refused } from "../rpc/client.ts"
import { Station, type StationGroup, type StationOptions, stationShape } from "./station.ts"

/** The default interval at which stations are advanced, in milliseconds. */
const defaultTickMillis = 50
/** How often an individual request polls for a worker that another request holds, in milliseconds. */
const pollInterval = 10

/** Creates stations that share the clock `now`, in milliseconds. */
export const grouped = (
  now: () => number,
  options: readonly StationOptions[],
  tickMillis = defaultTickMillis,
): readonly Station[] => {
  let before = now()
  const advance = () => {
    const until = now()
    for (const station of stations) {
      // A long gap means that the node was paused and did no work.
      if (until - before > 2 * tickMillis) station.freeze(until)
      station.updateSpeed()
    }
    before = until
    for (;;) {
      let first: Station | undefined
      let at = Number.POSITIVE_INFINITY
      for (const station of stations) {
        if (station.next >= at) continue
        first = station
        at = station.next
      }
      if (first === undefined || at > until) break
      group.at = at
      first.step(at)
    }
    group.at = until
    for (const station of stations) station.advanceTo(until)
  }
  const group: StationGroup = { now, advance, at: before, tickMillis }
  const stations = options.map((each) => new Station(each, group))
  return stations
}

/** Formats the busy workers and the queue length of each station. */
const formatUsage = (stations: Readonly<Record<string, Station>>): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(stations).map(([name, { busy, workers, waiting }]) => [
      name,
      `${busy} of ${workers}${waiting === 0 ? "" : `, ${waiting} wait`}`,
    ]),
  )

/** Emits the numbers of busy workers and of waiting jobs at the station with this name, whenever a station of its node changes. */
export const stationUsage = (name: string): Events<{ readonly busy: number; readonly waiting: number }> =>
  traceEntries(Kind.fact).map(({ value: fact }) => {
    if (!isStateFact(fact) || fact.name !== "busy") return undefined
    const usage = (fact.things[0]?.[1] as ReturnType<typeof formatUsage> | undefined)?.[name]
    const [busy, , waiting = 0] = usage?.match(/\d+/g)?.map(Number) ?? []
    return busy === undefined ? undefined : { busy, waiting }
  })

const stationOptions = Is.struct<StationOptions>(
  { workers: Is.atLeast(0), queueTimeout: Is.atLeast(0), speed: Is.callback },
  "workers",
)

/**
 * Creates named stations for the lifetime of a node. By default, workers run at the speed of the node's CPU. A longer
 * `tickMillis` (default: 50 ms) makes long runs cheaper, but delays the reaction to speed changes.
 *
 * @example
 * const { cpu } = yield* Load.stations({ cpu: { workers: 4 } })
 * yield* Load.occupyWorker(cpu, 20)
 */
export const stations = Is.guard("stations", { options: Is.record(stationOptions), "tickMillis?": Is.positive })(
  Effect.fnUntraced(function* <const Options extends Readonly<Record<string, StationOptions>>>(
    options: Options,
    tickMillis = defaultTickMillis,
  ): Effect.fn.Return<{ readonly [Name in keyof Options]: Station }, never, Scope.Scope | Processor | Facts> {
    const now = yield* monotonicClock
    const { speed } = yield* Processor
    const emit = yield* stateEmitter
    const names = Object.keys(options)
    const all = grouped(
      now,
      Object.values(options).map((each) => ({ speed, ...each })),
      tickMillis,
    )
    const byName = Object.fromEntries(all.map((station, nth) => [names[nth], station]))
    let before = ""
    const pass = Effect.sync(() => {
      all[0]?.group.advance()
      const busy = formatUsage(byName)
      const summary = Object.values(busy).join()
      if (summary !== before) emit({ name: "busy", of: "value", things: [["busy", busy]] })
      before = summary
    })
    yield* Effect.forkScoped(Effect.forever(Effect.andThen(Effect.sleep(tickMillis), pass)))
    return byName as { readonly [Name in keyof Options]: Station }
  }),
)

/**
 * Waits until a request is served, or has acquired a worker if `work` is undefined. Fails with `Refused` on a queue
 * timeout.
 */
const visit = Effect.fnUntraced(function* (station: Station, work: number | undefined) {
  const { now, advance, tickMillis } = station.group
  let state: "waits" | "served" | "gave up" = "waits"
  const served = () => {
    state = "served"
  }
  station.join({
    at: now(),
    ...(work === undefined ? { begins: served } : { work, ends: served }),
    givesUp: () => {
      state = "gave up"
    },
  })
  for (advance(); state === "waits"; advance()) {
    // The next event time is exact unless the speed changes, so sleep for at most one tick.
    const next = Math.min(tickMillis, Math.ceil(station.next - now()))
    yield* Effect.sleep(work === undefined ? pollInterval : next)
  }
  if (state === "gave up") return yield* new Refused({ reason: "busy" })
})

/**
 * Waits for a worker and occupies it for `millis` milliseconds at full speed. Fails with `Refused` on a queue timeout.
 */
export const occupyWorker = Is.guard("occupyWorker", { station: stationShape, millis: Is.atLeast(0) })(
  (station: Station, millis: number): Effect.Effect<void, Refused> => Effect.uninterruptible(visit(station, millis)),
)

/** Acquires a worker until `releaseWorker` is called. Fails with `Refused` on a queue timeout. */
export const acquireWorker = (station: Station): Effect.Effect<void, Refused> =>
  Effect.uninterruptible(visit(station, undefined))

/** Releases the worker that `acquireWorker` acquired. */
export const releaseWorker = (station: Station): Effect.Effect<void> =>
  Effect.sync(() => station.leave(station.group.now()))
