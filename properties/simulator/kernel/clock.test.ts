/**
 * Tests a node's clock against exact rational arithmetic. Faults may change the wall-clock time, but monotonic time never goes
 * back, and a sleep lasts its duration on the node's clock.
 */
import * as Clock from "effect/Clock"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { epochMillis, HardwareClock, Simulation } from "#simulator/kernel"
import { eventBudget, testNode } from "./test-node.ts"

const million = 1_000_000n

/** Divides, and rounds half up. */
const rounded = (numerator: bigint, denominator: bigint): bigint => {
  const doubled = 2n * numerator + denominator
  const quotient = doubled / (2n * denominator)
  return doubled < 0n && doubled % (2n * denominator) !== 0n ? quotient - 1n : quotient
}

const minutes = 60_000_000
const drift = fc.integer({ min: -500_000, max: 500_000 })
const shift = fc.integer({ min: -600 * minutes, max: 600 * minutes })
const span = fc.nat(10 * minutes)
const length = fc.integer({ min: 1, max: 10 * minutes })

/** A sequence of changes to a clock: time passes, the clock jumps, or its drift changes. */
const clockChanges = fc.array(
  fc.oneof(
    fc.record({ do: fc.constant("pass" as const), by: span }),
    fc.record({ do: fc.constant("jump" as const), by: shift }),
    fc.record({ do: fc.constant("drift" as const), by: drift }),
  ),
  { maxLength: 30 },
)

/** Reads all three clocks at one time. */
const reading = Effect.all([Clock.currentTimeMillis, Clock.currentTimeNanos, Clock.monotonicTimeNanos])

describe("a node's clock", () => {
  it("matches exact arithmetic for wall-clock and monotonic time after any skew, drift and jump", async () => {
    await fc.assert(
      fc.property(clockChanges, (changes) => {
        const simulation = new Simulation({ seed: 1 })
        const { hardware, run } = testNode(simulation)
        let since = 0n
        let counted = 0n
        let offset = 0n
        let rate = million
        let last = 0n
        for (const { do: what, by } of changes) {
          if (what === "pass") {
            simulation.now += by
            since += BigInt(by)
          } else if (what === "jump") {
            hardware.offset += by
            offset += BigInt(by)
          } else {
            hardware.setDrift(simulation.now, by)
            counted += rounded(since * rate, million)
            since = 0n
            rate = million + BigInt(by)
          }
          const local = counted + rounded(since * rate, million)
          const wall = local + offset
          let read: readonly [millis: number, nanos: bigint, monotonic: bigint] = [0, 0n, 0n]
          run(Effect.map(reading, (all) => (read = all)))
          const [millis, nanos, monotonic] = read
          expect(monotonic).toBe(local * 1000n)
          expect(nanos).toBe(BigInt(epochMillis) * million + wall * 1000n)
          expect(BigInt(millis)).toBe(BigInt(epochMillis) + (wall - (((wall % 1000n) + 1000n) % 1000n)) / 1000n)
          expect(monotonic).toBeGreaterThanOrEqual(last)
          last = monotonic
        }
      }),
    )
  })

  it("never goes back, under any sequence of drifts", async () => {
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: -3_000_000, max: 3_000_000 }), { maxLength: 6 }), (drifts) => {
        const clock = new HardwareClock()
        let now = 0
        let last = 0
        for (const each of drifts) {
          clock.setDrift(now, each)
          expect(clock.drift).toBe(each)
          for (let step = 0; step < 50; step++) {
            const local = clock.elapsed(++now)
            expect(local).toBeGreaterThanOrEqual(last)
            last = local
          }
          // Even the slowest clock finishes a sleep in finite time.
          const end = clock.timeOf(last + 1_000_000, now)
          expect(Number.isSafeInteger(end)).toBe(true)
          expect(end).toBeGreaterThan(now)
        }
      }),
    )
  })

  it("measures a sleep on the node's clock, so a fast clock wakes early", async () => {
    await fc.assert(
      fc.property(span, drift, length, shift, (before, partsPerMillion, micros, offset) => {
        const simulation = new Simulation({ seed: 1 })
        const { hardware, run } = testNode(simulation)
        simulation.now = before
        hardware.offset = offset
        hardware.setDrift(before, partsPerMillion)
        const started = hardware.elapsed(before)
        let woke = -1
        run(
          Effect.flatMap(Effect.sleep(Duration.nanos(BigInt(micros) * 1000n)), () =>
            Effect.sync(() => {
              woke = simulation.now
            }),
          ),
        )
        expect(simulation.advance(Number.MAX_SAFE_INTEGER, eventBudget)).toBe("quiescent")
        expect(hardware.elapsed(woke) - started).toBeGreaterThanOrEqual(micros)
        expect(hardware.elapsed(woke - 1) - started).toBeLessThan(micros)
      }),
    )
  })

  it("ends a sleep of zero immediately, and an infinite sleep never", () => {
    const simulation = new Simulation({ seed: 1 })
    const { run } = testNode(simulation)
    const none = [run(Effect.sleep(0)), run(Effect.sleep("-1 second")), run(Effect.sleep(Duration.zero))]
    const never = run(Effect.sleep(Duration.infinity))
    expect(simulation.advance(eventBudget, eventBudget)).toBe("quiescent")
    expect(simulation.now).toBe(0)
    expect(none.every((fiber) => fiber.pollUnsafe() !== undefined)).toBe(true)
    expect(never.pollUnsafe()).toBeUndefined()
  })

  it("cancels the timer of a long sleep that is interrupted", () => {
    const simulation = new Simulation({ seed: 1 })
    const { run } = testNode(simulation)
    const fiber = run(Effect.sleep("1 hour"))
    run(Effect.sync(() => fiber.interruptUnsafe()))
    expect(simulation.advance(2 * 60 * minutes, eventBudget)).toBe("quiescent")
    expect(simulation.now).toBe(0)
  })
})
