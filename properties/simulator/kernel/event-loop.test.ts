/**
 * Tests of the event loop and the scheduler: interleavings, the outcomes of a run, and crashed and paused processes. Preemption
 * must expose races, because every search for bugs depends on it.
 */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Latch from "effect/Latch"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { type SchedulingPolicy, Simulation, schedulingPolicies } from "#simulator/kernel"
import { eventBudget, testNode } from "./test-node.ts"

const forever = Number.MAX_SAFE_INTEGER

/** Whether two concurrent read-modify-write increments on one node lose an update. */
const lostUpdate = (seed: number, policy: SchedulingPolicy): boolean => {
  const simulation = new Simulation({ seed })
  let balance = 0
  const deposit = Effect.gen(function* () {
    const seen = yield* Effect.sync(() => balance)
    yield* Effect.sync(() => balance)
    balance = yield* Effect.sync(() => seen + 1)
  })
  const fiber = testNode(simulation, "n1", policy).run(Effect.all([deposit, deposit], { concurrency: "unbounded" }))
  expect(simulation.advance(forever, eventBudget)).toBe("quiescent")
  expect(fiber.pollUnsafe()?._tag).toBe("Success")
  return balance < 2
}

const seeds = Array.from({ length: 400 }, (_, seed) => seed)

describe("scheduling", () => {
  it("exposes a lost update only with preemption, and more often with more of it", () => {
    const found = Object.fromEntries(
      schedulingPolicies.map((policy) => [policy, seeds.filter((seed) => lostUpdate(seed, policy)).length]),
    ) as Record<SchedulingPolicy, number>
    expect(found.fifo).toBe(0)
    expect(found["yield/32"]).toBeGreaterThan(0)
    expect(found["yield/8"]).toBeGreaterThan(found["yield/32"])
    expect(found["yield/2"]).toBeGreaterThan(found["yield/8"])
  })

  it("finishes a long program under every policy, including yield/2", () => {
    for (const policy of schedulingPolicies) {
      const simulation = new Simulation({ seed: 3 })
      const long = Effect.gen(function* () {
        for (let i = 0; i < 5000; i++) yield* Effect.sync(() => i)
      })
      const fiber = testNode(simulation, "n1", policy).run(long)
      expect(simulation.advance(forever, 50_000)).toBe("quiescent")
      expect(fiber.pollUnsafe()?._tag).toBe("Success")
    }
  })

  /** The order in which 6 fibers of a node finish, while `others` other nodes do the same work. */
  const finish = (seed: number, policy: SchedulingPolicy, others: number): readonly number[] => {
    const simulation = new Simulation({ seed })
    const order: number[] = []
    const walk = (name: number) =>
      Effect.gen(function* () {
        for (let i = 0; i < 4; i++) yield* Effect.yieldNow
        order.push(name)
      })
    const crowd = Effect.all(
      Array.from({ length: 6 }, (_, name) => walk(name)),
      { concurrency: "unbounded" },
    )
    for (let other = 0; other < others; other++) testNode(simulation, `other${other}`, policy, other + 1).run(crowd)
    order.length = 0
    const own: number[] = []
    const watched = Effect.all(
      Array.from({ length: 6 }, (_, name) =>
        Effect.andThen(
          walk(name),
          Effect.sync(() => own.push(name)),
        ),
      ),
      { concurrency: "unbounded" },
    )
    testNode(simulation, "n1", policy, 0).run(watched)
    simulation.advance(forever, eventBudget)
    return own
  }

  it("depends only on the seed, and not on earlier runs", () => {
    for (const policy of schedulingPolicies) {
      const once = seeds.slice(0, 20).map((seed) => finish(seed, policy, 0))
      expect(seeds.slice(0, 20).map((seed) => finish(seed, policy, 0))).toEqual(once)
      expect(new Set(once.map(String)).size > 1).toBe(policy !== "fifo")
    }
  })

  it("within a node does not depend on the work of other nodes", () => {
    for (const policy of schedulingPolicies) {
      for (const seed of seeds.slice(0, 20)) expect(finish(seed, policy, 3)).toEqual(finish(seed, policy, 0))
    }
  })

  /** The order in which 3 fibers that wait for one latch finish, when `open` opens it after 1 ms. */
  const woken = (
    seed: number,
    policy: SchedulingPolicy,
    open: (gate: Latch.Latch) => Effect.Effect<unknown>,
  ): string => {
    const simulation = new Simulation({ seed })
    const { run } = testNode(simulation, "n1", policy)
    const gate = Latch.makeUnsafe(false)
    const order: number[] = []
    for (const name of [1, 2, 3]) {
      const walk = Effect.gen(function* () {
        yield* gate.await
        for (let i = 0; i < 4; i++) yield* Effect.sync(() => i)
        order.push(name)
      })
      run(walk, `${name}`)
    }
    run(Effect.andThen(Effect.sleep(1), open(gate)))
    expect(simulation.advance(forever, eventBudget)).toBe("quiescent")
    return order.join("")
  }

  it.each([
    ["a fiber", (gate: Latch.Latch) => Effect.sync(() => gate.openUnsafe())],
    ["a task", (gate: Latch.Latch) => gate.open],
    ["a timer", (gate: Latch.Latch) => Effect.sync(() => setTimeout(() => gate.openUnsafe(), 1))],
  ])("explores every order of the fibers that wait for a latch that %s opens", (_, open) => {
    const orders = (policy: SchedulingPolicy) => new Set(seeds.map((seed) => woken(seed, policy, open)))
    expect(orders("fifo")).toEqual(new Set(["123"]))
    expect(orders("yield/8").size).toBe(6)
  })

  it("of tasks from outside any fiber also depends only on the seed", () => {
    const woken = (seed: number) => {
      const simulation = new Simulation({ seed })
      const { process, run } = testNode(simulation, "n1", "yield/2")
      const order: number[] = []
      const gate = Latch.makeUnsafe(false)
      for (let name = 0; name < 8; name++) {
        run(
          Effect.andThen(
            gate.await,
            Effect.andThen(
              Effect.yieldNow,
              Effect.sync(() => order.push(name)),
            ),
          ),
          `${name}`,
        )
      }
      simulation.at(5, () => {
        for (let name = 100; name < 104; name++) process.scheduleTask(() => order.push(name))
        simulation.runAs(process, () => gate.openUnsafe())
      })
      simulation.advance(forever, eventBudget)
      return order
    }
    for (const seed of seeds.slice(0, 20)) expect(woken(seed)).toEqual(woken(seed))
  })
})

describe("a run", () => {
  it("that yields forever stops exactly at its event budget", () => {
    const simulation = new Simulation({ seed: 1 })
    testNode(simulation).run(Effect.forever(Effect.yieldNow))
    expect(simulation.advance(forever, 1000)).toBe("budget")
    expect(simulation.events).toBe(1000)
    expect(simulation.now).toBe(0)
    expect(simulation.advance(forever, 10)).toBe("budget")
    expect(simulation.events).toBe(1010)
  })

  it("that loops without yielding also stops at its budget", () => {
    const simulation = new Simulation({ seed: 1 })
    testNode(simulation).run(Effect.forever(Effect.void))
    expect(simulation.advance(forever, 100)).toBe("budget")
  })

  it("in which all fibers are blocked is quiescent", () => {
    const simulation = new Simulation({ seed: 1 })
    const { run } = testNode(simulation)
    const never = Deferred.makeUnsafe<void>()
    const fibers = [run(Effect.never), run(Deferred.await(never)), run(Effect.andThen(Effect.sleep(3), Effect.never))]
    expect(simulation.advance(forever, eventBudget)).toBe("quiescent")
    expect(simulation.now).toBe(3000)
    expect(fibers.every((fiber) => fiber.pollUnsafe() === undefined)).toBe(true)
  })

  it("with later timers stops at its horizon, inclusive", () => {
    const simulation = new Simulation({ seed: 1 })
    const events: number[] = []
    testNode(simulation).run(
      Effect.forever(
        Effect.andThen(
          Effect.sleep(10),
          Effect.sync(() => events.push(simulation.now)),
        ),
      ),
    )
    expect(simulation.advance(30_000, eventBudget)).toBe("horizon")
    expect(events).toEqual([10_000, 20_000, 30_000])
    expect(simulation.advance(35_000, eventBudget)).toBe("horizon")
    expect(simulation.now).toBe(35_000)
    expect(events).toHaveLength(3)
  })

  it("that is halted stops before the next event, and can continue", () => {
    const simulation = new Simulation({ seed: 1 })
    const events: number[] = []
    for (let i = 0; i < 5; i++) {
      simulation.at(i, () => {
        events.push(i)
        if (i === 2) simulation.halt()
      })
    }
    expect(simulation.advance(forever, eventBudget)).toBe("halted")
    expect(events).toEqual([0, 1, 2])
    expect(simulation.advance(forever, eventBudget)).toBe("quiescent")
    expect(events).toEqual([0, 1, 2, 3, 4])
  })

  it("gives the same result in slices as in one call", async () => {
    const simulate = (advance: (simulation: Simulation) => void) => {
      const simulation = new Simulation({ seed: 9 })
      const events: [number, string][] = []
      for (const name of ["a", "b", "c"]) {
        const loop = Effect.gen(function* () {
          for (let i = 0; i < 20; i++) {
            yield* Effect.sleep(1 + ((i * name.charCodeAt(0)) % 7))
            events.push([simulation.now, name])
          }
        })
        testNode(simulation, name, "yield/2").run(loop, name)
      }
      advance(simulation)
      return events
    }
    const whole = simulate((simulation) => simulation.advance(200_000, eventBudget))
    expect(whole).toHaveLength(60)
    await fc.assert(
      fc.property(fc.integer({ min: 500, max: 20_000 }), fc.integer({ min: 1, max: 50 }), (slice, events) => {
        const sliced = simulate((simulation) => {
          for (let until = slice; until < 200_000 + slice; until += slice) {
            while (simulation.advance(until, events) === "budget");
          }
        })
        expect(sliced).toEqual(whole)
      }),
      { numRuns: 30 },
    )
  })
})

describe("a crashed process", () => {
  it("runs nothing more, not even finalizers", async () => {
    await fc.assert(
      fc.property(fc.nat(20_000), fc.constantFrom(...schedulingPolicies), (instant, policy) => {
        const simulation = new Simulation({ seed: 5 })
        const { process, run } = testNode(simulation, "n1", policy)
        const done: [string, number][] = []
        const record = (word: string) => Effect.sync(() => done.push([word, simulation.now]))
        const busy = Effect.forever(Effect.andThen(record("busy"), Effect.sleep(1)))
        run(Effect.ensuring(busy, record("finalizer")))
        run(
          Effect.scoped(
            Effect.andThen(
              Effect.acquireRelease(record("open"), () => record("close")),
              Effect.never,
            ),
          ),
        )
        run(Effect.onInterrupt(Effect.sleep("10 millis"), () => record("interrupted")))
        const fiber = run(Effect.andThen(Effect.sleep("30 millis"), record("late")))
        const gate = Latch.makeUnsafe(false)
        run(Effect.andThen(gate.await, record("through the gate")))
        simulation.at(instant, () => {
          process.drop()
          // Later wake-ups have no effect.
          gate.openUnsafe()
          fiber.interruptUnsafe()
        })
        simulation.advance(60_000, eventBudget)
        expect(done.filter(([, at]) => at > instant)).toEqual([])
        expect(done.map(([word]) => word)).not.toContain("finalizer")
        expect(done.map(([word]) => word)).not.toContain("close")
        expect(done.map(([word]) => word)).not.toContain("interrupted")
        expect(done.map(([word]) => word)).not.toContain("through the gate")
        expect(done.map(([word]) => word)).not.toContain("late")
        expect(done.filter(([word]) => word === "open")).toHaveLength(1)
      }),
      { numRuns: 100 },
    )
  })

  it("stops at its next operation if it crashes while running", () => {
    const simulation = new Simulation({ seed: 5 })
    const { process, run } = testNode(simulation)
    const done: string[] = []
    const program = Effect.gen(function* () {
      done.push("before")
      yield* Effect.sync(() => process.drop())
      yield* Effect.sync(() => done.push("after"))
    })
    run(
      Effect.ensuring(
        program,
        Effect.sync(() => done.push("finalizer")),
      ),
    )
    simulation.advance(forever, eventBudget)
    expect(done).toEqual(["before"])
  })

  it("discards its queued tasks and its timers", () => {
    const simulation = new Simulation({ seed: 5 })
    const { process } = testNode(simulation)
    const done: string[] = []
    const due = { run: () => done.push("timer") }
    process.scheduleTask(() => done.push("ready"))
    process.after(0, due, undefined)
    process.after(10, due, undefined)
    process.drop()
    process.scheduleTask(() => done.push("too late"))
    process.after(20, due, undefined)
    simulation.advance(forever, eventBudget)
    expect(done).toEqual([])
  })

  it("does not block other processes", () => {
    const simulation = new Simulation({ seed: 5 })
    const dead = testNode(simulation, "n1", "fifo", 0)
    const alive = testNode(simulation, "n2", "fifo", 1)
    dead.run(Effect.forever(Effect.sleep(1)))
    const fiber = alive.run(Effect.sleep("50 millis"))
    simulation.at(10_000, () => dead.process.drop())
    expect(simulation.advance(forever, eventBudget)).toBe("quiescent")
    expect(fiber.pollUnsafe()?._tag).toBe("Success")
    expect(simulation.now).toBe(50_000)
  })
})

describe("a paused process", () => {
  it("does nothing until it resumes, then runs each due timer once, in order", async () => {
    const sleeps = fc.array(fc.integer({ min: 1, max: 30 }), { minLength: 1, maxLength: 12 })
    await fc.assert(
      fc.property(sleeps, fc.nat(20), fc.nat(20), (lengths, from, length) => {
        const simulation = new Simulation({ seed: 5 })
        const { process, run } = testNode(simulation)
        const events: [nth: number, at: number][] = []
        lengths.forEach((millis, nth) => {
          run(
            Effect.andThen(
              Effect.sleep(millis),
              Effect.sync(() => events.push([nth, simulation.now])),
            ),
          )
        })
        const [start, end] = [from * 1000 + 500, (from + length) * 1000 + 501]
        simulation.at(start, () => process.pause())
        simulation.at(end, () => process.resume())
        expect(simulation.advance(forever, eventBudget)).toBe("quiescent")
        const expected = lengths
          .map((millis, nth) => ({ nth, due: millis * 1000 }))
          .sort((a, b) => a.due - b.due || a.nth - b.nth)
          .map(({ nth, due }) => [nth, due > start && due < end ? end : due])
        expect(events).toEqual(expected)
      }),
    )
  })

  it("also defers callbacks that belong to no fiber", () => {
    const simulation = new Simulation({ seed: 5 })
    const { process } = testNode(simulation)
    const events: [unknown, number][] = []
    const due = { run: (word: unknown) => events.push([word, simulation.now]) }
    for (const at of [5, 15, 10, 25]) process.after(at, due, at)
    simulation.at(7, () => process.pause())
    simulation.at(20, () => process.resume())
    simulation.advance(forever, eventBudget)
    expect(events).toEqual([
      [5, 5],
      [10, 20],
      [15, 20],
      [25, 25],
    ])
  })

  it("defers a program that starts during the pause", () => {
    const simulation = new Simulation({ seed: 5 })
    const { process, run } = testNode(simulation)
    process.pause()
    let began = -1
    const fiber = run(Effect.sync(() => (began = simulation.now)))
    simulation.at(1000, () => process.resume())
    expect(simulation.advance(500, eventBudget)).toBe("horizon")
    expect(began).toBe(-1)
    simulation.advance(forever, eventBudget)
    expect(began).toBe(1000)
    expect(fiber.pollUnsafe()?._tag).toBe("Success")
  })

  it("continues a program from where it was paused", () => {
    const simulation = new Simulation({ seed: 5 })
    const { process, run } = testNode(simulation)
    const steps: [number, number][] = []
    const program = Effect.gen(function* () {
      for (let i = 0; i < 5; i++) {
        yield* Effect.sync(() => steps.push([i, simulation.now]))
        if (i === 2) process.pause()
      }
    })
    const fiber = run(
      Effect.ensuring(
        program,
        Effect.sync(() => steps.push([99, simulation.now])),
      ),
    )
    simulation.at(7, () => process.resume())
    simulation.advance(forever, eventBudget)
    expect(steps).toEqual([
      [0, 0],
      [1, 0],
      [2, 0],
      [3, 7],
      [4, 7],
      [99, 7],
    ])
    expect(fiber.pollUnsafe()?._tag).toBe("Success")
  })

  it("never continues if it crashes before it resumes", () => {
    const simulation = new Simulation({ seed: 5 })
    const { process, run } = testNode(simulation)
    let events = false
    const fiber = run(
      Effect.andThen(
        Effect.sleep(1),
        Effect.sync(() => (events = true)),
      ),
    )
    process.pause()
    simulation.at(5000, () => process.drop())
    simulation.at(6000, () => process.resume())
    simulation.advance(forever, eventBudget)
    expect(events).toBe(false)
    expect(Fiber.isFiber(fiber) && fiber.pollUnsafe()).toBeUndefined()
  })
})
