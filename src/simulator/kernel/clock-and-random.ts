/** The simulated implementations of Effect's `Clock` and `Random` services. */
import type * as Clock from "effect/Clock"
import type * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import type * as Random from "effect/Random"
import { type Cause, causeOf } from "./cause.ts"
import type { Simulation } from "./event-loop.ts"
import type { TimerCallback } from "./event-queue.ts"
import { epochMillis, type HardwareClock } from "./hardware-clock.ts"
import { hashPair, RandomStream } from "./prng.ts"
import type { Process } from "./scheduler.ts"

const million = 1_000_000
const longSleepMillis = 100

interface Sleeper {
  readonly cause: Cause
  readonly resume: (effect: Effect.Effect<void>) => void
}

const wake: TimerCallback = {
  run(payload) {
    const sleeper = payload as Sleeper
    sleeper.cause.nextRound()
    sleeper.resume(Effect.void)
  },
}

const millisOf = (duration: Duration.Duration): number => {
  const value = duration.value
  switch (value._tag) {
    case "Millis":
      return value.millis
    case "Nanos":
      return Number(value.nanos) / million
    case "Infinity":
      return Number.POSITIVE_INFINITY
    default:
      return Number.NEGATIVE_INFINITY
  }
}

/** Effect's `Clock` for one incarnation of a node. It reads the node's hardware clock. */
export class NodeClock implements Clock.Clock {
  readonly #process: Process
  readonly #hardware: HardwareClock
  readonly currentTimeMillis: Effect.Effect<number>
  readonly currentTimeNanos: Effect.Effect<bigint>
  readonly monotonicTimeNanos: Effect.Effect<bigint>

  constructor(process: Process) {
    this.#process = process
    this.#hardware = process.clock
    this.currentTimeMillis = Effect.sync(() => this.currentTimeMillisUnsafe())
    this.currentTimeNanos = Effect.sync(() => this.currentTimeNanosUnsafe())
    this.monotonicTimeNanos = Effect.sync(() => this.monotonicTimeNanosUnsafe())
  }

  #wallMicros(): number {
    return this.#hardware.elapsed(this.#process.simulation.now) + this.#hardware.offset
  }

  currentTimeMillisUnsafe(): number {
    return epochMillis + Math.floor(this.#wallMicros() / 1000)
  }

  currentTimeNanosUnsafe(): bigint {
    return BigInt(epochMillis) * 1_000_000n + BigInt(this.#wallMicros()) * 1000n
  }

  monotonicTimeNanosUnsafe(): bigint {
    return BigInt(this.#hardware.elapsed(this.#process.simulation.now)) * 1000n
  }

  sleep(duration: Duration.Duration): Effect.Effect<void> {
    const millis = millisOf(duration)
    if (millis <= 0) return Effect.yieldNow
    if (millis === Number.POSITIVE_INFINITY) return Effect.never
    return Effect.callback<void>((resume) => {
      const { timeline } = this.#process.simulation
      const cause = causeOf(Fiber.getCurrent())
      const timer = this.#process.setTimer(millis, wake, { cause, resume } satisfies Sleeper)
      // A finalizer makes a sleep slower, so short sleeps have none. If one is interrupted, its timer fires without effect.
      if (millis < longSleepMillis) return
      const seq = timer.seq
      return Effect.sync(() => timeline.cancel(timer, seq))
    })
  }
}

/** Effect's `Random` for a node. Each draw is keyed by the node and by the cause of the calling fiber. */

export class NodeRandom implements Random.Random {
  readonly #simulation: Simulation
  readonly #salt: number

  /** `name` is the hash of the node's id. */
  constructor(simulation: Simulation, name: number) {
    this.#simulation = simulation
    this.#salt = hashPair(hashPair(simulation.seed, RandomStream.random), name)
  }

  #nextBits(): number {
    return hashPair(this.#salt, this.#simulation.runningCause().next()) >>> 0
  }

  nextIntUnsafe(): number {
    const high = this.#nextBits()
    const low = this.#nextBits()
    const magnitude = high * 0x20_0000 + (low >>> 11)
    return (low & 1) === 0 ? magnitude : 0 - magnitude
  }

  nextDoubleUnsafe(): number {
    return this.#nextBits() / 0x1_0000_0000
  }
}
