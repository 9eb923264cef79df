/**
 * Random draws are keyed by their cause. Removing an operation or a fault therefore changes no latency, message loss, interleaving
 * or random number with another cause. Shrinking depends on this.
 */
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import * as Layer from "effect/Layer"
import * as Option from "effect/Option"
import * as Random from "effect/Random"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { dropReasons, Kind, kindName, schedulingPolicies } from "#simulator/kernel"
import { defineSystem } from "#simulator/kit"
import { defaultStormOptions, type Input, Run, storm } from "#simulator/run"
import { Facts, type Fault, faultShape, Network, type Program } from "#simulator/world"
import { scenarios } from "#systems"
import {
  entriesOf,
  eventBudget,
  fault,
  type MessageHistory,
  messages,
  millis,
  second,
  sender,
  testWorld,
  withoutStackTraces,
} from "./test-world.ts"

/** A client that calls its server from two concurrent loops with random pauses, and records its draws. */
const retryingClient =
  (server: string): Program =>
  () =>
    Effect.gen(function* () {
      const network = yield* Network
      const facts = yield* Facts
      const ask = Effect.gen(function* () {
        for (let nth = 0; nth < 12; nth++) {
          yield* Effect.sleep(yield* Random.nextIntBetween(0, 6))
          const answer = yield* Effect.option(network.call(server, { nth, luck: Math.random() }, { timeout: 8 }))
          yield* Effect.sync(() => facts.record({ nth, answer: answer._tag, luck: Math.random() }))
        }
      })
      // The order in which these fibers finish is random too, and all nodes start at the same time.
      const walk = (name: number) =>
        Effect.gen(function* () {
          for (let step = 0; step < 3; step++) yield* Effect.yieldNow
          facts.record({ through: name })
        })
      yield* network.serve(() => Effect.void)
      yield* Effect.forEach([0, 1, 2, 3], walk, { concurrency: "unbounded" })
      yield* Effect.all([ask, ask], { concurrency: "unbounded" })
      return yield* Effect.never
    })

/** A server that writes each request to disk, sends the client an extra datagram, and responds. */
const echoServer: Program = () =>
  Effect.gen(function* () {
    const network = yield* Network
    const facts = yield* Facts
    const fs = yield* FileSystem.FileSystem
    let requested = 0
    yield* network.serve((message, from) =>
      Effect.orDie(
        Effect.gen(function* () {
          const nth = requested++
          yield* Effect.sleep(yield* Random.nextIntBetween(0, 3))
          yield* fs.writeFileString(`/${nth}`, JSON.stringify(message))
          yield* network.send(from, { heard: nth })
          yield* Effect.sync(() => facts.record({ nth, asked: requested, from }))
          return { nth, luck: yield* Random.next }
        }),
      ),
    )
    return yield* Effect.never
  })

const pairs = ["1", "2", "3"] as const
const ends = (pair: string) => [`c${pair}`, `s${pair}`]

const constantFault = (more: Partial<Fault>, kind: Fault["kind"], target = "*->*") =>
  fault(kind, target, 0, { id: `everywhere ${kind}`, ...more })

/** Faults that affect every link for the whole run. */
const everywhere: readonly Fault[] = [
  constantFault({ value: 100 }, "loss"),
  constantFault({ value: 100 }, "duplicate"),
  constantFault({ value: 100 }, "reorder"),
  constantFault({ value: 50 }, "corrupt"),
  constantFault({ value: 1000, mode: "exponential" }, "latency"),
]

/** A fault that affects only one client and its server. */
const own = fc.record({
  pair: fc.constantFrom(...pairs),
  kind: fc.constantFrom(
    "crash",
    "bounce",
    "pause",
    "wipe",
    "isolate",
    "drift",
    "loss",
    "clog",
    "stall",
    "rot" as const,
  ),
  at: fc.nat(60),
  lasts: fc.integer({ min: 1, max: 40 }),
  id: fc.nat(0xffff).map((n) => `o${n}`),
})
const faultOf = ({ pair, kind, at, lasts, id }: typeof own extends fc.Arbitrary<infer A> ? A : never): Fault => {
  const instant = kind === "bounce" || kind === "rot"
  const link = kind === "loss" || kind === "clog"
  return fault(kind, link ? `c${pair}->s${pair}` : `s${pair}`, at * millis, {
    id,
    ...(!instant && { for: lasts * millis }),
    ...((kind === "loss" || kind === "drift") && { value: 400 }),
  })
}

const simulate = (
  shown: readonly string[],
  silent: string | undefined,
  faults: readonly Fault[],
  seed: number,
  schedulingPolicy: (typeof schedulingPolicies)[number],
) => {
  const programs: Record<string, Program> = {}
  for (const pair of shown) {
    programs[`c${pair}`] = pair === silent ? () => Effect.never : retryingClient(`s${pair}`)
    programs[`s${pair}`] = echoServer
  }
  const world = testWorld(programs, {
    seed,
    schedulingPolicy,
    faults: [...everywhere, ...faults],
    calmAt: 200 * millis,
  })
  world.advance(190 * millis, eventBudget)
  expect(world.defects).toEqual([])
  return world
}

describe("independent pairs of a client and its server", () => {
  const others = (pair: string) => pairs.filter((each) => each !== pair).flatMap(ends)
  const setting = [fc.constantFrom(...pairs), fc.nat(0xffff_ffff), fc.constantFrom(...schedulingPolicies)] as const

  it("are unaffected by removing another client's program, under every scheduling policy", async () => {
    await fc.assert(
      fc.property(fc.array(own, { maxLength: 4 }), ...setting, (drawn, pair, seed, schedulingPolicy) => {
        const faults = drawn.map(faultOf)
        const whole = simulate(pairs, undefined, faults, seed, schedulingPolicy)
        const less = simulate(pairs, pair, faults, seed, schedulingPolicy)
        expect(entriesOf(whole.simulation.trace, whole.nodes, others(pair)).length).toBeGreaterThan(80)
        expect(entriesOf(less.simulation.trace, less.nodes, others(pair))).toEqual(
          entriesOf(whole.simulation.trace, whole.nodes, others(pair)),
        )
        expect(entriesOf(less.simulation.trace, less.nodes, ends(pair)).length).toBeLessThan(
          entriesOf(whole.simulation.trace, whole.nodes, ends(pair)).length,
        )
      }),
      { numRuns: 25 },
    )
  })

  it("are unaffected by removing another pair", async () => {
    await fc.assert(
      fc.property(...setting, (pair, seed, schedulingPolicy) => {
        const whole = simulate(pairs, undefined, [], seed, schedulingPolicy)
        const less = simulate(
          pairs.filter((each) => each !== pair),
          undefined,
          [],
          seed,
          schedulingPolicy,
        )
        expect(entriesOf(less.simulation.trace, less.nodes, others(pair))).toEqual(
          entriesOf(whole.simulation.trace, whole.nodes, others(pair)),
        )
      }),
      { numRuns: 15 },
    )
  })

  it("are unaffected by removing a fault of another pair", async () => {
    await fc.assert(
      fc.property(
        fc.array(own, { minLength: 1, maxLength: 5 }),
        fc.nat(),
        ...setting,
        (drawn, nth, _, seed, schedulingPolicy) => {
          const removed = drawn[nth % drawn.length] as (typeof drawn)[number]
          const whole = simulate(pairs, undefined, drawn.map(faultOf), seed, schedulingPolicy)
          const rest = drawn.filter((each) => each !== removed).map(faultOf)
          const less = simulate(pairs, undefined, rest, seed, schedulingPolicy)
          expect(entriesOf(less.simulation.trace, less.nodes, others(removed.pair))).toEqual(
            entriesOf(whole.simulation.trace, whole.nodes, others(removed.pair)),
          )
        },
      ),
      { numRuns: 25 },
    )
  })
})

describe("a service that does not propagate causes", () => {
  const servers = pairs.map((pair) => `s${pair}`)

  /** Calls a server until it has 10 responses. */
  const ask = Effect.fnUntraced(function* (server: string) {
    const network = yield* Network
    const facts = yield* Facts
    for (let had = 0; had < 10; ) {
      yield* Effect.sleep(yield* Random.nextIntBetween(1, 6))
      const answer = yield* network
        .call(server, { had, luck: Math.random() }, { timeout: 8 })
        .pipe(Effect.timeout(6), Effect.option)
      if (Option.isSome(answer)) had++
      facts.record({ server, answer: Option.getOrNull(answer), luck: yield* Random.next })
    }
  })
  const { boot } = defineSystem({
    name: "asker",
    description: "Calls each server in its own fiber.",
    nodes: { asker: Layer.effectDiscard(Effect.forEach(servers, (server) => Effect.forkScoped(ask(server)))) },
    calls: RpcGroup.make(Rpc.make("rest")),
    client: { rest: () => Effect.void },
    invariants: {},
  })
  const asker: Program = (bootstrap, replaced) =>
    boot({ id: "asker", peers: ["asker"], bootstrap, replaced, parameters: {}, design: {} })

  /** The facts that the service's fibers record, except those of the fiber that calls `server`. */
  const beside = (
    server: string,
    faults: readonly Fault[],
    seed: number,
    schedulingPolicy: (typeof schedulingPolicies)[number],
  ) => {
    const programs = { ...Object.fromEntries(servers.map((each) => [each, echoServer])), asker }
    const world = testWorld(programs, { seed, schedulingPolicy, faults: [...everywhere, ...faults] })
    world.advance(300 * millis, eventBudget)
    expect(world.defects).toEqual([])
    return [...world.simulation.trace].flatMap(({ at, kind, value }) => {
      const { server: requested = server } = kind === Kind.fact ? (value as { readonly server?: string }) : {}
      return requested === server ? [] : { at, value }
    })
  }

  it("has a random stream per fiber, so a fault that affects one fiber does not change the draws of the others", async () => {
    const faultKind = fc.constantFrom("crash", "isolate", "pause", "stall" as const)
    const drawn = [fc.constantFrom(...servers), faultKind, fc.nat(30)] as const
    await fc.assert(
      fc.property(
        ...drawn,
        fc.nat(0xffff_ffff),
        fc.constantFrom(...schedulingPolicies),
        (server, kind, at, seed, schedulingPolicy) => {
          const baseline = beside(server, [], seed, schedulingPolicy)
          expect(baseline.length).toBeGreaterThan(20)
          expect(
            beside(server, [fault(kind, server, at * millis, { for: 40 * millis })], seed, schedulingPolicy),
          ).toEqual(baseline)
        },
      ),
      { numRuns: 25 },
    )
  })
})

describe("a shared link", () => {
  const both = [
    fault("loss", "a->b", 0, { id: "f1", value: 300 }),
    fault("duplicate", "a->b", 0, { id: "f2", value: 300 }),
    fault("latency", "a->b", 0, { id: "f3", value: 5000, mode: "exponential" }),
  ]
  const under = (faults: readonly Fault[], seed: number) => {
    const world = testWorld({ a: sender(["b"], 150), b: sender(["a"], 0) }, { faults, seed })
    world.advance(second, eventBudget)
    return messages(world)
  }
  const outcomeOf = ({ delivered, dropped, copies }: MessageHistory) => ({ delivered, dropped, copies })

  it("delivers the messages that a fault does not affect as if the fault were absent", async () => {
    await fc.assert(
      fc.property(fc.nat(0xffff_ffff), fc.nat(2), (seed, left) => {
        const whole = under(both, seed)
        const less = under(both.toSpliced(left, 1), seed)
        const spared = whole.filter((each, i) =>
          left === 0 ? each.dropped.length === 0 : left === 1 ? each.copies === 1 : less[i]?.dropped.length === 1,
        )
        expect(spared.length).toBeGreaterThan(20)
        expect(spared.map(outcomeOf)).toEqual(
          less.filter(({ n }) => spared.some((each) => each.n === n)).map(outcomeOf),
        )
      }),
      { numRuns: 30 },
    )
  })
})

describe("a replicated log under random faults", () => {
  const scenario = scenarios.find(({ name }) => name === "replication/storm") as (typeof scenarios)[number]
  const inputs = storm(scenario, { ...defaultStormOptions, millis: 1600, operations: 20, faults: 6, settleMillis: 400 })
  const onNodes = ({ kind }: Fault) => !["network", "region"].includes(faultShape(kind).family)

  /**
   * The outcome and latency of each operation's first message, keyed by operation and link. It omits messages that were held, or
   * whose receiver was down or had no handler.
   */
  const firsts = (input: Input): ReadonlyMap<string, string> => {
    const run = new Run(scenario, input)
    const { trace } = withoutStackTraces(() => run.runToEnd())
    const operations = new Map<number, string>()
    const requested = new Map<number, { readonly name: string; readonly at: number }>()
    const outcomes = new Map<string, string>()
    const astray = new Set<string>()
    for (const { index, kind, at, node, peer, n, cause, detail, value } of trace) {
      if (kind === Kind.call) operations.set(index, (value as { readonly id: string }).id)
      const operation = operations.get(cause)
      if (kind === Kind.send && operation !== undefined) {
        requested.set(n, { name: `${operation} ${node}->${peer}`, at })
        operations.delete(cause)
      }
      const first = requested.get(n)
      if (first === undefined) continue
      const outcomeOf = kind === Kind.drop ? dropReasons[detail] : kindName(kind)
      if (kind === Kind.hold || outcomeOf === "receiver down" || outcomeOf === "no handler") astray.add(first.name)
      if (kind !== Kind.deliver && kind !== Kind.drop && kind !== Kind.duplicate) continue
      outcomes.set(first.name, `${outcomes.get(first.name) ?? ""} ${outcomeOf} after ${at - first.at}`)
    }
    trace.release()
    for (const name of astray) outcomes.delete(name)
    return outcomes
  }

  it("keeps the outcome and latency of every other operation's first message when an operation or a fault is removed", async () => {
    let compared = 0
    await fc.assert(
      fc.property(inputs, fc.boolean(), fc.nat(), (drawn, which, nth) => {
        // With constant network faults, a message's outcome does not depend on when it is sent.
        const faults = [...everywhere, ...drawn.faults.filter(onNodes)]
        const input: Input = { ...drawn, faults, calmAt: drawn.until }
        const without = <A>(all: readonly A[]) => all.toSpliced(all.length - 1 - (nth % Math.max(1, all.length)), 1)
        const less = which
          ? { ...input, operations: without(input.operations) }
          : { ...input, faults: [...everywhere, ...without(faults.slice(everywhere.length))] }
        const before = firsts(input)
        for (const [name, became] of firsts(less)) {
          if (!before.has(name)) continue
          compared++
          expect(became).toBe(before.get(name))
        }
      }),
      { numRuns: 20 },
    )
    expect(compared).toBeGreaterThan(0)
  })
})
