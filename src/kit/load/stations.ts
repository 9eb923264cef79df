/** The stations of a node: where requests wait for workers, thousands of cohorts and a few traced ones in the same queues. */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { type Facts, Processor } from "#world"
import { monotonicClock } from "../clock.ts"
import { Refused } from "../rpc/errors.ts"
import { stateEmitter } from "../view/state.ts"
import { type StationGroup, Station, type StationOptions } from "./station.ts"

/** Time passes at stations at least so often, in milliseconds, whether anybody comes or not, unless they say otherwise. */
const defaultBeat = 50
/** How often a traced request looks whether a worker is free whom somebody else keeps, in milliseconds. */
const pollInterval = 10

/** Stations for which time passes together, by a clock in milliseconds. */
export const grouped = (
  now: () => number,
  options: readonly StationOptions[],
  beat = defaultBeat,
): readonly Station[] => {
  let before = now()
  const advance = () => {
    const until = now()
    for (const station of stations) {
      // A node that was paused has done nothing meanwhile.
      if (until - before > 2 * beat) station.freeze(until)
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
  const group: StationGroup = { now, advance, at: before, beat }
  const stations = options.map((each) => new Station(each, group))
  return stations
}

/** How busy stations are, in words. */
const formatUsage = (stations: Readonly<Record<string, Station>>): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(stations).map(([name, { busy, workers, waiting }]) => [
      name,
      `${busy} of ${workers}${waiting === 0 ? "" : `, ${waiting} wait`}`,
    ]),
  )

/**
 * Opens a node's stations, by name, for as long as it lives. Their workers are as fast as its processor, unless they say
 * otherwise. A longer `beat` (ms) costs less where a run lasts minutes: they notice that much later how fast they are.
 */
export const stations = Effect.fnUntraced(function* <const Options extends Readonly<Record<string, StationOptions>>>(
  options: Options,
  beat = defaultBeat,
): Effect.fn.Return<{ readonly [Name in keyof Options]: Station }, never, Scope.Scope | Processor | Facts> {
  const now = yield* monotonicClock
  const { speed, usage } = yield* Processor
  const tell = yield* stateEmitter
  const names = Object.keys(options)
  const all = grouped(
    now,
    Object.values(options).map((each) => ({ speed, ...each })),
    beat,
  )
  // Those with a speed of their own stand for work that is done elsewhere.
  usage.push(...all.flatMap((station, nth) => (Object.values(options)[nth]?.speed ? [] : () => station.usage())))
  const byName = Object.fromEntries(all.map((station, nth) => [names[nth], station]))
  let before = ""
  const pass = Effect.sync(() => {
    all[0]?.group.advance()
    const busy = formatUsage(byName)
    const words = Object.values(busy).join()
    if (words !== before) tell({ name: "busy", of: "value", things: [["busy", busy]] })
    before = words
  })
  yield* Effect.forkScoped(Effect.forever(Effect.andThen(Effect.sleep(beat), pass)))
  return byName as { readonly [Name in keyof Options]: Station }
})

/** Waits at a station until `look` says that it is over; a request that has waited for too long is refused. */
const visit = Effect.fnUntraced(function* (station: Station, work: number | undefined) {
  const { now, advance, beat } = station.group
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
    // When a worker is done is known in advance, unless he becomes slower or faster.
    const next = Math.min(beat, Math.ceil(station.next - now()))
    yield* Effect.sleep(work === undefined ? pollInterval : next)
  }
  if (state === "gave up") return yield* new Refused({ reason: "busy" })
})

/** A traced request waits for a worker, who is at it for so many milliseconds at full speed. */
export const work = (station: Station, millis: number): Effect.Effect<void, Refused> =>
  Effect.uninterruptible(visit(station, millis))

/** A traced request waits for a worker, and keeps it until somebody calls `leave`. */
export const enter = (station: Station): Effect.Effect<void, Refused> =>
  Effect.uninterruptible(visit(station, undefined))

export const leave = (station: Station): Effect.Effect<void> => Effect.sync(() => station.leave(station.group.now()))

/** A traced request waits for a worker, and keeps it while it does something. */
export const hold = <A, E, R>(station: Station, use: Effect.Effect<A, E, R>): Effect.Effect<A, E | Refused, R> =>
  Effect.acquireUseRelease(
    enter(station),
    () => use,
    () => leave(station),
  )
