/**
 * Tests of node faults: crashes, pauses, stops, restarts and the recovery phase. A crashed node runs nothing, not even finalizers,
 * and only its disk survives.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { epochMillis, Kind, kindName, schedulingPolicies } from "#simulator/kernel"
import { type Fault, type FaultKind, Network, type Program, type World } from "#simulator/world"
import {
  eventBudget,
  fault,
  listener,
  messages,
  millis,
  now,
  second,
  sender,
  type TestWorldOptions,
  testWorld,
  timesOf,
} from "./test-world.ts"

/** An action of a node, with its time and incarnation. */
interface Action {
  readonly incarnation: number
  readonly word: string
  readonly at: number
}

/** A program that records an action every millisecond, records its finalizers, and handles messages. */
const busy = (actions: Action[]): Program => {
  let boots = 0
  return (bootstrap) => {
    const incarnation = boots++
    const record = (word: string) =>
      Effect.sync(() => {
        actions.push({ incarnation, word, at: now() })
      })
    return Effect.gen(function* () {
      const network = yield* Network
      yield* record(bootstrap ? "founded" : "booted")
      yield* network.serve(() =>
        Effect.ensuring(Effect.andThen(record("handling"), Effect.sleep(5)), record("handled")),
      )
      yield* Effect.forkChild(Effect.ensuring(Effect.forever(Effect.sleep(2)), record("child finalized")))
      return yield* Effect.ensuring(
        Effect.forever(Effect.andThen(record("alive"), Effect.sleep(1))),
        record("finalized"),
      )
    })
  }
}

/** Runs a `busy` node, and another that sends it messages, under the given faults. */
const simulate = (faults: readonly Fault[], more: TestWorldOptions = {}, until = 400 * millis) => {
  const actions: Action[] = []
  const programs = { a: busy(actions), b: sender(["a"], 300) }
  const world = testWorld(programs, { faults, calmAt: 380 * millis, ...more })
  world.advance(until, eventBudget)
  expect(world.defects).toEqual([])
  return { world, actions, words: new Set(actions.map(({ word }) => word)) }
}

const down = (actions: readonly Action[], from: number, to: number) =>
  expect(actions.filter(({ at }) => at > from && at < to)).toEqual([])

const named = (actions: readonly Action[], word: string) => actions.filter((action) => action.word === word)

const client = (id: string): boolean => id === "client"

describe("a node that crashes", () => {
  it("runs nothing, not even finalizers, receives no messages, and restarts when the fault ends", async () => {
    await fc.assert(
      fc.property(
        fc.nat(150_000),
        fc.integer({ min: 1, max: 150_000 }),
        fc.constantFrom(...schedulingPolicies),
        (at, lasts, schedulingPolicy) => {
          const { world, actions, words } = simulate([fault("crash", "a", at, { for: lasts })], { schedulingPolicy })
          down(actions, at, at + lasts)
          expect(words).not.toContain("finalized")
          expect(words).not.toContain("child finalized")
          // A handler that was in progress never finishes, not even in the next incarnation.
          const whole = (incarnation: number) =>
            named(actions, "handling").filter((action) => action.incarnation === incarnation).length
          const ended = (incarnation: number) =>
            named(actions, "handled").filter((action) => action.incarnation === incarnation).length
          expect(whole(0) - ended(0)).toBeLessThanOrEqual(6)
          expect(named(actions, "handled").every((action) => action.incarnation === 1 || action.at <= at)).toBe(true)
          expect(named(actions, "booted")).toEqual([{ incarnation: 1, word: "booted", at: at + lasts }])
          expect(timesOf(world, Kind.crash, "a")).toEqual([at])
          expect(timesOf(world, Kind.boot, "a")).toEqual([0, at + lasts])
          for (const { delivered, dropped } of messages(world)) {
            expect(delivered.every((instant) => instant <= at || instant >= at + lasts)).toBe(true)
            expect(dropped.every(({ reason }) => reason === "receiver down")).toBe(true)
          }
        },
      ),
      { numRuns: 25 },
    )
  })

  it("by a bounce restarts at the same time", () => {
    const { world, actions } = simulate([fault("bounce", "a", 100_500)])
    expect(timesOf(world, Kind.crash, "a")).toEqual([100_500])
    expect(named(actions, "booted")).toEqual([{ incarnation: 1, word: "booted", at: 100_500 }])
    expect(world.faults.fired.size).toBe(1)
  })

  it("is unaffected by a bounce while it is down", () => {
    const crash = fault("crash", "a", 100_000, { for: 100_000 })
    const bounce = fault("bounce", "a", 150_000)
    const { world, actions } = simulate([crash, bounce])
    down(actions, 100_000, 200_000)
    expect(timesOf(world, Kind.boot, "a")).toEqual([0, 200_000])
    expect([...world.faults.fired]).toEqual([crash])
  })

  it("restarts when its fault ends, even if another fault has the same id", () => {
    const crash = fault("crash", "a", 100_000, { for: 100_000, id: "same" })
    const bounce = fault("bounce", "b", 150_000, { id: "same" })
    const { world, actions } = simulate([crash, bounce])
    down(actions, 100_000, 200_000)
    expect(timesOf(world, Kind.boot, "a")).toEqual([0, 200_000])
    expect(timesOf(world, Kind.boot, "b")).toEqual([0, 150_000])
  })

  it("stays down until the last of the faults that keep it down ends", async () => {
    const kinds = ["crash", "wipe", "stop", "power"] as const
    // Ids may collide, and each fault must still end separately.
    const one = fc.record({
      kind: fc.constantFrom(...kinds),
      at: fc.nat(150),
      for: fc.integer({ min: 1, max: 150 }),
      id: fc.constantFrom("f0", "f1", "f2"),
    })
    await fc.assert(
      fc.property(fc.array(one, { minLength: 1, maxLength: 5 }), fc.nat(0xffff), (drawn, seed) => {
        const faults = drawn.map(({ kind, id, ...when }) =>
          fault(kind, kind === "power" ? "east" : "a", when.at * millis, { for: when.for * millis, id }),
        )
        const { world, actions } = simulate(faults, { seed, regions: { b: "west" } })
        for (const { at, for: lasts = 0 } of faults) down(actions, at, at + lasts)
        const last = Math.max(...faults.map(({ at, for: lasts = 0 }) => at + lasts))
        expect(world.directory.node("a")?.up).toBe(true)
        expect(named(actions, "alive").some(({ at }) => at >= last && at < last + 2 * millis)).toBe(true)
        const boots = timesOf(world, Kind.boot, "a").length
        const ends = [...timesOf(world, Kind.crash, "a"), ...timesOf(world, Kind.stopped, "a")].length
        expect(boots - ends).toBe(1)
      }),
      { numRuns: 30 },
    )
  })
})

describe("a node that is paused", () => {
  it("does nothing, and then continues where it was", async () => {
    await fc.assert(
      fc.property(
        fc.nat(150_000),
        fc.integer({ min: 1, max: 150_000 }),
        fc.constantFrom(...schedulingPolicies),
        (at, lasts, schedulingPolicy) => {
          const { world, actions, words } = simulate([fault("pause", "a", at, { for: lasts })], { schedulingPolicy })
          down(actions, at, at + lasts)
          expect(words).not.toContain("booted")
          expect(words).not.toContain("finalized")
          expect(named(actions, "alive").some((action) => action.at >= at + lasts)).toBe(true)
          expect(timesOf(world, Kind.pause, "a")).toEqual([at])
          expect(timesOf(world, Kind.resume, "a")).toEqual([at + lasts])
          const histories = messages(world)
          expect(histories.every(({ delivered, dropped }) => delivered.length === 1 && dropped.length === 0)).toBe(true)
          const held = histories.filter(({ held }) => held.length > 0)
          expect(held.every(({ delivered }) => delivered[0] === at + lasts)).toBe(true)
          expect(named(actions, "handling")).toHaveLength(
            messages(world).filter(({ delivered }) => delivered.length > 0).length,
          )
        },
      ),
      { numRuns: 25 },
    )
  })

  it("by two overlapping faults resumes when both have ended", () => {
    const first = fault("pause", "a", 100_000, { for: 100_000, id: "f1" })
    const second = fault("pause", "a", 150_000, { for: 150_000, id: "f2" })
    const { world, actions } = simulate([first, second])
    down(actions, 100_000, 300_000)
    expect(timesOf(world, Kind.pause, "a")).toEqual([100_000])
    expect(timesOf(world, Kind.resume, "a")).toEqual([300_000])
  })

  it("and restarts during the pause is paused from its first operation", () => {
    const { actions } = simulate([
      fault("pause", "a", 100_500, { for: 200_000 }),
      fault("crash", "a", 150_000, { for: 50_000 }),
    ])
    down(actions, 100_500, 300_500)
    expect(named(actions, "booted")).toEqual([{ incarnation: 1, word: "booted", at: 300_500 }])
  })
})

describe("a node that stops", () => {
  it("runs its finalizers first, and starts again when the fault ends", () => {
    const { world, actions } = simulate([fault("stop", "a", 100_500, { for: 200_000 })])
    expect(named(actions, "finalized")).toEqual([{ incarnation: 0, word: "finalized", at: 100_500 }])
    expect(named(actions, "child finalized")).toEqual([{ incarnation: 0, word: "child finalized", at: 100_500 }])
    down(actions, 100_500, 300_500)
    expect(timesOf(world, Kind.stop, "a")).toEqual([100_500])
    expect(timesOf(world, Kind.stopped, "a")).toEqual([100_500])
    expect(timesOf(world, Kind.boot, "a")).toEqual([0, 300_500])
    expect(timesOf(world, Kind.crash, "a")).toEqual([])
  })

  const slow =
    (lasts: number, done: number[]): Program =>
    () =>
      Effect.ensuring(
        Effect.never,
        Effect.andThen(
          Effect.sleep(lasts),
          Effect.sync(() => done.push(now())),
        ),
      )

  it("has exactly 1 s for its finalizers", () => {
    for (const [lasts, finished] of [
      [900, true],
      [1100, false],
    ] as const) {
      const done: number[] = []
      const world = testWorld({ a: slow(lasts, done) }, { faults: [fault("stop", "a", 0, { for: 500 * millis })] })
      world.advance(5 * second, eventBudget)
      expect(done).toEqual(finished ? [900 * millis] : [])
      const stopped = finished ? 900 * millis : second
      // The fault has ended by then, so the node restarts as soon as it has stopped.
      expect(timesOf(world, Kind.stopped, "a")).toEqual([stopped])
      expect(timesOf(world, Kind.boot, "a")).toEqual([0, stopped])
    }
  })

  it("can crash while its finalizers run", () => {
    const done: number[] = []
    const world = testWorld(
      { a: slow(500, done) },
      {
        faults: [
          fault("stop", "a", 0, { for: 3 * second }),
          fault("crash", "a", 200 * millis, { for: second, id: "f2" }),
        ],
      },
    )
    world.advance(5 * second, eventBudget)
    expect(done).toEqual([])
    expect(timesOf(world, Kind.stopped, "a")).toEqual([])
    expect(timesOf(world, Kind.boot, "a")).toEqual([0, 3 * second])
  })
})

describe("a node whose program has a bug", () => {
  const handling = (handle: () => Effect.Effect<unknown>): World => {
    const served: Program = () =>
      Effect.gen(function* () {
        const network = yield* Network
        yield* network.serve(handle)
        return yield* Effect.never
      })
    return testWorld({ a: sender(["b"], 1), b: served })
  }

  it("ends the run with a defect that names it, whether its handler dies or throws", () => {
    const wrong = [
      () => Effect.die(new Error("wrong")),
      () => Effect.andThen(Effect.sleep(1), Effect.die(new Error("wrong"))),
      () => {
        throw new Error("wrong")
      },
    ]
    for (const handle of wrong) {
      const world = handling(handle)
      expect(world.advance(second, eventBudget)).toBe("defect")
      expect(world.defects).toMatchObject([{ node: "b", text: expect.stringContaining("wrong") }])
      expect(timesOf(world, Kind.defect, "b")).toHaveLength(1)
    }
  })

  it("ends the run with an escape, not a defect, if it reaches outside the sandbox", () => {
    const world = handling(() => Effect.sync(() => void fetch("http://localhost")))
    expect(world.advance(second, eventBudget)).toBe("escape")
    expect(world.simulation.sandbox.firstEscape).toMatchObject({ global: "fetch", node: 1 })
  })
})

describe("a node's disk", () => {
  /** A program that reads a file into `found` at each boot, and then appends a mark to it, with or without a sync. */
  const diary =
    (found: string[], sync: boolean): Program =>
    () =>
      Effect.orDie(
        Effect.gen(function* () {
          const fs = yield* FileSystem.FileSystem
          const there = yield* fs.exists("/diary")
          found.push(there ? yield* fs.readFileString("/diary") : "nothing")
          yield* Effect.scoped(
            Effect.gen(function* () {
              const file = yield* fs.open("/diary", { flag: "a" })
              yield* file.writeAll(new TextEncoder().encode("+"))
              if (sync) yield* file.sync
            }),
          )
          if (sync) yield* Effect.scoped(Effect.flatMap(fs.open("/", { flag: "r" }), (directory) => directory.sync))
          return yield* Effect.never
        }),
      )

  const foundAfter = (kind: FaultKind, sync: boolean, more: Partial<Fault> = {}): readonly string[] => {
    const found: string[] = []
    const world = testWorld(
      { a: diary(found, sync) },
      { faults: [fault(kind, "a", 100 * millis, more)], calmAt: second },
    )
    world.advance(900 * millis, eventBudget)
    expect(world.defects).toEqual([])
    return found
  }
  const lasts = { for: 100 * millis }

  it("keeps only synced data through a crash, all data through a stop, and none through a wipe", () => {
    expect(foundAfter("crash", true, lasts)).toEqual(["nothing", "+"])
    expect(foundAfter("crash", false, lasts)).toEqual(["nothing", "nothing"])
    expect(foundAfter("crash", false, { ...lasts, mode: "kept" })).toEqual(["nothing", "+"])
    expect(foundAfter("bounce", true)).toEqual(["nothing", "+"])
    expect(foundAfter("bounce", false)).toEqual(["nothing", "nothing"])
    expect(foundAfter("stop", false, lasts)).toEqual(["nothing", "+"])
    expect(foundAfter("wipe", true, lasts)).toEqual(["nothing", "nothing"])
  })

  it("never completes a sync that a crash interrupted", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 20_000 }), fc.nat(0xffff), (at, seed) => {
        const found: string[] = []
        const faults = [fault("bounce", "a", at)]
        const world = testWorld({ a: diary(found, true) }, { faults, seed, calmAt: second })
        world.advance(900 * millis, eventBudget)
        expect(found).toHaveLength(2)
        expect(["nothing", "", "+"]).toContain(found[1])
        const marks = world.directory.node("a")?.disk.durable().get("/diary")?.length
        expect(marks).toBe((found[1] === "+" ? 1 : 0) + 1)
      }),
    )
  })
})

describe("a rolling upgrade", () => {
  it("restarts the servers one at a time, and no client", () => {
    const world = testWorld(
      { a: listener, b: listener, c: listener, d: listener, client: sender(["a", "b", "c", "d"], 500) },
      { faults: [fault("upgrade", "*", 100 * millis, { for: 400 * millis })], clients: ["client"], calmAt: second },
    )
    world.advance(900 * millis, eventBudget)
    const order = [...world.simulation.trace]
      .filter(({ kind, at }) => at > 0 && [Kind.stop, Kind.stopped, Kind.boot].includes(kind as 5))
      .map(({ kind, node, at }) => `${kindName(kind)} ${world.nodes[node]?.id} ${at / millis}`)
    expect(order).toEqual([
      "stop a 100",
      "stopped a 100",
      "boot a 200",
      "stop b 200",
      "stopped b 200",
      "boot b 300",
      "stop c 300",
      "stopped c 300",
      "boot c 400",
      "stop d 400",
      "stopped d 400",
      "boot d 500",
    ])
  })

  it("affects only its targets, and ends early when the recovery phase begins", () => {
    const world = testWorld(
      { a: listener, b: listener, c: listener },
      { faults: [fault("upgrade", "b+c", 100 * millis, { for: 400 * millis })], calmAt: 200 * millis },
    )
    world.faults.startRecovery(200 * millis, ["a", "b", "c"])
    world.advance(second, eventBudget)
    expect(world.nodes.every(({ up }) => up)).toBe(true)
    expect(["a", "b", "c"].map((id) => timesOf(world, Kind.stop, id))).toEqual([[], [100 * millis], []])
  })
})

describe("a region that loses power", () => {
  it("crashes all its servers but no client, and restarts them together", () => {
    const world = testWorld(
      { a: listener, b: listener, c: listener, client: listener },
      {
        faults: [fault("power", "east", 100 * millis, { for: 100 * millis })],
        regions: { c: "west" },
        clients: ["client"],
      },
    )
    world.advance(150 * millis, eventBudget)
    expect(world.nodes.map(({ up }) => up)).toEqual([false, false, true, true])
    world.advance(200 * millis, eventBudget)
    expect(world.nodes.map(({ up }) => up)).toEqual([true, true, true, true])
  })
})

describe("a node's clock", () => {
  const seen = (faults: readonly Fault[]) => {
    const read: number[] = []
    const program: Program = () =>
      Effect.gen(function* () {
        for (;;) {
          read.push((yield* Clock.currentTimeMillis) - epochMillis)
          yield* Effect.sleep(100)
        }
      })
    const world = testWorld({ a: program }, { faults, calmAt: second })
    world.advance(600 * millis, eventBudget)
    return read
  }

  it("is off while it is skewed, runs fast while it drifts, and stays off after a jump", () => {
    expect(seen([])).toEqual([0, 100, 200, 300, 400, 500, 600])
    const skewed = [fault("skew", "a", 150 * millis, { for: 200 * millis, value: -60_000 })]
    expect(seen(skewed)).toEqual([0, 100, 140, 240, 400, 500, 600])
    expect(seen([fault("jump", "a", 150 * millis, { value: second })])).toEqual([0, 100, 1200, 1300, 1400, 1500, 1600])
    const fast = [fault("drift", "a", 50 * millis, { for: 250 * millis, value: 500_000 })]
    // The clock is 50 % fast from 50 to 300 ms. It gains 125 ms, so one more sleep ends within the run.
    expect(seen(fast)).toEqual([0, 100, 200, 300, 400, 500, 600, 700])
  })
})

describe("the recovery phase", () => {
  it("restores the core nodes from any fault, and shuts the other servers down for good", async () => {
    const kinds = ["crash", "pause", "stop", "wipe", "bounce", "isolate", "upgrade", "power", "stall"] as const
    const one = fc.record({
      kind: fc.constantFrom(...kinds),
      node: fc.constantFrom("a", "b", "c", "d"),
      at: fc.nat(199),
      lasts: fc.option(fc.integer({ min: 1, max: 2000 }), { nil: undefined }),
    })
    const cores = fc.subarray(["a", "b", "c", "d"], { minLength: 1 })
    await fc.assert(
      fc.property(
        fc.array(one, { maxLength: 8 }),
        cores,
        fc.constantFrom(...schedulingPolicies),
        (drawn, core, schedulingPolicy) => {
          const faults = drawn.map(({ kind, node, at, lasts }, i) =>
            fault(kind, kind === "power" ? "east" : kind === "upgrade" ? "*" : node, at * millis, {
              id: `f${i}`,
              ...(lasts !== undefined && kind !== "bounce" && { for: lasts * millis }),
            }),
          )
          const talk = sender(["a", "b", "c", "d"], 150, 10)
          const programs = { a: talk, b: talk, c: talk, d: talk, client: talk }
          const calmAt = 200 * millis
          const world = testWorld(programs, {
            faults,
            calmAt,
            schedulingPolicy,
            clients: ["client"],
            regions: { d: "west" },
          })
          world.faults.startRecovery(calmAt, core)
          // A fault that starts during the recovery phase is ignored.
          world.faults.inject(fault("crash", core[0] as string, 300 * millis, { id: "late" }))
          // A clean stop that is in progress may use its grace period of 1 s.
          world.advance(1500 * millis, eventBudget)
          expect(world.defects).toEqual([])
          for (const { id, up, incarnation, client } of world.nodes) {
            expect(up).toBe(client || core.includes(id))
            expect(incarnation?.process.paused ?? false).toBe(false)
          }
          expect(world.transport.faults.isEmpty).toBe(true)
          for (const { from, to, sent, delivered, dropped } of messages(world)) {
            if (sent < 1250 * millis || sent > 1490 * millis) continue
            expect(client(from) || core.includes(from)).toBe(true)
            if (client(to) || core.includes(to)) expect(delivered).toHaveLength(1)
            else expect(dropped).toMatchObject([{ reason: "receiver down" }])
          }
        },
      ),
      { numRuns: 20 },
    )
  })

  it("ends faults without a duration, and is recorded in the trace", () => {
    const world = testWorld({ a: listener }, { faults: [fault("crash", "a", 10 * millis)], calmAt: 100 * millis })
    world.faults.startRecovery(100 * millis, ["a"])
    world.advance(second, eventBudget)
    const histories = [...world.simulation.trace].map(({ kind, at }) => `${kindName(kind)} ${at / millis}`)
    expect(histories).toEqual(["boot 0", "fault 10", "crash 10", "calm 100", "heal 100", "boot 100"])
  })
})
