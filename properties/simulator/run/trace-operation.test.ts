/**
 * Tests `traceOperation`, which follows an operation from its call through every node. The critical path is
 * verified by dropping each of its messages.
 */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { Kind } from "#simulator/kernel"
import { client, defineSystem, serve } from "#simulator/kit"
import {
  defineScenario,
  entryFormatter,
  type Input,
  type OperationTrace,
  type RunResult,
  run,
  type Scenario,
  traceOperation,
} from "#simulator/run"
import { scenarios } from "#systems"

const scenario = (name: string): Scenario => scenarios.find((each) => each.name === name) as Scenario

/** A scenario's script up to a time, in milliseconds. */
const scriptUntil = (name: string, millis: number): Input => ({
  ...scenario(name).script(1, millis * 1000),
  until: millis * 1000,
})

const called = ({ trace }: RunResult, id: string): number => {
  for (const { kind, index, value } of trace) {
    if (kind === Kind.call && (value as { readonly id: string }).id === id) return index
  }
  throw new Error(`No client calls ${id}.`)
}

const traceOf = (result: RunResult, id: string): OperationTrace =>
  traceOperation(result.trace, called(result, id)) as OperationTrace

const idOf = ({ world }: RunResult, node: number): string => world.nodes[node]?.id ?? ""

/** The nodes on the critical path, in order. */
const criticalPathOf = (result: RunResult, { steps }: OperationTrace): readonly string[] =>
  steps
    .filter(({ awaited }) => awaited)
    .map(({ entry }) => idOf(result, entry.node))
    .filter((id, nth, all) => id !== all[nth - 1])

describe("the trace of an order", () => {
  const input = scriptUntil("checkout/outbox", 1200)
  const result = run(scenario("checkout/outbox"), input)
  const traced = traceOf(result, "o3")
  const format = entryFormatter(result)

  it("passes through the shop and the brokers to the client, and continues to every service", () => {
    expect(criticalPathOf(result, traced)).toEqual(["c1", "shop", "b1", "b3", "b1", "shop", "c1"])
    const after = traced.steps
      .filter(({ entry }) => entry.at > (traced.response?.at ?? 0))
      .map(({ entry }) => format(entry))
    const stages = ["reserve o3", "charge o3", "ship o3", "notify o3", "ack o3"]
    expect(after.filter((words) => stages.includes(words))).toEqual(stages)
  })

  it("has no step of another order", () => {
    for (const { entry } of traced.steps) expect(format(entry)).not.toMatch(/\bo([124-9]|\d\d)\b(?! on)/)
  })

  it("is the same from any of its own events", () => {
    for (const { entry } of traced.steps.filter(({ awaited }) => awaited)) {
      const again = traceOperation(result.trace, entry.index)
      if (again?.id === "o3") expect(again).toEqual(traced)
    }
  })

  it("has a later response, or none, if any message on the critical path is dropped", () => {
    const awaited = traced.steps.filter(({ entry, awaited }) => awaited && entry.kind === Kind.deliver)
    expect(awaited.length).toBeGreaterThan(5)
    for (const { entry } of awaited) {
      const { at, node, peer } = result.trace.entry(entry.cause)
      const target = `${idOf(result, node)}->${idOf(result, peer)}#${result.keyOf(entry.n)}`
      const lost = run(scenario("checkout/outbox"), { ...input, faults: [{ id: "f1", kind: "drop", target, at }] })
      const then = traceOf(lost, "o3").response?.at ?? Number.POSITIVE_INFINITY
      expect([target, then > (traced.response?.at ?? 0)]).toEqual([target, true])
    }
  })
})

describe("an operation that is batched with others", () => {
  it("is traced back to its own call", async () => {
    const result = run(scenario("replication/split-brain"), scriptUntil("replication/split-brain", 900))
    await fc.assert(
      fc.property(fc.nat({ max: result.trace.length - 1 }), (index) => {
        const traced = traceOperation(result.trace, index)
        if (traced === undefined) return
        expect(traced.steps[0]?.entry).toEqual(traced.call)
        if (traced.response === undefined) return
        const awaited = traced.steps.filter((step) => step.awaited).map(({ entry }) => entry)
        expect([awaited[0], awaited.at(-1)]).toEqual([traced.call, traced.response])
      }),
    )
  })
})

it("traces an operation through a chain of nodes and back", () => {
  const Desk = RpcGroup.make(Rpc.make("ask", { success: Schema.String }))
  const forwardTo = (next: string) => serve(Desk, { ask: () => client(Desk, next).ask() })
  const system = defineSystem({
    name: "desks",
    description: "Each node calls the next one.",
    nodes: {
      front: forwardTo("middle"),
      middle: forwardTo("back"),
      back: serve(Desk, { ask: () => Effect.succeed("done") }),
    },
    calls: Desk,
    client: client(Desk, "front"),
    invariants: {},
  })
  const chain = defineScenario({
    system,
    script: { calls: [{ at: 1, client: 1, call: { _tag: "ask" } }], calmAt: 900, until: 1000 },
  })
  const result = run(chain, chain.script(1))
  const there = ["c1", "front", "middle"]
  expect(criticalPathOf(result, traceOf(result, "a1"))).toEqual([...there, "back", ...there.toReversed()])
})
