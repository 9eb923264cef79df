/**
 * Micro-benchmarks of timers, messages and calls, each on the kernel and on Effect's TestClock. The kernel records a full trace and a
 * digest. All nodes run the same program, and links have a latency of 1 to 7 ms.
 */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Queue from "effect/Queue"
import * as Ref from "effect/Ref"
import * as TestClock from "effect/testing/TestClock"
import { Network, type Program, World, withOwnRandom } from "#simulator/world"
import { inFlight, maxDelay, sleepMillis } from "./baselines.ts"
import { assertCount, type Workload } from "./measure.ts"

const idsOf = (nodes: number): readonly string[] => Array.from({ length: nodes }, (_, i) => `n${i + 1}`)

const worldOf = (ids: readonly string[], program: (nth: number) => ReturnType<Program>): World => {
  const topology = { local: [1000, 7000], remote: [1000, 7000], clients: ["east"], sync: [1000, 6000] } as const
  return new World({
    seed: 1,
    schedulingPolicy: "fifo",
    calmAt: Number.MAX_SAFE_INTEGER,
    keep: "everything",
    nodes: ids.map((id, nth) => ({
      id,
      region: "east",
      client: false,
      topology,
      program: () => program(nth),
    })),
  })
}

/** Counts operations, and halts the simulation after the last one. */
export class Countdown {
  #total = 0
  #left = 0

  /** Counts one completed operation. */
  count(world: World): void {
    if (--this.#left === 0) world.simulation.halt()
  }

  /** Runs a booted world for `operations` more operations, and returns the total so far. */
  run(world: World, operations: number): number {
    this.#left += operations
    this.#total += operations
    const outcome = world.advance(Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER)
    if (outcome !== "halted") throw new Error(`A workload ended ${outcome}: ${world.defects[0]?.text ?? "no defect"}`)
    assertCount("operations left", this.#left, 0)
    return this.#total
  }
}

/** A TestClock cannot be halted after a number of operations, so each of the 10 activities does an equal share of them. */
const perActivity = (operations: number): number => Math.ceil(operations / inFlight)

const delayOf = (nth: number, round: number): number => sleepMillis(nth + round)

// Timers: 10 fibers, each sleeping 1 to 7 virtual milliseconds in a loop. An operation is a wake-up.

const sleepers = Array.from({ length: 10 }, (_, nth) => nth)

export const sleepersOnKernel: Workload = {
  name: "timers on the kernel",
  run: (wakes) => {
    const countdown = new Countdown()
    const sleeper = Effect.fnUntraced(function* (nth: number) {
      for (let round = nth; ; round++) {
        yield* Effect.sleep(sleepMillis(round))
        countdown.count(world)
      }
    })
    const program = Effect.forEach(sleepers, (nth) => withOwnRandom(`sleeper ${nth}`, sleeper(nth)), {
      concurrency: "unbounded",
      discard: true,
    })
    const world: World = worldOf(["n1"], () => program)
    world.boot()
    return countdown.run(world, wakes)
  },
}

export const sleepersOnTestClock: Workload = {
  name: "timers on TestClock",
  run: async (wakes) => {
    const share = perActivity(wakes)
    let seen = 0
    const sleeper = Effect.fnUntraced(function* (nth: number) {
      for (let round = 0; round < share; round++) {
        yield* Effect.sleep(sleepMillis(nth + round))
        seen++
      }
    })
    const program = Effect.gen(function* () {
      const fibers = yield* Effect.forEach(sleepers, (nth) => Effect.forkChild(sleeper(nth)))
      yield* TestClock.adjust(share * maxDelay)
      yield* Fiber.joinAll(fibers)
    })
    await Effect.runPromise(Effect.provide(program, TestClock.layer()))
    assertCount("wake-ups on TestClock", seen, share * sleepers.length)
    return seen
  },
}

// Messages: 10 messages circulate in a ring of nodes, each of which forwards what it receives. An operation is a delivery.

interface Token {
  readonly hops: number
}

/** A booted world in which the messages circulate until the countdown halts it. */
export const ringWorld = (countdown: Countdown): World => {
  const ids = idsOf(inFlight)
  const program = Effect.fnUntraced(function* (nth: number) {
    const network = yield* Network
    const next = ids[(nth + 1) % ids.length] as string
    const handle = Effect.fnUntraced(function* (message: unknown) {
      const { hops } = message as Token
      countdown.count(world)
      yield* network.send(next, { hops: hops + 1 } satisfies Token)
    })
    yield* network.serve(handle)
    yield* network.send(next, { hops: 0 } satisfies Token)
  })
  const world: World = worldOf(ids, program)
  world.boot()
  return world
}

export const ringOnKernel: Workload = {
  name: "messages on the kernel",
  run: (deliveries) => {
    const countdown = new Countdown()
    return countdown.run(ringWorld(countdown), deliveries)
  },
}

export const ringOnTestClock: Workload = {
  name: "messages on TestClock",
  run: async (deliveries) => {
    const hopsEach = perActivity(deliveries)
    let seen = 0
    const program = Effect.gen(function* () {
      const mailboxes = yield* Effect.forEach(idsOf(inFlight), () => Queue.unbounded<Token>())
      const node = Effect.fnUntraced(function* (mailbox: Queue.Queue<Token>, nth: number) {
        const next = mailboxes[(nth + 1) % mailboxes.length] as Queue.Queue<Token>
        while (true) {
          const { hops } = yield* Queue.take(mailbox)
          seen++
          if (hops + 1 === hopsEach) continue
          yield* Effect.forkDetach(Effect.delay(Queue.offer(next, { hops: hops + 1 }), delayOf(nth, hops)))
        }
      })
      for (const [nth, mailbox] of mailboxes.entries()) {
        yield* Effect.forkChild(node(mailbox, nth))
        yield* Queue.offer(mailbox, { hops: 0 })
      }
      yield* TestClock.adjust(hopsEach * maxDelay)
    })
    await Effect.runPromise(Effect.provide(program, TestClock.layer()))
    assertCount("deliveries on TestClock", seen, hopsEach * inFlight)
    return seen
  },
}

// Calls: 10 clients each call the next node in a loop, with a timeout of 100 ms that never expires. An operation is a call.

const clients = inFlight
const deadline = 100

interface CallRequest {
  readonly ask: number
}

export const callsOnKernel: Workload = {
  name: "calls on the kernel",
  run: (calls) => {
    const countdown = new Countdown()
    const ids = idsOf(clients)
    const program = Effect.fnUntraced(function* (nth: number) {
      const network = yield* Network
      const served = yield* Ref.make(0)
      const handle = Effect.fnUntraced(function* (message: unknown) {
        const { ask } = message as CallRequest
        const before = yield* Ref.getAndUpdate(served, (n) => n + 1)
        return { answer: ask, before }
      })
      yield* network.serve(handle)
      const next = ids[(nth + 1) % clients] as string
      for (let ask = 0; ; ask++) {
        yield* network.call(next, { ask } satisfies CallRequest, { timeout: deadline })
        countdown.count(world)
      }
    }, Effect.orDie)
    const world: World = worldOf(ids, program)
    world.boot()
    return countdown.run(world, calls)
  },
}

export const callsOnTestClock: Workload = {
  name: "calls on TestClock",
  run: async (calls) => {
    const share = perActivity(calls)
    let seen = 0
    const program = Effect.gen(function* () {
      const served = yield* Ref.make(0)
      const serve = Effect.fnUntraced(function* (ask: number, nth: number, reply: Deferred.Deferred<CallRequest>) {
        yield* Effect.sleep(delayOf(nth, ask))
        yield* Ref.update(served, (n) => n + 1)
        yield* Effect.sleep(delayOf(nth + 3, ask))
        yield* Deferred.succeed(reply, { ask })
      })
      const call = Effect.fnUntraced(function* (ask: number, nth: number) {
        const reply = yield* Deferred.make<CallRequest>()
        yield* Effect.forkDetach(serve(ask, nth, reply))
        return yield* Effect.timeout(Deferred.await(reply), deadline)
      })
      const client = Effect.fnUntraced(function* (nth: number) {
        for (let ask = 0; ask < share; ask++) {
          yield* call(ask, nth)
          seen++
        }
      })
      const fibers = yield* Effect.forEach(idsOf(clients), (_, nth) => Effect.forkChild(client(nth)))
      yield* TestClock.adjust(share * 2 * maxDelay)
      yield* Fiber.joinAll(fibers)
    })
    await Effect.runPromise(Effect.provide(program, TestClock.layer()))
    assertCount("calls on TestClock", seen, share * clients)
    return seen
  },
}
