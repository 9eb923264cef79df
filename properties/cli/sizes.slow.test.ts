/** An input beyond its limit is refused in one line, by the commands and the library alike. Below it, work grows linearly. */
import { readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import { Rpc, RpcGroup } from "effect/rpc"
import * as Schema from "effect/Schema"
import { afterAll, describe, expect, it, vi } from "vitest"
import { checkLinearizable, type History } from "#simulator/consistency"
import { readJson } from "#simulator/files"
import { noteProgress, withinDeadline } from "#simulator/kernel"
import { type Input, openSaved, readSaved, saveInput } from "#simulator/run"
import type { Fault } from "#simulator/world"
import { always, client, defineScenario, defineSystem, holds, Model, run, serve, simulate } from "../../src/index.ts"
import { checkKeys } from "../../src/simulator/consistency/linearizable/check.ts"
import { awkwardFolder } from "../support/folders.ts"
import { runCli, runCliInline } from "./run-cli.ts"

const folder = awkwardFolder("sizes")
afterAll(() => rmSync(folder, { recursive: true }))

const fileWith = (name: string, text: string): string => {
  writeFileSync(join(folder, name), text)
  return join(folder, name)
}

const Calls = RpcGroup.make(Rpc.make("put", { payload: { value: Schema.Json } }))

const systemWith = ({ count = 1, clients = 1 }, onStart = (_nodes: { readonly n: readonly string[] }) => {}) =>
  defineSystem({
    name: "sizes",
    description: "Each node accepts a value.",
    nodes: {
      n: {
        count,
        program: ({ nodes }) => {
          onStart(nodes)
          return serve(Calls, { put: () => Effect.void })
        },
      },
    },
    clients,
    calls: Calls,
    client: client(Calls, count === 1 ? "n" : "n1"),
    invariants: { trivial: always("Nothing is checked.", () => {}) },
  })

const system = systemWith({})
const put = (at: number, value: Schema.Json = 1) => ({ at, client: 1, call: { _tag: "put", value } as const })
const nested = (levels: number): string => "[".repeat(levels) + "]".repeat(levels)

describe("the library", () => {
  const calls = [put(10)]
  const scenario = defineScenario({ system })
  const input = scenario.script(1)
  const crash = { kind: "bounce", target: "n", at: 1 } as const

  it.each<[string, () => unknown]>([
    [
      "50,000,000 calls",
      () => simulate(system, { calls: [{ from: 0, millis: 1, times: 5e7, call: (at) => put(at) }] }),
    ],
    ["2,000,000 calls", () => simulate(system, { calls: Array(2e6).fill(put(10)) })],
    ["600,000 calls", () => run(scenario, { ...input, operations: Array(6e5).fill(input.operations[0]) })],
    ["100,000,000 calls", () => defineScenario({ system, storm: { operations: 1e8 } })],
    ["100,000 faults", () => simulate(system, { calls, faults: Array(1e5).fill(crash) })],
    ["20,000 faults", () => simulate(system, { calls, faults: "bounce:n@1,".repeat(2e4) })],
    ["1,000,000 nodes", () => simulate(systemWith({ count: 1e6 }), { calls })],
    ["1,000,000 clients", () => simulate(systemWith({ clients: 1e6 }), { calls })],
    ["1,000,000,000,000 runs", () => holds(system, { numRuns: 1e12 })],
  ])("refuses %s", async (what, use) => {
    await expect(async () => use()).rejects.toThrow(`${what} exceed the limit of`)
  })

  it("runs a call that is nested up to the limit, and refuses a deeper one", () => {
    const withLevels = (levels: number) => simulate(system, { calls: [put(10, JSON.parse(nested(levels - 1)))] })
    expect(withLevels(1000).calls.succeeded).toBe(1)
    for (const levels of [1001, 1e5]) expect(() => withLevels(levels)).toThrow("deeper than the limit of 1000 levels")
  })

  it("gives each start a list of nodes of its own, which it may change", () => {
    const firsts: unknown[] = []
    simulate(
      systemWith({ count: 3 }, (nodes) => {
        const own = nodes as { n: string[] }
        own.n.reverse()
        firsts.push(own.n[0])
        own.n = own.n.slice(1)
        firsts.push(own.n[0])
      }),
      { calls },
    )
    expect(firsts).toEqual(["n3", "n2", "n3", "n2", "n3", "n2"])
  })

  it("tries no order of concurrent writes that it does not need", () => {
    const register = Model.register()
    let steps = 0
    const step: typeof register.step = (...given) => {
      steps++
      return register.step(...given)
    }
    const history = Array.from({ length: 200 }, (_, value) => ({
      ...{ id: `w${value}`, process: `c${value}`, calledAt: 0, returnedAt: 1 + value },
      ...{ input: { _tag: "write", value } as const, outcome: Model.ok(null) },
    }))
    expect(checkLinearizable({ ...register, step }, history).verdict).toBe("holds")
    expect(steps).toBe(history.length)
  })
})

describe("a limit on time", () => {
  const writes = Array.from({ length: 2000 }, (_, value) => ({
    ...{ id: `w${value}`, process: "c1", calledAt: 2 * value, returnedAt: 2 * value + 1 },
    ...{ input: { _tag: "write", value } as const, outcome: Model.ok(null) },
  }))

  it("does not stop a user's own check, whose invariant would take the result for a verdict", () => {
    const check = () => checkLinearizable(Model.register(), writes)
    expect(withinDeadline(() => true, check).verdict).toBe("holds")
  })

  it("ends the shrinking of a violation, which stays one", () => {
    const stale = {
      ...writes[0],
      id: "r",
      calledAt: 5000,
      returnedAt: 5001,
      input: { _tag: "read" },
      outcome: Model.ok(0),
    }
    const history = [...writes, stale] as History
    // The search of the whole history ends before its first look at the time.
    const ownSearch = (part: History) => {
      for (let step = 0; step < 1000; step++) noteProgress()
      return { verdict: "violated", stuck: part.at(-1) }
    }
    const filter = vi.spyOn(Array.prototype, "filter")
    const { verdict } = withinDeadline(
      () => true,
      () => checkKeys({ ...Model.register(), ownSearch } as never, history, {}),
    )
    const passes = filter.mock.calls.length
    filter.mockRestore()
    expect(verdict).toBe("violated")
    expect(passes).toBeLessThan(50)
  })
})

describe("a saved run, which may be older than a limit,", () => {
  const scenario = defineScenario({ system })
  const input = scenario.script(1)
  const [operation] = input.operations as [Input["operations"][number]]
  const withCall = (value: Schema.Json) => [{ ...operation, call: { _tag: "put", value } }]
  const pause = (nth: number) => ({ id: `f${nth + 1}`, kind: "pause", target: "n", at: 100 * nth, for: 1 }) as Fault

  it.each<[string, () => Partial<Input>]>([
    ["10,001 faults", () => ({ faults: Array.from({ length: 10_001 }, (_, nth) => pause(nth)) })],
    ["a call of 700 levels", () => ({ operations: withCall(JSON.parse(nested(700))) })],
  ])("opens with %s", (_, change) => {
    const [path, large] = [join(folder, "large.json"), { ...input, ...change() }]
    Result.getOrThrow(saveInput(path, large, "00000000"))
    const opened = Result.flatMap(readSaved(path), (saved) => openSaved(saved, [scenario]))
    expect(Result.map(opened, ({ input }) => JSON.stringify([input.operations, input.faults]))).toEqual(
      Result.succeed(JSON.stringify([large.operations, large.faults])),
    )
  })

  it("may have as many values as its indented lines can hold", () => {
    const path = fileWith("long.json", `[${"          0,\n".repeat(10_000_001)}0]`)
    expect((readJson(path) as unknown[]).length).toBe(10_000_002)
  })
})

describe("a command", () => {
  const refuses = async (args: readonly string[], line: string) =>
    expect(await runCliInline(...args)).toEqual({ code: 3, out: "", err: [expect.stringContaining(line)] })

  it.each(
    [
      ["run replication/lost-write\n".repeat(100_000), "larger than the limit of 1 MB"],
      ["run replication/lost-write\n".repeat(2001), "2001 slides and bullets exceed the limit of 2000"],
      [`title ${"a ".repeat(5000)}`, "characters exceed the limit of 10000"],
    ].map(([text = "", line = ""]) => ({ text, line })),
  )("refuses a talk: $line", ({ text, line }) => refuses(["present", fileWith("talk.txt", text), "--rehearse"], line))

  it.each(["replay", "merge"])("%s refuses JSON that is too wide or too deep", async (command) => {
    await refuses([command, fileWith("wide.json", `[${"{},".repeat(6e6)}{}]`)], "limit of 10000000 values")
    await refuses([command, fileWith("deep.json", nested(1e5))], "limit of 1100 levels")
  })

  it("merge refuses more shards than a search can have, and names few of the missing ones", async () => {
    const path = join(folder, "shard.json")
    await runCliInline("shake", "replication/failover", "--runs", "2", "--shard", "1/2", "--out", path)
    const shard = JSON.parse(readFileSync(path, "utf8"))
    const withShards = (of: number) => fileWith("edited.json", JSON.stringify({ ...shard, of, runs: of }))
    await refuses(["merge", withShards(1e9)], "it is not a file from shake --shard")
    await refuses(["merge", withShards(10_000)], "11/10000 and 9989 more; pass")
  })

  it("--max-time stops a checker in the middle of an event", async () => {
    const library = new URL("../../src/index.ts", import.meta.url)
    const effect = (name: string) => JSON.stringify(import.meta.resolve(`effect/${name}`))
    const module = fileWith(
      "crowd.mjs",
      `import * as Effect from ${effect("Effect")}
      import * as Schema from ${effect("Schema")}
      import { Rpc, RpcGroup } from ${effect("rpc")}
      import { client, defineScenario, defineSystem, Invariant, Model, serve } from ${JSON.stringify(library)}
      const Calls = RpcGroup.make(Rpc.make("read", { success: Schema.Int }), Rpc.make("write", { payload: { value: Schema.Int } }))
      // The read returns first, with a value that only a search through all orders of the writes can rule out.
      const server = serve(Calls, { read: () => Effect.as(Effect.sleep(100), 0), write: () => Effect.void })
      const register = Model.register()
      const model = { name: "register", initial: null, format: register.format, step: register.step, stepUnknown: register.stepUnknown }
      const system = defineSystem({ name: "crowd", description: "A crowd.", clients: 20, nodes: { server }, calls: Calls,
        client: client(Calls, "server"), invariants: { linearizable: Invariant.linearizable(model, Calls) } })
      const calls = Array.from({ length: 20 }, (_, value) => ({ at: 10, client: value + 1, call: value ? { _tag: "write", value } : { _tag: "read" } }))
      export const crowd = defineScenario({ system, name: "crowd/once", script: { calls, calmAt: 1000, until: 2000 } })`,
    )
    const { code, out, err } = await runCli("run", "crowd/once", "--load", module, "--max-time", "1us", "--json")
    expect([code, err]).toEqual([2, [expect.stringContaining("raise the limit with --max-time")]])
    expect(out).toContain("the linearizability search was stopped by the limit on CPU time")
  })
})
