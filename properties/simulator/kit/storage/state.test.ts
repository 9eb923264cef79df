/** Tests that durable state survives a power loss and emits events, and tests final checks. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { describe, expect, it } from "vitest"
import {
  always,
  appended,
  atEnd,
  client,
  defineSystem,
  durable,
  type Events,
  journal,
  never,
  serve,
  sometimes,
  stored,
  successes,
  table,
} from "#simulator/kit"
import { collect } from "#simulator/run"
import { outcomes, runScript, verdictOf } from "../helpers.ts"

const Keeper = RpcGroup.make(
  Rpc.make("put", { payload: { key: Schema.String, value: Schema.Int } }),
  Rpc.make("all", { success: Schema.Json }),
)

const Value = durable("/value", Schema.NullOr(Schema.Int), null)
const Log = journal("/log", Schema.Int)
const Rows = table("/rows", Schema.Int, Schema.String)

/** Stores each value in a `durable`, a `journal` and a `table`, without recording any facts itself. */
const keeper = (sync: boolean) => {
  const seen: unknown[] = []
  const seeing = (events: Events<unknown>) =>
    always("It is seen.", ({ on }) => on(events, (value) => void seen.push(value)))
  const system = defineSystem({
    name: "keeper",
    description: "Keeps what it is given.",
    nodes: {
      keeper: serve(
        Keeper,
        Effect.gen(function* () {
          const [value, log, rows] = [yield* Value, yield* Log, yield* Rows]
          return {
            put: Effect.fn(function* (given) {
              yield* value.set(given.value, { sync })
              yield* log.append(given.value)
              yield* rows.set(given.key, given.value)
            }),
            all: () =>
              Effect.sync(() => [value.value, [...log.restored], Object.fromEntries(rows.entries()), log.isDamaged]),
          }
        }),
        { concurrency: 1 },
      ),
    },
    calls: Keeper,
    client: client(Keeper, "keeper", { timeout: "1 second" }),
    invariants: { value: seeing(stored(Value)), log: seeing(stored(Log)), rows: seeing(stored(Rows)) },
    tolerates: { damages: ["rot"] },
  })
  return { system, seen }
}

const put = (key: string, value: number) => ({ _tag: "put", key, value }) as const

it("appended emits the entries of every node's journal once, also after a restart or the loss of a disk", () => {
  const program = Effect.flatMap(Log, (log) => log.append(log.restored.length + 1))
  const system = defineSystem({
    name: "journals",
    description: "Appends at each start.",
    nodes: { a: program, b: program },
    calls: Keeper,
    client: client(Keeper, "a"),
    invariants: {
      positive: never("No entry is negative.", stored(Log), ({ value }) => value < 0 && `it is ${value}`),
    },
  })
  const entries = appended(Log).map((value, { node }) => `${node}${value}`)
  expect(collect(entries, runScript(system, { calls: [], faults: "crash:a@500+50,wipe:b@500+50" })).toSorted()).toEqual(
    ["a1", "a2", "b1", "b1"],
  )
})

describe("stored state", () => {
  const script = {
    calls: [
      [50, put("a", 1)],
      [200, put("b", 2)],
      [700, { _tag: "all" }],
    ],
    faults: "crash:keeper@500+50",
  } as const

  it("survives a power loss, and emits events when written and when recovered", () => {
    const { system, seen } = keeper(true)
    const rows = { a: 1, b: 2 }
    expect(outcomes(runScript(system, script)).o3).toEqual({ _tag: "ok", value: [2, [1, 2], rows, false] })
    const now = { restored: false }
    const found = { restored: true }
    expect(seen).toEqual([
      { key: "value", value: 1, ...now },
      { key: 1, value: 1, ...now },
      { key: "a", value: 1, ...now },
      { key: "value", value: 2, ...now },
      { key: 2, value: 2, ...now },
      { key: "b", value: 2, ...now },
      { key: "value", value: 2, ...found },
      { key: 1, value: 1, ...found },
      { key: 2, value: 2, ...found },
      { key: "a", value: 1, ...found },
      { key: "b", value: 2, ...found },
    ])
  })

  it("is lost in a power loss if unsynced, and emits no event", () => {
    const { system, seen } = keeper(false)
    expect(outcomes(runScript(system, script)).o3).toMatchObject({ value: [null, [1, 2], { a: 1, b: 2 }, false] })
    expect(seen.filter((each) => (each as { readonly key: unknown }).key === "value")).toEqual([])
  })

  it("reports disk corruption", () => {
    const { system } = keeper(true)
    const faults = [...Array.from({ length: 12 }, (_, nth) => `rot:keeper@${300 + nth}`), "crash:keeper@500+50"].join(
      ",",
    )
    const { value } = outcomes(runScript(system, { ...script, faults })).o3 as { readonly value: readonly unknown[] }
    expect(value.at(-1)).toBe(true)
  })
})

describe("a final check", () => {
  const checking = (max: number) =>
    defineSystem({
      ...keeperSpec,
      invariants: {
        "few-rows": atEnd(
          Keeper,
          "There are few rows.",
          Effect.fnUntraced(function* (client, history) {
            const rows = yield* client.all()
            if (history.length > max)
              return yield* Effect.fail(`${history.length} operations, and ${JSON.stringify(rows)}`)
          }),
        ),
        answered: sometimes("It answers.", ({ on, check }) => on(successes(Keeper), () => check(true))),
        silent: never("It says nothing.", successes(Keeper), () => false),
      },
    })
  const rows = new Map<string, number>()
  const keeperSpec = {
    name: "keeper",
    description: "Keeps rows in memory.",
    nodes: {
      keeper: serve(Keeper, {
        put: ({ key, value }) => Effect.sync(() => void rows.set(key, value)),
        all: () => Effect.sync(() => Object.fromEntries(rows)),
      }),
    },
    calls: Keeper,
    client: client(Keeper, "keeper"),
  }
  const calls = [
    [50, put("a", 1)],
    [200, put("b", 2), "c2"],
  ] as const

  it("receives the history, and is violated by failing with a string", () => {
    expect(verdictOf(runScript(checking(2), { calls }), "few-rows")).toBe("holds")
    const broken = runScript(checking(1), { calls }).invariants.find(({ name }) => name === "few-rows")
    expect(broken).toMatchObject({ verdict: "violated", violation: { because: '2 operations, and {"a":1,"b":2}' } })
  })

  it("is retried while the server is unreachable", () => {
    const late = runScript(checking(2), { calls, faults: "isolate:keeper@900+50", calmAt: 950 })
    expect(verdictOf(late, "few-rows")).toBe("holds")
  })
})
