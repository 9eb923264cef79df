/**
 * Tests `traceOperation`, which follows an operation from its call through every node and part. The critical path is
 * verified by dropping each of its messages.
 */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { Kind } from "#simulator/kernel"
import { client, defineSystem, serve } from "#simulator/kit"
import {
  entryFormatter,
  type Input,
  inputFormat,
  type OperationTrace,
  type RunResult,
  run,
  type Scenario,
  traceOperation,
} from "#simulator/run"
import { defaultTopology } from "#simulator/world"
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
    const stages = ["reserve o3", "charge o3", "ship o3", "notify o3", "o3 is done"]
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

describe("an operation in a scenario with several parts", () => {
  const Desk = RpcGroup.make(Rpc.make("ask", { success: Schema.String }))
  /** A system that forwards each request to `next`, or responds itself. */
  const desk = (next: string | undefined) =>
    defineSystem({
      name: "desk",
      description: "Calls the next node.",
      nodes: {
        desk: serve(Desk, { ask: () => (next === undefined ? Effect.succeed("done") : client(Desk, next).ask()) }),
      },
      calls: Desk,
      client: client(Desk, "desk"),
      invariants: {},
    })
  const part = (next: string | undefined) => ({
    system: desk(next),
    parameters: {},
    design: {},
    topology: defaultTopology,
  })
  const parts = { front: part("middle.desk"), middle: part("back.desk"), back: part(undefined) }
  const input: Input = {
    format: inputFormat,
    scenario: "desk/three",
    seed: 1,
    design: {},
    size: {},
    strategy: "fifo",
    operations: [{ id: "a1", client: "front.c1", at: 1000, call: { _tag: "ask" } }],
    faults: [],
    calmAt: 900_000,
    core: ["front.desk", "middle.desk", "back.desk"],
    until: 1_000_000,
  }
  const three: Scenario = {
    ...scenario("replication/lost-write"),
    name: "desk/three",
    parts,
    about: [],
    script: () => input,
  }

  it("is traced through all parts and back", () => {
    const result = run(three, input)
    const there = ["front.c1", "front.desk", "middle.desk"]
    expect(criticalPathOf(result, traceOf(result, "a1"))).toEqual([...there, "back.desk", ...there.toReversed()])
  })
})
