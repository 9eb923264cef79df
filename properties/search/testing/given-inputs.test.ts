/** A violation in an input that the user gave is never a pass, and no part of such an input is ignored. */
import { Effect } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { always, defineScenario, defineSystem, Events, eventually, holds, run, scenarioOf, shake } from "snowglobe"
import { describe, expect, it } from "vitest"
import type { InvariantSpec } from "#simulator/kit"
import { tokenOfRun } from "#simulator/run"
import { checkOneRun } from "../../../src/search/run-range.ts"

const Ping = RpcGroup.make(Rpc.make("ping"))
const pings = Events.returns(Ping)
/** No generated fault begins at this time. */
const marked = Events.faults.filter(({ at }) => at === 123.457)

const safety = (options: Parameters<typeof always>[2] = {}) =>
  always(
    "The marked fault does not occur.",
    ({ on, check }) => {
      on(pings, () => check(true))
      on(marked, () => check(false, "the value is lost"))
    },
    options,
  )
const liveness = eventually("The marked fault does not occur.", pings, ({ on }) => {
  const problems: string[] = []
  on(marked, () => void problems.push("the value is lost"))
  return () => problems[0]
})

const scripted = (rule: InvariantSpec, faults: string) =>
  defineScenario({
    name: "ping/script",
    system: defineSystem({
      name: "ping",
      description: "A client makes calls that always succeed.",
      nodes: { a: Effect.void, b: Effect.void },
      calls: Ping,
      client: { ping: () => Effect.void },
      tolerates: { absent: 1 },
      invariants: { rule },
    }),
    script: { calls: [{ at: 500, client: 1, call: { _tag: "ping" } }], faults, calmAt: 1000, until: 5000 },
  })
const search = { seed: 1, numRuns: 8 }

describe.each([
  ["safety", "wipe:a@123457us+10ms", safety()],
  ["safety", "skew:a=+5ms@123457us+10ms", safety()],
  ["liveness", "drift:a=+1%@123457us+10ms", liveness],
  [
    "a rule that needs a quorum",
    "crash:a@100ms+1ms,crash:b@100ms+1ms,pause:a@123457us+1",
    safety({ assumes: ["absence"] }),
  ],
])("a violation of %s under the untolerated faults %s", (_, faults, rule) => {
  const scenario = scripted(rule, faults)
  const [storm, input] = [scenarioOf(scenario.system), scenario.script(1)]
  const reason = /rule: it is violated \(.*the value is lost\), but the system does not tolerate \w+:a.*`tolerates`/

  it("is reported by `run`", () => expect(run(scenario, input).verdict).toBe("violated"))

  it("makes `holds` unknown, as a script, a token or an example", async () => {
    const token = tokenOfRun(run(scenario, input)) ?? expect.unreachable()
    await expect(holds(scenario, { ...search, unknown: "allow" })).rejects.toThrow(reason)
    await expect(holds(scenario, { token })).rejects.toThrow(reason)
    await expect(holds(storm, { ...search, examples: [[input]] })).rejects.toThrow(reason)
  })

  it("makes `shake` unknown, as a script or in a corpus", () => {
    const unknown = { verdict: "unknown", inconclusive: expect.stringMatching(reason) }
    expect(shake(scenario, search)).toMatchObject(unknown)
    expect(shake(storm, { ...search, corpus: [input] })).toMatchObject(unknown)
  })

  it("is only skipped in a generated run", () => {
    const { tally, findings } = checkOneRun(scenario, { input }, 1, undefined)
    expect([findings, tally.undecided]).toEqual([[], undefined])
    expect(tally.unchecked).toEqual({ rule: { "the faults exceed what the design tolerates": 1 } })
  })
})

it("a script with an untolerated fault passes if it violates nothing", () =>
  holds(scripted(safety(), "wipe:a@100+10"), search))

describe("an input whose calmAt is too early", () => {
  const scenario = scripted(safety(), "crash:a@700+100")

  it.for([
    [400_000, "the call p1 at 500ms comes after calmAt at 400ms"],
    [700_000, "the fault crash:a@700ms+100ms comes after calmAt at 700ms"],
  ] as const)("is refused at %i µs", async ([calmAt, line]) => {
    const input = { ...scenario.script(1), calmAt }
    expect(() => run(scenario, input)).toThrow(line)
    expect(() => shake(scenario, { ...search, corpus: [input] })).toThrow(line)
    await expect(holds(scenario, { ...search, examples: [[input]] })).rejects.toThrow(line)
  })

  it("runs if it also ends then", () =>
    expect(run(scenario, { ...scenario.script(1), calmAt: 600_000, until: 600_000 }).calls.succeeded).toBe(1))
})
