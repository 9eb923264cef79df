/** The slow counterpart of network.test.ts. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { type DropReason, epochMillis, schedulingPolicies } from "#simulator/kernel"
import {
  type Fault,
  type FaultKind,
  faultKinds,
  faultShape,
  Network,
  type Program,
  targetsOneMessage,
} from "#simulator/world"
import { eventBudget, fault, messages, millis, testWorld } from "./test-world.ts"

describe("every message", () => {
  const ids = ["a", "b", "c", "d"] as const
  const end = fc.constantFrom(...ids, "*")
  const link = fc
    .tuple(end, end)
    .filter(([from, to]) => from !== to || from === "*")
    .map(([from, to]) => `${from}->${to}`)
  const one = fc.constantFrom(...ids)
  const targets: Record<string, fc.Arbitrary<string>> = {
    link,
    node: one,
    nodes: fc.constantFrom("*", "a+b", "c"),
    groups: fc.constantFrom("a|b+c+d", "a+b|c+d", "a+c|d"),
    region: fc.constantFrom("east", "west"),
  }
  const values: Record<string, fc.Arbitrary<number>> = {
    micros: fc.nat(60 * millis),
    permille: fc.nat(1000),
    factor: fc.integer({ min: 2, max: 100 }),
  }
  const kinds = (Object.keys(faultKinds) as FaultKind[]).filter(
    (kind) => ["network", "node", "region"].includes(faultShape(kind).family) && !targetsOneMessage(kind),
  )
  const anyFault: fc.Arbitrary<Fault> = fc.constantFrom(...kinds).chain((kind) => {
    const { targetKind, unit, modes, instant } = faultShape(kind)
    return fc.record(
      {
        id: fc.nat().map((n) => `f${n}`),
        kind: fc.constant(kind),
        target: targets[targetKind] ?? one,
        at: fc.nat(450).map((at) => at * millis),
        ...(!instant && { for: fc.integer({ min: 1, max: 300 }).map((length) => length * millis) }),
        ...(unit !== "none" && { value: values[unit] as fc.Arbitrary<number> }),
        ...(modes.length > 0 && { mode: fc.constantFrom(...modes) }),
      },
      { requiredKeys: ["id", "kind", "target", "at", ...(unit === "none" ? [] : ["value" as const])] },
    ) as fc.Arbitrary<Fault>
  })

  const calmAt = 500 * millis
  const talkUntil = 600
  /** A program that calls one peer, sends datagrams to another, and responds to calls after 2 ms. */
  const chatty =
    (callee: string, peer: string): Program =>
    () =>
      Effect.gen(function* () {
        const network = yield* Network
        const clock = yield* Clock.Clock
        yield* network.serve((message) => (message === "ask" ? Effect.as(Effect.sleep(2), "answer") : Effect.void))
        while (clock.currentTimeMillisUnsafe() < epochMillis + talkUntil) {
          yield* network.send(peer, "tell")
          yield* Effect.ignore(network.call(callee, "ask", { timeout: 30 }))
          yield* Effect.sleep(3)
        }
        return yield* Effect.never
      })
  const programs = { a: chatty("b", "c"), b: chatty("c", "d"), c: chatty("d", "a"), d: chatty("a", "b") }

  /** One fault of each kind in turn, so that every drop reason occurs at least once. */
  const oneOfEach: readonly Fault[] = [
    fault("loss", "*->*", 0, { value: 500 }),
    fault("corrupt", "*->*", 0, { value: 500 }),
    fault("cut", "a->b", 0),
    fault("partition", "a+b|c+d", 0),
    fault("isolate", "c", 0),
    fault("sever", "west", 0),
    fault("clog", "b->c", 0),
    fault("pause", "d", 0),
    fault("crash", "a", 0),
  ].map((each, nth) => ({ ...each, at: nth * 50 * millis, for: 50 * millis }))

  it("is either delivered or dropped with a reason, once per copy", async () => {
    const seen = new Set<DropReason>()
    await fc.assert(
      fc.property(
        fc.array(anyFault, { maxLength: 8, size: "max" }),
        fc.nat(0xffff_ffff),
        fc.constantFrom(...schedulingPolicies),
        (faults, seed, schedulingPolicy) => {
          const world = testWorld(programs, {
            seed,
            schedulingPolicy,
            faults,
            calmAt,
            regions: { c: "west", d: "west" },
          })
          world.faults.startRecovery(calmAt, ids)
          // Run until no message is in flight. A tailed latency is at most 100× its scale, and up to 8 faults add up.
          expect(world.advance(calmAt + 8 * 100 * 60 * millis, eventBudget)).toBe("quiescent")
          expect(world.defects).toEqual([])
          const histories = messages(world)
          for (const { sent, delivered, dropped, held, copies } of histories) {
            for (const { reason } of [...dropped, ...held]) seen.add(reason)
            expect(dropped.every(({ reason }) => reason !== "none")).toBe(true)
            expect(delivered.length + dropped.length).toBe(copies)
            expect([...delivered, ...dropped.map(({ at }) => at)].every((at) => at >= sent)).toBe(true)
          }
          // After recovery, every message arrives once, except for responses to calls that have timed out.
          const healthy = histories.filter(({ sent }) => sent > calmAt)
          expect(healthy.length).toBeGreaterThan(100)
          for (const { delivered, dropped, copies } of healthy) {
            expect(copies).toBe(1)
            if (dropped.length > 0) expect(dropped).toMatchObject([{ reason: "answer too late" }])
            else expect(delivered).toHaveLength(1)
          }
        },
      ),
      { numRuns: 40, examples: [[[...oneOfEach], 1, "fifo"]] },
    )
    const common: readonly DropReason[] = [
      "lost",
      "cut",
      "partitioned",
      "isolated",
      "corrupt",
      "receiver down",
      "region cut",
    ]
    expect(common.filter((reason) => !seen.has(reason))).toEqual([])
    expect((["answer too late", "clogged", "receiver paused"] as const).filter((reason) => !seen.has(reason))).toEqual(
      [],
    )
  })
})
