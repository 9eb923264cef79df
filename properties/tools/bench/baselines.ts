/**
 * The baselines that the simulator is compared with: a raw timer heap, and bare Effect.
 *
 * The raw heap is a binary heap of timers that drive plain callbacks, without fibers, nodes or a trace. It is separate from the
 * timeline of `#simulator/kernel`, so that it stays the same when that changes. Its delays are fractions, like random latencies. Integers would
 * make it faster, and unlike a simulator.
 */
import * as Clock from "effect/Clock"
import * as Context from "effect/Context"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import type * as Fiber from "effect/Fiber"
import * as Ref from "effect/Ref"
import * as Scheduler from "effect/Scheduler"
import { assertCount, type Workload } from "./measure.ts"

/** How many fibers, messages or calls are active at a time. */
export const inFlight = 10

/** The longest sleep or link latency, in milliseconds. */
export const maxDelay = 7

/** How long a fiber of the timer benchmark sleeps in a round: 1 to 7 ms. */
export const sleepMillis = (round: number): number => 1 + (round % maxDelay)

/** Random delays in [1, 7) from Marsaglia's xorshift. The branch predictor would learn a fixed table. */
class Delays {
  #state = 0x2545f491

  next(): number {
    let x = this.#state
    x ^= x << 13
    x ^= x >>> 17
    x ^= x << 5
    this.#state = x
    return 1 + ((x >>> 0) / 0x1_0000_0000) * 6
  }
}

class Timer {
  /** Starts as a fraction, so that V8 stores the field as a double from the start. */
  at = 0.5
  seq = 0
  callback: (() => void) | undefined = undefined
}

/** A binary min-heap of timers. It pools them, because allocating each one would slow the baseline down. */
class Heap {
  readonly #timers: Timer[] = []
  readonly #pool: Timer[] = []
  #seq = 0

  set(at: number, callback: () => void): void {
    const timers = this.#timers
    const timer = this.#pool.pop() ?? new Timer()
    timer.at = at
    timer.seq = this.#seq++
    timer.callback = callback
    let hole = timers.length
    timers.push(timer)
    while (hole > 0) {
      const above = (hole - 1) >> 1
      const parent = timers[above] as Timer
      if (parent.at <= at) break
      timers[hole] = parent
      hole = above
    }
    timers[hole] = timer
  }

  take(): Timer {
    const timers = this.#timers
    const first = timers[0] as Timer
    const last = timers.pop() as Timer
    const length = timers.length
    if (length === 0) return first
    let hole = 0
    for (;;) {
      let below = 2 * hole + 1
      if (below >= length) break
      let child = timers[below] as Timer
      if (below + 1 < length) {
        const right = timers[below + 1] as Timer
        if (right.at < child.at || (right.at === child.at && right.seq < child.seq)) {
          below++
          child = right
        }
      }
      if (last.at < child.at || (last.at === child.at && last.seq < child.seq)) break
      timers[hole] = child
      hole = below
    }
    timers[hole] = last
    return first
  }

  release(timer: Timer): void {
    timer.callback = undefined
    this.#pool.push(timer)
  }
}

export const rawHeap: Workload = {
  name: "callbacks on a heap",
  run: (events) => {
    const heap = new Heap()
    const delays = new Delays()
    let now = 0
    let seen = 0
    const callback = (): void => {
      seen++
      heap.set(now + delays.next(), callback)
    }
    for (let i = 0; i < inFlight; i++) heap.set(delays.next(), callback)
    while (seen < events) {
      const timer = heap.take()
      const due = timer.callback
      now = timer.at
      heap.release(timer)
      due?.()
    }
    assertCount("raw events", seen, events)
    return seen
  },
}

// The timer, message and call benchmarks on Effect alone: the timer heap drives a minimal Clock and Scheduler. There are no nodes,
// seeded random numbers, trace, digest or deadlines. The kernel runs the same fibers, so these workloads show how much of its cost
// is Effect's.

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
  run: (operations) => {
    const loop = new Loop()
    const program = programOf(loop)
    for (let nth = 0; nth < inFlight; nth++) loop.fork(program(nth))
    loop.runUntil(operations)
    assertCount(`operations of ${name} on bare Effect`, loop.completed, operations)
    return loop.completed
  },
})

export const sleepersOnBareEffect = onBareEffect("timers", (loop) =>
  Effect.fnUntraced(function* (nth) {
    for (let round = nth; ; round++) {
      yield* Effect.sleep(sleepMillis(round))
      loop.completed++
    }
  }),
)

export const ringOnBareEffect = onBareEffect("messages", (loop) => {
  const send = (token: { readonly hops: number }): Effect.Effect<void> =>
    Effect.sync(() => loop.afterLatency(() => loop.fork(handle(token))))
  const handle = Effect.fnUntraced(function* ({ hops }: { readonly hops: number }) {
    loop.completed++
    yield* send({ hops: hops + 1 })
  })
  return () => send({ hops: 0 })
})

export const callsOnBareEffect = onBareEffect("calls", (loop) => {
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
