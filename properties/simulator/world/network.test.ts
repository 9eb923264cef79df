/**
 * Tests of the network. Every message is accounted for, and each kind of fault has only its documented effect: unaffected messages
 * keep exactly the same latency.
 */
import * as Effect from "effect/Effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { type DropReason, dropReasons, HardwareClock, hashPair, hashText, Kind } from "#simulator/kernel"
import { run } from "#simulator/run"
import {
  CallTimeout,
  type Fault,
  type FaultKind,
  faultKinds,
  faultShape,
  Network,
  type Program,
} from "#simulator/world"
import { scenarios } from "#systems"
import {
  eventBudget,
  fault,
  listener,
  type MessageHistory,
  messages,
  millis,
  now,
  second,
  sender,
  type TestWorldOptions,
  testWorld,
} from "./test-world.ts"

const between = (low: number, value: number, high: number) => value >= low && value <= high

/** The histories of 100 messages from a to b, one per millisecond, and of 100 from b to a. */
const hundred = (more: TestWorldOptions = {}) => {
  const world = testWorld({ a: sender(["b"], 100), b: sender(["a"], 100), c: listener }, more)
  world.advance(2 * second, eventBudget)
  expect(world.defects).toEqual([])
  return messages(world)
}

const linkOf = ({ from, to }: MessageHistory) => `${from}->${to}`
const late = (histories: readonly MessageHistory[], baseline: readonly MessageHistory[]): readonly number[] =>
  histories.map(({ delivered }, i) => (delivered[0] ?? Number.NaN) - (baseline[i]?.delivered[0] as number))

/** The fault interval. It covers half of the messages, and begins while some are in flight. */
const faultWindow = { at: 20 * millis + 200, for: 50 * millis }
const inFaultWindow = ({ sent }: MessageHistory) => sent >= faultWindow.at && sent < faultWindow.at + faultWindow.for

/**
 * Runs with one fault, and splits the messages into those that it may affect (a to b, during the fault) and the rest, with their
 * delays.
 */
const under = (kind: FaultKind, target: string, more: Partial<Fault> = {}, world: TestWorldOptions = {}) => {
  const baseline = hundred(world)
  const histories = hundred({
    ...world,
    faults: [fault(kind, target, faultWindow.at, { for: faultWindow.for, ...more })],
  })
  const delays = late(histories, baseline)
  const all = histories.map((message, i) => ({
    ...message,
    late: delays[i] as number,
    baseline: baseline[i] as MessageHistory,
  }))
  return {
    all,
    touched: all.filter((message) => linkOf(message) === "a->b" && inFaultWindow(message)),
    spared: all.filter((message) => linkOf(message) !== "a->b" || !inFaultWindow(message)),
  }
}

const expectUnaffected = (spared: readonly (MessageHistory & { readonly baseline: MessageHistory })[]) => {
  for (const { delivered, dropped, held, copies, baseline } of spared) {
    expect({ delivered, dropped, held, copies }).toEqual({
      delivered: baseline.delivered,
      dropped: [],
      held: [],
      copies: 1,
    })
  }
}

describe("a network without faults", () => {
  it("delivers every message once, within the topology's latency range", () => {
    for (const { sent, delivered, dropped } of hundred()) {
      expect(dropped).toEqual([])
      expect(delivered).toHaveLength(1)
      expect(between(300, (delivered[0] as number) - sent, 700)).toBe(true)
    }
  })

  it("takes longer between regions", () => {
    for (const { sent, delivered } of hundred({ regions: { b: "west" } })) {
      expect(between(1000, (delivered[0] as number) - sent, 2000)).toBe(true)
    }
  })

  it("gives the same latencies for the same seed, and others for another seed", () => {
    expect(hundred()).toEqual(hundred())
    expect(hundred({ seed: 2 })).not.toEqual(hundred())
  })
})

describe("a fault", () => {
  const latencies: Record<string, (late: readonly number[]) => boolean> = {
    constant: (late) => late.every((micros) => micros === 5000),
    uniform: (late) => late.every((micros) => between(0, micros, 5000)) && Math.max(...late) > 3500,
    exponential: (late) => late.every((micros) => micros >= 0) && Math.max(...late) > 5000 && Math.min(...late) < 2500,
    tailed: (late) => late.every((micros) => between(5000, micros, 500_000)) && Math.max(...late) > 15_000,
    pair: (late) => late.every((micros) => between(0, micros, 5000)) && new Set(late).size === 1,
  }

  it.each(faultKinds.latency.modes)("latency=%s delays only the targeted messages", (mode) => {
    const { touched, spared } = under("latency", "a->b", { value: 5000, mode })
    expect(touched).toHaveLength(50)
    expect(latencies[mode]?.(touched.map(({ late }) => late))).toBe(true)
    expectUnaffected(spared)
  })

  it("latency has a test for each of its modes", () => {
    expect(Object.keys(latencies)).toEqual([...faultKinds.latency.modes])
  })

  it("latency=pair is constant for a pair, and differs for another pair, fault or seed", () => {
    const delay = (target: string, more: Partial<Fault> = {}, seed = 1) => {
      const { all } = under("latency", target, { value: second, mode: "pair", ...more }, { seed })
      const delays = new Set(
        all.filter((each) => linkOf(each) === target && inFaultWindow(each)).map(({ late }) => late),
      )
      expect(delays.size).toBe(1)
      return [...delays][0]
    }
    const one = delay("a->b")
    expect(delay("a->b")).toBe(one)
    expect(delay("b->a")).not.toBe(one)
    expect(delay("a->b", { id: "another" })).not.toBe(one)
    expect(delay("a->b", {}, 2)).not.toBe(one)
  })

  it("loss drops about the given share of messages, at the sender", () => {
    const world = () =>
      testWorld({ a: sender(["b"], 2000), b: listener }, { faults: [fault("loss", "a->b", 0, { value: 300 })] })
    const lossy = world()
    lossy.advance(3 * second, eventBudget)
    const histories = messages(lossy)
    const lost = histories.filter(({ dropped }) => dropped.length > 0)
    expect(between(510, lost.length, 690)).toBe(true)
    for (const { dropped, delivered, sent } of lost) {
      expect(dropped).toEqual([{ at: sent, reason: "lost", where: "a" }])
      expect(delivered).toEqual([])
    }
    const { touched, spared } = under("loss", "a->b", { value: 300 })
    expect(touched.some(({ dropped }) => dropped.length > 0)).toBe(true)
    expectUnaffected([...spared, ...touched.filter(({ dropped }) => dropped.length === 0)])
  })

  it("duplicate delivers messages twice, the first time at the normal latency", () => {
    const { touched, spared } = under("duplicate", "a->b", { value: 500 })
    const twice = touched.filter(({ copies }) => copies === 2)
    expect(between(12, twice.length, 38)).toBe(true)
    for (const { delivered, baseline } of twice) {
      expect(delivered).toHaveLength(2)
      expect(delivered[0]).toBe(baseline.delivered[0])
      expect(delivered[1] as number).toBeGreaterThan(delivered[0] as number)
    }
    expectUnaffected([...spared, ...touched.filter(({ copies }) => copies === 1)])
  })

  it("reorder lets messages be overtaken", () => {
    const { touched, spared } = under("reorder", "a->b", { value: 300 })
    const held = touched.filter(({ late }) => late > 0)
    expect(between(5, held.length, 27)).toBe(true)
    const arrivals = touched.map(({ delivered }) => delivered[0] as number)
    expect(arrivals).not.toEqual([...arrivals].sort((a, b) => a - b))
    expect(arrivals.some(Number.isNaN)).toBe(false)
    expectUnaffected([...spared, ...touched.filter(({ late }) => late === 0)])
  })

  it("corrupt makes messages fail their checksum on arrival", () => {
    const { touched, spared } = under("corrupt", "a->b", { value: 500 })
    const damaged = touched.filter(({ dropped }) => dropped.length > 0)
    expect(between(12, damaged.length, 38)).toBe(true)
    for (const { dropped, delivered, baseline } of damaged) {
      expect(dropped).toEqual([{ at: baseline.delivered[0], reason: "corrupt", where: "b" }])
      expect(delivered).toEqual([])
    }
    expectUnaffected([...spared, ...touched.filter(({ dropped }) => dropped.length === 0)])
  })

  it("cut blocks one direction, and leaves the other intact", () => {
    const { touched, spared, all } = under("cut", "a->b")
    for (const { dropped, delivered, sent } of touched) {
      expect(dropped).toEqual([{ at: sent, reason: "cut", where: "a" }])
      expect(delivered).toEqual([])
    }
    // Messages that are in flight when the cut begins are dropped at the receiver.
    const begun = (each: MessageHistory & { baseline: MessageHistory }) =>
      (each.baseline.delivered[0] as number) >= faultWindow.at && each.sent < faultWindow.at
    const late = spared.filter((each) => linkOf(each) === "a->b" && begun(each))
    expect(late.length).toBeGreaterThan(0)
    for (const { dropped, baseline } of late) {
      expect(dropped).toEqual([{ at: baseline.delivered[0], reason: "cut", where: "b" }])
    }
    expectUnaffected(spared.filter((each) => !late.includes(each)))
    expect(all.filter((each) => linkOf(each) === "b->a").every(({ delivered }) => delivered.length === 1)).toBe(true)
  })

  /** Three nodes in two regions that all send to each other. */
  const trio = (faults: readonly Fault[], seed = 1) => {
    const talk = (others: readonly string[]) => sender(others, 100)
    const world = testWorld(
      { a: talk(["b", "c"]), b: talk(["a", "c"]), c: talk(["a", "b"]) },
      { faults, seed, regions: { c: "west" } },
    )
    world.advance(2 * second, eventBudget)
    return messages(world)
  }

  /** The links that delivered no message sent during the fault, with the drop reasons. */
  const closed = (histories: readonly MessageHistory[]): Record<string, readonly DropReason[]> => {
    const links = new Map<string, MessageHistory[]>()
    for (const each of histories.filter(inFaultWindow))
      links.set(linkOf(each), [...(links.get(linkOf(each)) ?? []), each])
    const shut = [...links].filter(([, all]) => all.every(({ delivered }) => delivered.length === 0))
    for (const [, open] of [...links].filter(([link]) => !shut.some(([other]) => other === link))) {
      expect(open.every(({ delivered, dropped }) => delivered.length === 1 && dropped.length === 0)).toBe(true)
    }
    return Object.fromEntries(
      shut.map(([link, all]) => [
        link,
        [...new Set(all.flatMap(({ dropped }) => dropped.map(({ reason }) => reason)))],
      ]),
    )
  }

  const severing: readonly (readonly [FaultKind, string, Record<string, readonly DropReason[]>])[] = [
    ["cut", "*->b", { "a->b": ["cut"], "c->b": ["cut"] }],
    ["cut", "c->*", { "c->a": ["cut"], "c->b": ["cut"] }],
    ["partition", "a|b", { "a->b": ["partitioned"], "b->a": ["partitioned"] }],
    [
      "partition",
      "a+b|c",
      { "a->c": ["partitioned"], "b->c": ["partitioned"], "c->a": ["partitioned"], "c->b": ["partitioned"] },
    ],
    ["isolate", "b", { "a->b": ["isolated"], "b->a": ["isolated"], "b->c": ["isolated"], "c->b": ["isolated"] }],
    [
      "sever",
      "west",
      { "a->c": ["region cut"], "b->c": ["region cut"], "c->a": ["region cut"], "c->b": ["region cut"] },
    ],
    ["loss", "a->c", { "a->c": ["lost"] }],
  ]

  it.each(severing)("%s:%s blocks exactly the expected links, with its reason", (kind, target, expected) => {
    const histories = trio([
      fault(kind, target, faultWindow.at, { for: faultWindow.for, ...(kind === "loss" && { value: 1000 }) }),
    ])
    expect(closed(histories)).toEqual(expected)
    const afterwards = histories.filter(({ sent }) => sent >= faultWindow.at + faultWindow.for)
    expect(afterwards.length).toBeGreaterThan(0)
    expect(afterwards.every(({ delivered }) => delivered.length === 1)).toBe(true)
  })

  it("degrade delays messages to and from a region, but not those within one", () => {
    const baseline = trio([])
    const histories = trio([fault("degrade", "west", faultWindow.at, { for: faultWindow.for, value: 7000 })])
    const delays = late(histories, baseline)
    histories.forEach((each, i) => {
      expect(delays[i]).toBe(inFaultWindow(each) && (each.from === "c" || each.to === "c") ? 7000 : 0)
    })
  })

  it("clog holds messages until it ends, and loses none", () => {
    const { touched, spared } = under("clog", "a->b")
    for (const { delivered, dropped, held, sent } of touched) {
      expect(held).toEqual([{ at: sent, reason: "clogged" }])
      expect(dropped).toEqual([])
      expect(delivered).toHaveLength(1)
      const end = faultWindow.at + faultWindow.for
      expect(between(end + 300, delivered[0] as number, end + 700)).toBe(true)
    }
    expectUnaffected(spared)
  })

  it("swizzle clogs nodes in one order and releases them in another, and loses nothing", () => {
    const orders = Array.from({ length: 30 }, (_, seed) => {
      const histories = trio([fault("swizzle", "*", faultWindow.at, { for: faultWindow.for })], seed)
      expect(histories.every(({ delivered, dropped }) => delivered.length === 1 && dropped.length === 0)).toBe(true)
      const held = histories.filter(({ held }) => held.length > 0)
      for (const { held: times } of held) {
        for (const { at, reason } of times) {
          expect(reason).toBe("clogged")
          expect(at >= faultWindow.at && at < faultWindow.at + faultWindow.for).toBe(true)
        }
      }
      return new Set(held.map(linkOf)).size
    })
    expect(orders.some((links) => links === 0)).toBe(true)
    expect(orders.some((links) => links === 4)).toBe(true)
    expect(orders.some((links) => links === 6)).toBe(true)
  })

  it("drop loses only the message with its key, on its link", () => {
    // The key of a program's n-th message derives from the seed, the link, the incarnation and n.
    const boot = hashPair(hashPair(hashText("a"), hashText("boot")), 0)
    const key = (round: number, seed = 1) =>
      (
        hashPair(seed, hashPair(hashPair(hashPair(hashText("a"), hashText("b")), boot), Math.imul(round, 0x10001))) >>>
        0
      ).toString(16)
    for (const round of [1, 42]) {
      const histories = hundred({ faults: [fault("drop", `a->b#${key(round)}`, 0)] })
      const lost = histories.filter(({ dropped }) => dropped.length > 0)
      expect(lost).toMatchObject([
        { from: "a", to: "b", message: { nth: round }, dropped: [{ reason: "dropped" }], delivered: [] },
      ])
      const other = hundred({ faults: [fault("drop", `b->a#${key(round)}`, 0)] })
      expect(other.every(({ dropped }) => dropped.length === 0)).toBe(true)
      const after = hundred({ faults: [fault("drop", `a->b#${key(round)}`, 99 * millis)] })
      expect(after.every(({ dropped }) => dropped.length === 0)).toBe(true)
    }
  })

  it("late and twice affect the message with their key, whether it is unsent or being held", () => {
    const boot = hashPair(hashPair(hashText("a"), hashText("boot")), 0)
    const key = (
      hashPair(1, hashPair(hashPair(hashPair(hashText("a"), hashText("b")), boot), Math.imul(42, 0x10001))) >>> 0
    ).toString(16)
    const target = `a->b#${key}`
    const nth = (histories: ReturnType<typeof hundred>) =>
      histories.find(
        ({ from, to, message }) => from === "a" && to === "b" && (message as { readonly nth: number }).nth === 42,
      )
    const baseline = nth(hundred({}))
    const arrived = (baseline?.delivered[0] ?? 0) as number
    for (const clogs of [[], [fault("clog", "a->b", 0, { for: 400 * millis })]]) {
      const at = clogs.length === 0 ? 0 : (baseline?.sent ?? 0) + 5 * millis
      const after = clogs.length === 0 ? 0 : 5 * millis
      const late = nth(hundred({ faults: [...clogs, fault("late", target, at, { value: 7 * millis })] }))
      expect(late?.delivered).toEqual([arrived + after + 7 * millis])
      const twice = nth(hundred({ faults: [...clogs, fault("twice", target, at)] }))
      expect(twice?.delivered).toHaveLength(2)
      const lost = nth(hundred({ faults: [...clogs, fault("drop", target, at)] }))
      expect(lost?.dropped).toMatchObject([{ at: (baseline?.sent ?? 0) + after, reason: "dropped" }])
    }
  })

  // platform/network/faults.test.ts tests its effect on connections.
  it("reset affects no message outside TCP", () => {
    expect(hundred({ faults: [fault("reset", "a->b", faultWindow.at)] })).toEqual(hundred({}))
  })

  it("of every network and region kind has a test in this file", () => {
    const looked =
      "latency loss duplicate reorder corrupt cut partition isolate clog swizzle drop late twice reset sever degrade".split(
        " ",
      )
    const kinds = (Object.keys(faultKinds) as FaultKind[]).filter((kind) => kind !== "power")
    const shown = kinds.filter((kind) => ["network", "region"].includes(faultShape(kind).family))
    expect(shown.toSorted()).toEqual(looked.toSorted())
  })
})

describe("an undeliverable message", () => {
  const reasonOf = (programs: Readonly<Record<string, Program>>, more: TestWorldOptions = {}) => {
    const world = testWorld(programs, more)
    world.advance(second, eventBudget)
    expect(world.defects).toEqual([])
    return messages(world).flatMap(({ dropped }) => dropped.map(({ reason, where }) => `${reason} at ${where}`))
  }
  const mute: Program = () => Effect.never

  it("to an unknown node is a defect, for both send and call", () => {
    const network = (use: (its: Network["Service"]) => Effect.Effect<unknown, unknown>) => () =>
      Effect.ignore(Effect.flatMap(Network, use))
    for (const program of [
      network(({ send }) => send("nobody", 1)),
      network(({ call }) => call("nobody", 1, { timeout: 5 })),
    ]) {
      const world = testWorld({ a: program, b: listener })
      world.advance(second, eventBudget)
      expect(world.defects.map(({ text }) => text.split("\n", 1)[0])).toEqual([
        'Error: there is no node "nobody", only a, b',
      ])
    }
  })

  it("is dropped with a reason if its receiver has no handler or is down", () => {
    expect(reasonOf({ a: sender(["b"], 1), b: mute })).toEqual(["no handler at b"])
    expect(reasonOf({ a: sender(["b"], 1), b: listener }, { faults: [fault("crash", "b", 0)] })).toEqual([
      "receiver down at b",
    ])
  })

  it("is held while its receiver is paused, and dropped if the receiver then goes down", () => {
    const pause = (length: number) => fault("pause", "b", 0, { for: length })
    const resumed = testWorld({ a: sender(["b"], 5), b: listener }, { faults: [pause(20 * millis)] })
    resumed.advance(second, eventBudget)
    for (const { held, delivered, dropped } of messages(resumed)) {
      expect(held).toMatchObject([{ reason: "receiver paused" }])
      expect(delivered).toEqual([20 * millis])
      expect(dropped).toEqual([])
    }
    for (const end of ["crash", "stop", "bounce", "wipe"] as const) {
      const faults = [pause(2 * second), fault(end, "b", 10 * millis)]
      const killed = testWorld({ a: sender(["b"], 5), b: listener }, { faults })
      killed.advance(3 * second, eventBudget)
      for (const { held, delivered, dropped } of messages(killed)) {
        expect(held).toHaveLength(1)
        expect(delivered).toEqual([])
        expect(dropped).toMatchObject([{ reason: "receiver down", where: "b" }])
      }
    }
  })
})

describe("a call", () => {
  const caller =
    (timeout: number, ended: { at: number; how: unknown }): Program =>
    () =>
      Effect.gen(function* () {
        const network = yield* Network
        yield* Effect.sleep(1)
        const exit = yield* Effect.result(network.call("b", "question", { timeout }))
        ended.how = exit._tag === "Success" ? exit.success : exit.failure
        ended.at = now()
        return yield* Effect.never
      })
  const answering =
    (millis: number): Program =>
    () =>
      Effect.gen(function* () {
        const network = yield* Network
        yield* network.serve((message) => Effect.as(Effect.sleep(millis), { re: message }))
        return yield* Effect.never
      })

  it("returns the handler's response", () => {
    const ended = { at: -1, how: undefined as unknown }
    const world = testWorld({ a: caller(100, ended), b: answering(10) })
    world.advance(second, eventBudget)
    expect(ended.how).toEqual({ re: "question" })
    expect(between(11_600, ended.at, 12_400)).toBe(true)
  })

  it("times out exactly by the caller's clock, and a later response is traced as too late", async () => {
    const drift = fc.integer({ min: -400_000, max: 400_000 })
    const timeout = fc.integer({ min: 1, max: 20_000 }).map((tenths) => tenths / 10)
    await fc.assert(
      fc.property(timeout, drift, fc.integer({ min: -second, max: second }), (timeout, partsPerMillion, skew) => {
        const ended = { at: -1, how: undefined as unknown }
        const world = testWorld(
          { a: caller(timeout, ended), b: answering(5000) },
          {
            faults: [
              fault("drift", "a", 0, { value: partsPerMillion }),
              fault("skew", "a", 0, { value: skew }),
              fault("drift", "b", 0, { value: -partsPerMillion }),
            ],
          },
        )
        world.advance(12 * second, eventBudget)
        const clock = new HardwareClock()
        clock.setDrift(0, partsPerMillion)
        const sent = clock.timeOf(1000, 0)
        expect(ended.at).toBe(clock.timeOf(clock.elapsed(sent) + timeout * 1000, sent))
        expect(ended.how).toEqual(new CallTimeout({ to: "b", millis: timeout }))
        const [question, answer] = messages(world)
        expect(question).toMatchObject({ delivered: [expect.any(Number)], dropped: [] })
        expect(answer).toMatchObject({ message: { re: "question" }, delivered: [] })
        expect(answer?.dropped).toMatchObject([{ reason: "answer too late", where: "a" }])
      }),
      { numRuns: 40 },
    )
  })

  it("gets one response even if all messages are duplicated", () => {
    const answers: unknown[] = []
    let handled = 0
    const caller: Program = () =>
      Effect.gen(function* () {
        const network = yield* Network
        for (let nth = 0; nth < 50; nth++) answers.push(yield* Effect.orDie(network.call("b", nth, { timeout: 100 })))
        return yield* Effect.never
      })
    const answer: Program = () =>
      Effect.gen(function* () {
        const network = yield* Network
        yield* network.serve((message) => Effect.sync(() => [message, ++handled]))
        return yield* Effect.never
      })
    const world = testWorld({ a: caller, b: answer }, { faults: [fault("duplicate", "*->*", 0, { value: 1000 })] })
    world.advance(2 * second, eventBudget)
    expect(world.defects).toEqual([])
    expect(answers.map((pair) => (pair as number[])[0])).toEqual(Array.from({ length: 50 }, (_, nth) => nth))
    // The first request was sent before the fault began.
    expect(handled).toBe(99)
    const late = messages(world).flatMap(({ dropped }) => dropped.map(({ reason }) => reason))
    expect(new Set(late)).toEqual(new Set(["answer too late"]))
  })
})

it("a drop fault with a key from a run's trace drops only that message", () => {
  const scenario = scenarios.find(({ name }) => name === "replication/failover")
  if (scenario === undefined) throw new Error("The catalogue has lost replication/failover.")
  const input = { ...scenario.script(7), faults: [] }
  const quiet = run(scenario, input)
  const sent = [...quiet.trace].find((entry) => entry.kind === Kind.send && entry.at > 1_000_000)
  const key = quiet.keyOf(sent?.n ?? 0)
  const [from, to] = [quiet.world.nodes[sent?.node ?? 0]?.id, quiet.world.nodes[sent?.peer ?? 0]?.id]
  const drop: Fault = { id: "f1", kind: "drop", target: `${from}->${to}#${key}`, at: 0 }
  const lost = [...run(scenario, { ...input, faults: [drop] }).trace].filter(
    (entry) => entry.kind === Kind.drop && dropReasons[entry.detail] === "dropped",
  )
  expect(lost.map(({ n, at }) => [n, at])).toEqual([[sent?.n, sent?.at]])
})
