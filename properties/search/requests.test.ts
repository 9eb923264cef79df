/** What a user requests happens in a run. Otherwise the verdict is unknown, or the request is refused. */
import { Effect, Result, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import {
  always,
  client,
  defineScenario,
  defineSystem,
  Events,
  holds,
  type Input,
  intBelow,
  Model,
  run,
  serve,
  shake,
} from "snowglobe"
import { checkLinearizable } from "snowglobe/check"
import { describe, expect, it } from "vitest"
import { warningsOf } from "#search"
import { formatRun } from "#search/report"
import { faultLimitsOf, withFaultLimits, withParameters } from "#simulator/run"
import { allKinds, type FaultGroup, faultGroups, targetsOneMessage } from "#simulator/world"

const Pings = RpcGroup.make(Rpc.make("ping", { payload: { key: Schema.optionalKey(intBelow("keys")) } }))
const program = serve(Pings, { ping: () => Effect.sleep(100) })
const called = always("A client calls.", ({ on, check }) => on(Events.calls(Pings), () => check(true)))
const staysUp = always("No node restarts.", ({ on, check }) => on(Events.starts, ({ again }) => check(!again)))

const systemWith = (more: object = {}) =>
  defineSystem({
    name: "pings",
    description: "Two servers respond after 100 ms.",
    parameters: { keys: { min: 1, max: 4, default: 4 } },
    nodes: { server: { count: 2, program } },
    calls: Pings,
    client: client(Pings, "server1"),
    invariants: { called },
    ...more,
  })

const pingsAt = (...times: readonly number[]) =>
  times.map((at) => ({ at, client: 1, call: { _tag: "ping", key: 2 } as const }))
const script = { calls: pingsAt(100), calmAt: 1000, until: 5000 }
const scripted = (more: object = {}, system = systemWith()) =>
  defineScenario({ system, name: "pings/script", script: { ...script, ...more }, storm: { operations: 20 } })
const search = { seed: 1, numRuns: 12 }

describe("a name in include", () => {
  it("takes effect, or the verdict is unknown and names it", async () => {
    const names = [
      ...allKinds.filter((kind) => !targetsOneMessage(kind)),
      ...(Object.keys(faultGroups) as FaultGroup[]),
    ]
    const property = fc.property(fc.subarray(names, { minLength: 1, maxLength: 3 }), fc.nat(), (include, seed) => {
      const { verdict, inconclusive, faultsFired } = shake(scripted(), { ...search, seed, faults: { include } })
      const missing = include.filter(
        (name) => !(faultGroups[name as FaultGroup] ?? [name]).some((kind) => faultsFired[kind]),
      )
      if (missing.length === 0) expect(verdict).toBe("holds")
      else expect(inconclusive).toContain(`no ${missing.join(" or ")} fault took effect`)
    })
    await fc.assert(property, { numRuns: 12 })
  })

  it.each([
    ["wipe", { damages: ["wipe"] }],
    ["drift", { drift: 100_000 }],
    ["clock", { jump: 10_000 }],
  ] as const)("needs a tolerance if it is %s", (name, tolerates) => {
    const options = { ...search, faults: { include: ["crash", name] } } as const
    expect(shake(scripted(), options).inconclusive).toMatch(new RegExp(`^no ${name} fault .*tolerates`))
    expect(shake(scripted({}, systemWith({ tolerates })), options).verdict).toBe("holds")
  })

  it("occurs even in a short search with many names", () => {
    const include = ["crash", "pause", "stop", "bounce", "upgrade"] as const
    for (const seed of [1, 2, 3])
      expect(shake(scripted(), { seed, numRuns: 6, faults: { include } }).verdict).toBe("holds")
  })

  it.each([
    ["drift", "drift:server1=+0%@50+500"],
    ["jump", "jump:server1=+0@50"],
    ["latency", "latency:*->*=0@50+500"],
    ["loss", "loss:*->*=0%@50+500"],
    ["pause", "pause:server1@150+0"],
  ] as const)("is not satisfied by a %s of size 0", (kind, faults) => {
    const { inconclusive } = shake(scripted({ faults }), { seed: 1, numRuns: 1, faults: { include: [kind] } })
    expect(inconclusive).toContain(`no ${kind} fault took effect`)
  })

  it("is not needed if it is also excluded", () => {
    expect(shake(scripted(), { ...search, faults: { include: ["crash", "wipe"], exclude: ["disk"] } }).verdict).toBe(
      "holds",
    )
  })

  it("gets a warning if it is a fault of one message, unless the search had no other fault", () => {
    const alone = scripted({}, systemWith({ nodes: { server1: program } }))
    const scenario = withFaultLimits(alone, faultLimitsOf({ include: ["crash", "drop"] }, "test"))
    const result = shake(scenario, search)
    expect(result.verdict).toBe("holds")
    expect(warningsOf(scenario, result, {})).toContain("No drop fault took effect, although include names it.")
    expect(shake(alone, { ...search, faults: { include: ["drop"] } }).inconclusive).toContain("no drop fault")
  })
})

it("an exhaustive search is unknown if no step matches after", () => {
  const after = (text: string) => shake(scripted(), { seed: 1, numRuns: 100, every: "crash", after: text })
  expect(after("").verdict).toBe("holds")
  expect(after("pnig").inconclusive).toBe("no fault took effect at any selected step of the script")
})

describe("tolerated disk damage", () => {
  const own = { server: { count: 2, program, damages: ["rot"] } }
  it.each([
    [{ tolerates: { damages: { server: ["wipe"] } } }, "server1"],
    [{ tolerates: { damages: ["crash"] } }, "tolerates.damages"],
    [{ tolerates: { damages: ["wipe"], damaged: 0 } }, "no node may be damaged"],
    [{ tolerates: { damages: ["wipe"] }, quorum: "server" }, "no node may be damaged"],
    [{ tolerates: { damaged: 1 } }, "tolerates.damaged needs damages"],
    [{ tolerates: { damages: { server1: ["wipe"] } }, nodes: own }, "by node or by role"],
  ])("is refused if it would never occur: case %#", (spec, line) => {
    expect(() => systemWith(spec)).toThrow(line)
  })

  it("occurs on a node that is named", () => {
    const system = systemWith({ tolerates: { damages: { server2: ["wipe"] } } })
    expect(shake(scripted({}, system), { ...search, faults: { include: ["wipe"] } }).verdict).toBe("holds")
  })
})

it.each([1, 4, 5])("holds runs all 4 examples with numRuns: %i", async (numRuns) => {
  const system = systemWith({ invariants: { staysUp } })
  const examples = ["", "", "", "bounce:server1@300"].map((faults): [Input] => [scripted({ faults }, system).script(1)])
  await expect(holds(scripted({}, system), { numRuns, examples, shrink: 0 })).rejects.toThrow("No node restarts.")
})

describe("a scripted call", () => {
  it("starts, or the run is unknown and has a warning", async () => {
    const times = fc.array(fc.integer({ min: 600, max: 999 }), { minLength: 1, maxLength: 6 })
    const property = fc.property(times, (all) => {
      const scenario = scripted({ calls: pingsAt(...all) })
      const { verdict, warnings, calls } = run(scenario, scenario.script(1))
      expect([verdict, warnings.length]).toEqual(calls.started === all.length ? ["holds", 0] : ["unknown", 1])
    })
    await fc.assert(property, { numRuns: 40 })
  })

  const crowded = scripted({ calls: pingsAt(950, 990) })
  const warning = "The scripted call of c1 at 990 ms never started."

  it("is named by the report of the run, and by a search that passes", () => {
    expect(
      formatRun(run(crowded, crowded.script(1)))
        .join(" ")
        .replace(/\s+/g, " "),
    ).toContain(warning)
    const result = shake(crowded, search)
    expect(result.verdict).toBe("holds")
    expect(warningsOf(crowded, result, {}).join()).toContain(warning)
  })

  it("may be held up by faults that the script does not have", () => {
    const calls = pingsAt(850, 990)
    const input = scripted({ calls, faults: "pause:server1@600" }).script(1)
    expect(run(scripted({ calls }), input)).toMatchObject({ verdict: "holds", calls: { started: 1 }, warnings: [] })
  })

  it("must fit a fixed parameter", () => {
    expect(Result.isSuccess(withParameters(scripted(), { keys: 3 }))).toBe(true)
    expect(Result.merge(withParameters(scripted(), { keys: 2 }))).toContain("below the parameter keys, which is 2")
  })
})

it("a run is unknown if it never checks the selected invariant, even if the scenario is about another", () => {
  const idle = always("No node exits.", ({ on, check }) => on(Events.exits, () => check(false)))
  const scenario = defineScenario({ system: systemWith({ invariants: { called, idle } }), script, about: ["called"] })
  const verdicts = ["called", "idle", "no-defects"].map(
    (invariant) => run(scenario, scenario.script(1), { invariant }).verdict,
  )
  expect(verdicts).toEqual(["holds", "unknown", "holds"])
})

it("checkLinearizable refuses an operation that the model would ignore", () => {
  const stale = (read: string) =>
    checkLinearizable(Model.register(), [
      {
        id: "w",
        process: "c1",
        calledAt: 0,
        returnedAt: 1,
        input: { _tag: "write", value: 1 },
        outcome: Model.ok(null),
      },
      { id: "r", process: "c2", calledAt: 2, returnedAt: 3, input: { _tag: read as "read" }, outcome: Model.ok(0) },
    ])
  expect(stale("read").verdict).toBe("violated")
  expect(() => stale("get")).toThrow('has no operation "get"')
})
