/** Tests the API for protocols: steps, one-way messages, and a log that can be truncated. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { describe, expect, it } from "vitest"
import { Kind } from "#simulator/kernel"
import {
  always,
  client,
  defineSystem,
  durable,
  isStateFact,
  journal,
  makeSteps,
  notify,
  serve,
  stored,
} from "#simulator/kit"
import { entryFormatter, type RunResult } from "#simulator/run"
import { defectOf, outcomes, runScript, type Script } from "./helpers.ts"

const { Int } = Schema
const Calls = RpcGroup.make(
  Rpc.make("replace", { payload: { keep: Int, values: Schema.Array(Int) } }),
  Rpc.make("list", { success: Schema.Array(Int) }),
  Rpc.make("awaitLength", { payload: { length: Int } }),
  Rpc.make("impatient"),
  Rpc.make("misuse"),
)
const Echo = RpcGroup.make(Rpc.make("changed", { payload: { length: Int } }))
const Ack = RpcGroup.make(Rpc.make("ack", { payload: { length: Int } }))
const Saw = Schema.TaggedStruct("Saw", { what: Schema.String })
const Log = journal("/log", Int)
const Count = durable("/count", Int, 0)

/** Counts its changes, stores a log, and notifies `peer`, which acknowledges each message. */
const keeper = serve(
  Calls.merge(Ack),
  Effect.gen(function* () {
    const steps = yield* makeSteps
    const [log, count] = [yield* steps.log(Log), yield* steps.value(Count)]
    const send = steps.sender(Echo)
    const replace = (keep: number, values: readonly number[]) => {
      send("peer").changed({ length: keep + values.length })
      count.set(count.value + 1)
      log.truncate(keep)
      log.append(...values)
      steps.after(50, () => steps.record(Saw, { what: "later" }))
    }
    yield* steps.every(501, () => steps.record(Saw, { what: "timer" }))
    return {
      replace: ({ keep, values }) => steps.run(() => replace(keep, values)),
      list: () => steps.run(() => [...log.entries]),
      awaitLength: ({ length }) => steps.until(() => log.entries.length === length),
      impatient: () =>
        Effect.asVoid(
          Effect.timeoutOption(
            steps.run(() => replace(0, [1])),
            1,
          ),
        ),
      misuse: () => Effect.sync(() => log.append(1)),
      ack: () => steps.run(() => steps.record(Saw, { what: "ack" })),
    }
  }),
)

const system = defineSystem({
  name: "keeper",
  description: "A node changes a log in steps.",
  nodes: { keeper, peer: serve(Echo, { changed: ({ length }, { from }) => notify(Ack, from).ack({ length }) }) },
  calls: Calls,
  client: client(Calls, "keeper", { timeout: "2 seconds" }),
  invariants: {
    positions: always("Each stored value is its position times 10, plus a digit.", ({ on, check }) =>
      on(stored(Log), ({ key, value }) => check(Math.floor(value / 10) === key, () => `${value} is at ${key}`)),
    ),
  },
})

type Call = NonNullable<Script["calls"]>[number]
const replace = (at: number, keep: number, ...values: number[]): Call => [at, { _tag: "replace", keep, values }]
const list = (at: number): Call => [at, { _tag: "list" }]

/** The facts and one-way messages of a run after its startup, with their times in milliseconds. */
const eventsOf = (result: RunResult) => {
  const format = entryFormatter(result)
  return [...result.trace]
    .filter(({ kind, detail }) => kind === Kind.fact || (kind === Kind.send && detail === 0))
    .filter(({ value }) => !(isStateFact(value) && (value.durable ?? "found") === "found"))
    .map((entry) => ({ at: entry.at / 1000, text: format(entry), key: result.keyOf(entry.n) }))
}
const timesOf = (result: RunResult, text: string) =>
  eventsOf(result).flatMap((each) => (each.text === text ? each.at : []))

describe("a step", () => {
  it("writes its files in the order of their first change, and only then sends", () => {
    const result = runScript(system, { calls: [replace(200, 0, 10, 20)], calmAt: 450 })
    const texts = eventsOf(result).map(({ text }) => text)
    expect(texts).toEqual([
      "count: 1",
      "writes log records 1 to 2: 10; 20",
      "changed 2",
      "ack 2",
      "saw ack",
      "saw later",
    ])
    expect((timesOf(result, "saw later")[0] ?? 0) - (timesOf(result, "changed 2")[0] ?? 0)).toBeCloseTo(50)
  })

  it("sends nothing if the node crashes before the sync", () => {
    const result = runScript(system, { calls: [replace(200, 0, 10)], faults: "stall:keeper@190+100,bounce:keeper@250" })
    expect(timesOf(result, "changed 1")).toEqual([])
  })

  it("delays timers and other handlers until it has ended", () => {
    const calls: Call[] = [replace(200, 0, 10), [300, { _tag: "list" }, "c2"]]
    const result = runScript(system, { calls, faults: "stall:keeper@190+600" })
    const [sent = Number.NaN] = timesOf(result, "changed 1")
    expect(sent).toBeGreaterThan(790)
    expect(timesOf(result, "saw timer")[0]).toBeGreaterThanOrEqual(sent)
    const [firstReturn] = [...result.trace].filter(({ kind }) => kind === Kind.return)
    expect(firstReturn?.at).toBeGreaterThan(sent * 1000)
  })

  it("is completed if its caller is interrupted", () => {
    const result = runScript(system, { calls: [[200, { _tag: "impatient" }]], faults: "stall:keeper@190+100" })
    expect(timesOf(result, "changed 1")).toHaveLength(1)
  })

  it.each([100, 250])("wakes a fiber that waits from %i ms only after the change is on disk", (at) => {
    const calls: Call[] = [replace(200, 0, 10), [at, { _tag: "awaitLength", length: 1 }, "c2"]]
    const result = runScript(system, { calls, faults: "stall:keeper@190+300" })
    const returns = [...result.trace].filter(({ kind }) => kind === Kind.return)
    expect(returns.map((entry) => entry.at > 490_000 && entry.at < 700_000)).toEqual([true, true])
  })

  it("records and sends the values that its objects had in the call", () => {
    const Batch = Schema.TaggedStruct("Batch", { items: Schema.Array(Int) })
    const Sink = RpcGroup.make(Rpc.make("flush", { payload: { items: Schema.Array(Int) } }))
    const batcher = Effect.gen(function* () {
      const steps = yield* makeSteps
      yield* steps.every(300, () => {
        const items = [1, 2]
        steps.record(Batch, { items })
        steps.sender(Sink)("sink").flush({ items })
        items.length = 0
      })
      return yield* Effect.never
    })
    const nodes = { batcher, sink: serve(Sink, { flush: () => Effect.void }) }
    const batches = defineSystem({ name: "batches", description: "A node flushes a batch.", nodes, invariants: {} })
    const values = [...runScript(batches, { calmAt: 450 }).trace].map(({ value }) => value)
    expect(values).toContainEqual({ _tag: "Batch", items: [1, 2] })
    expect(values).toContainEqual({ _tag: "flush", payload: { items: [1, 2] } })
  })

  it("is the only place for a write", () => {
    expect(defectOf(runScript(system, { calls: [[200, { _tag: "misuse" }]] }))).toContain(
      '"append" was called outside a step',
    )
  })
})

describe("a response that is a one-way message", () => {
  const calls = [replace(200, 0, 10)]
  const key = () => eventsOf(runScript(system, { calls })).find(({ text }) => text === "ack 1")?.key

  it("reaches the program late, even after a restart", () => {
    const result = runScript(system, {
      calls,
      faults: `late:peer->keeper#${key()}=3s@0,bounce:keeper@1s`,
      calmAt: 4000,
    })
    expect(timesOf(result, "saw ack").map((at) => at > 3200)).toEqual([true])
  })

  it("reaches the program twice", () => {
    expect(timesOf(runScript(system, { calls, faults: `twice:peer->keeper#${key()}@0` }), "saw ack")).toHaveLength(2)
  })
})

describe("a truncated log", () => {
  const calls = [replace(200, 0, 10, 20, 30), replace(400, 1, 21), replace(600, 5), list(900)]
  const script = { calls, faults: "bounce:keeper@750" }

  it("stays truncated after a crash, and its positions continue from the truncation", () => {
    const result = runScript(system, script)
    expect(outcomes(result).o4).toEqual({ _tag: "ok", value: [10, 21] })
    expect(result.verdict).toBe("holds")
  })

  it("is reported as entries, not as the records on disk", () => {
    const texts = eventsOf(runScript(system, script)).flatMap(({ text }) => (text.includes(" log record") ? text : []))
    expect(texts).toEqual([
      "writes log records 1 to 3: 10; 20; 30",
      "deletes log records 2 to 3: 20; 30",
      "writes log record 2: 21",
    ])
  })

  it("loses the deleted entries in the view of its node", () => {
    const { trace, world } = runScript(system, { calls: [replace(200, 0, 10, 20, 30), replace(400, 1)] })
    const picture = system.picture?.({
      name: (node) => world.nodes[node]?.id ?? "",
      isClient: () => false,
      parameters: {},
    })
    for (const entry of trace) picture?.see(entry)
    const shown = picture?.node(0)?.holds?.find(({ name }) => name === "log")
    expect(shown?.items.map(({ label }) => label)).toEqual(["10"])
  })
})
