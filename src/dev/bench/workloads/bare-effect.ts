/**
 * W1, W2 and W3 on bare Effect: the raw heap drives a minimal Clock and Scheduler. There are no nodes, seeded random numbers, trace,
 * digest or deadlines. The kernel runs the same fibers, so these figures show how much of its cost is Effect's.
 */
import * as Clock from "effect/Clock"
import * as Context from "effect/Context"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type * as Fiber from "effect/Fiber"
import * as Ref from "effect/Ref"
import * as Scheduler from "effect/Scheduler"
import { claim, type Workload } from "../measure.ts"
import { Delays, Heap, inFlight } from "./raw.ts"
import { restOf } from "./sleepers.ts"

const dispatcher: Scheduler.SchedulerDispatcher = { scheduleTask: (task) => task(), flush: () => {} }

/** Runs every task at once, and never makes a fiber yield. */
const scheduler: Scheduler.Scheduler = {
  executionMode: "sync",
  shouldYield: () => false,
  makeDispatcher: () => dispatcher,
}

/** An event loop in virtual milliseconds, which is also the Clock of its fibers. */
class Loop implements Clock.Clock {
  readonly #heap = new Heap()
  readonly #delays = new Delays()
  #now = 0
  /** How many operations the workload has completed. */
  completed = 0

  readonly fork: <A>(effect: Effect.Effect<A>) => Fiber.Fiber<A> = Effect.runForkWith(
    Context.add(Context.make(Scheduler.Scheduler, scheduler), Clock.Clock, this),
  )

  readonly currentTimeMillis = Effect.sync(() => this.currentTimeMillisUnsafe())
  readonly currentTimeNanos = Effect.sync(() => this.currentTimeNanosUnsafe())
  readonly monotonicTimeNanos = this.currentTimeNanos

  currentTimeMillisUnsafe(): number {
    return this.#now
  }

  currentTimeNanosUnsafe(): bigint {
    return BigInt(Math.round(this.#now * 1e6))
  }

  monotonicTimeNanosUnsafe(): bigint {
    return this.currentTimeNanosUnsafe()
  }

  sleep(duration: Duration.Duration): Effect.Effect<void> {
    return Effect.callback((resume) => {
      this.#heap.set(this.#now + Duration.toMillis(duration), () => resume(Exit.void))
    })
  }

  /** Calls back after the latency of a link: 1 to 7 ms. */
  afterLatency(callback: () => void): void {
    this.#heap.set(this.#now + this.#delays.next(), callback)
  }

  runUntil(operations: number): void {
    while (this.completed < operations) {
      const timer = this.#heap.take()
      const { at, callback } = timer
      this.#now = at
      this.#heap.release(timer)
      callback?.()
    }
  }
}

/** A workload of 10 concurrent activities. `programOf` returns the program that starts each of them. */
const onBareEffect = (name: string, programOf: (loop: Loop) => (nth: number) => Effect.Effect<void>): Workload => ({
  name: `${name} on bare Effect`,
  play: (operations) => {
    const loop = new Loop()
    const program = programOf(loop)
    for (let nth = 0; nth < inFlight; nth++) loop.fork(program(nth))
    loop.runUntil(operations)
    claim(`operations of ${name} on bare Effect`, loop.completed, operations)
    return loop.completed
  },
})

export const sleepersOnBareEffect = onBareEffect("W1", (loop) =>
  Effect.fnUntraced(function* (nth) {
    for (let round = nth; ; round++) {
      yield* Effect.sleep(restOf(round))
      loop.completed++
    }
  }),
)

export const ringOnBareEffect = onBareEffect("W2", (loop) => {
  const send = (token: { readonly hops: number }): Effect.Effect<void> =>
    Effect.sync(() => loop.afterLatency(() => loop.fork(handle(token))))
  const handle = Effect.fnUntraced(function* ({ hops }: { readonly hops: number }) {
    loop.completed++
    yield* send({ hops: hops + 1 })
  })
  return () => send({ hops: 0 })
})

export const callsOnBareEffect = onBareEffect("W3", (loop) => {
  const served = Ref.makeUnsafe(0)
  const handle = Effect.fnUntraced(function* ({ ask }: { readonly ask: number }) {
    const before = yield* Ref.getAndUpdate(served, (n) => n + 1)
    return { answer: ask, before }
  })
  const call = (request: { readonly ask: number }) =>
    Effect.callback<unknown>((resume) => {
      loop.afterLatency(() => {
        loop.fork(handle(request)).addObserver((response) => loop.afterLatency(() => resume(response)))
      })
    })
  return Effect.fnUntraced(function* () {
    for (let ask = 0; ; ask++) {
      yield* call({ ask })
      loop.completed++
    }
  })
})
