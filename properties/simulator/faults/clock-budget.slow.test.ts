/** A search keeps each clock within the errors that its system tolerates, and reaches those limits. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import * as fc from "fast-check"
import { always, defineSystem, facts, record, shake } from "snowglobe"
import { expect, it } from "vitest"
import { epochMillis } from "#simulator/kernel"
import type { FaultOptions } from "#simulator/kit"
import { Network } from "#simulator/world"
import { runs } from "../../support/thorough/scale.ts"
import { monotonic, pair, runUnder } from "./probe.ts"

/** The monotonic clock, and how far the wall clock is ahead of it, in microseconds. */
const Reading = Schema.TaggedStruct("Reading", { own: Schema.Int, offset: Schema.Int })

const readClocks = Effect.gen(function* () {
  const clock = yield* Clock.Clock
  const own = Number(clock.monotonicTimeNanosUnsafe() / 1000n)
  const wall = Number(clock.currentTimeNanosUnsafe() / 1000n) - epochMillis * 1000
  yield* record(Reading, { own, offset: wall - own })
  yield* Effect.sleep(100)
})

interface Limits {
  readonly drift: number
  readonly jump: number
}

/** A clock returns whole microseconds, and each change of its rate rounds once more. */
const rounding = 3

const probe = (tolerates: Limits, { drift, jump }: Limits) =>
  defineSystem({
    name: "probe",
    description: "A node reads its clocks.",
    nodes: { a: Effect.forever(readClocks) },
    tolerates,
    invariants: {
      rate: always("The clock drifts within its limit.", ({ on, check }) => {
        let last = { own: 0, time: 0 }
        on(facts(Reading), ({ own }, { time }) => {
          const passed = (time - last.time) * 1000
          check(Math.abs(own - last.own - passed) <= (passed * drift) / 1e6 + rounding, "the clock drifts too much")
          last = { own, time }
        })
      }),
      offset: always("The wall clock is within its limit.", ({ on, check }) =>
        on(facts(Reading), ({ offset }) => check(Math.abs(offset) <= jump * 1000, `the offset is ${offset}`)),
      ),
    },
  })

/** Limits of every magnitude. */
const limits = fc.record({
  drift: fc.constantFrom(100, 3000, 100_000, 200_000, 500_000),
  jump: fc.constantFrom(1, 70, 5000, 3_600_000, 86_400_000),
})

const searches: readonly FaultOptions[] = [{}, { include: ["clock"] }, { include: ["clock"], duration: "2 seconds" }]

it.for(searches)("a clock stays within the tolerated errors, with the faults %j", (faults) =>
  fc.assert(
    fc.property(limits, fc.nat(), (tolerated, seed) => {
      const { verdict, exercised } = shake(probe(tolerated, tolerated), { seed, numRuns: 60, faults })
      expect({ verdict, exercised }).toEqual({ verdict: "holds", exercised: { rate: 60, offset: 60 } })
    }),
    { numRuns: runs(6) },
  ),
)

it.for([
  ["drift", "rate"],
  ["jump", "offset"],
] as const)("a search exceeds half of the tolerated %s", ([error, invariant]) =>
  fc.assert(
    fc.property(limits, fc.nat(), (tolerated, seed) => {
      const halved = probe(tolerated, { ...tolerated, [error]: tolerated[error] / 2 })
      expect(shake(halved, { seed, numRuns: 500 }).violation?.invariant).toBe(invariant)
    }),
    { numRuns: runs(8) },
  ),
)

it.for([
  ["drift:a=+10%@1s+1s,drift:a=+10%@2s+1s", 0],
  ["drift:a=+10%@1s+1s,drift:a=+1%@1s+2s", 2],
  ["jump:a=+1s@1s,jump:a=-1s@1s,jump:a=+1s@1s", 0],
  ["jump:a=+1s@1s,skew:a=+1ms@1s+1s", 2],
  ["skew:a=-1s@1s+1s,jump:a=+1s@1s,jump:a=+1s@1s", 2],
] as const)("of %s, %i faults exceed the budget", ([faults, count]) => {
  const { invariants } = runUnder(probe({ drift: 100_000, jump: 1000 }, { drift: 0, jump: 0 }), faults)
  const violated = invariants.filter(({ verdict }) => verdict === "violated")
  expect(violated.map(({ untolerated = [] }) => untolerated.length)).toEqual([count])
})

it.for([{ drift: 0.1 }, { drift: 500_001 }, { jump: 86_400_001 }])(
  "refuses the tolerance %j, which no fault can reach",
  (wrong) => {
    const none = { drift: 0, jump: 0 }
    expect(() => probe({ ...none, ...wrong }, none)).toThrow("a whole number of")
  },
)

const timers = {
  "Effect.sleep": (millis: number) => Effect.sleep(millis),
  setTimeout: (millis: number) => Effect.callback<void>((resume) => void setTimeout(() => resume(Effect.void), millis)),
  "the timeout of a request": (timeout: number) =>
    Effect.ignore(Network.use(({ call }) => call("b", { _tag: "Ping" }, { timeout }))),
}

const drift = fc
  .tuple(fc.integer({ min: -25, max: 25 }), fc.nat(2000), fc.integer({ min: 1, max: 1900 }))
  .map(([percent, at, lasts]) => `drift:a=${percent}%@${at}+${lasts}`)

it.for(Object.entries(timers))("%s lasts its time on the node's own clock, whenever the drift changes", ([, wait]) =>
  fc.assert(
    fc.property(
      fc.array(drift, { minLength: 1, maxLength: 3 }),
      fc.integer({ min: 50, max: 1500 }),
      (faults, millis) => {
        const excesses: number[] = []
        const measure = Effect.gen(function* () {
          const start = yield* monotonic
          yield* wait(millis)
          excesses.push((yield* monotonic) - start - millis * 1000)
        })
        runUnder(pair(Effect.forever(measure), Effect.never), faults.join())
        expect(excesses).not.toEqual([])
        // A fast clock can skip a microsecond.
        expect(excesses.filter((micros) => micros !== 0 && micros !== 1)).toEqual([])
      },
    ),
    { numRuns: runs(40) },
  ),
)
