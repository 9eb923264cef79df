/** Tests that the report of a pass shows its evidence, and claims no more than that. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { describe, expect, it } from "vitest"
import { formatPass, type PassedBatch } from "#search/report"
import { client, defineSystem, type Events, NotLeader, Refused, serve, starts } from "#simulator/kit"
import { defineScenario } from "#simulator/run"
import { faultKinds } from "#simulator/world"
import { scenarioOf } from "./findings.ts"

const scenario = scenarioOf("replication/storm")
const held: PassedBatch = {
  scenario,
  seed: 7,
  verdict: "holds",
  runs: 400,
  unchecked: { converges: { "nothing exercised it": 50, "the faults exceed what the design tolerates": 150 } },
  calls: { started: 1000, succeeded: 999 },
  unreturned: 1,
  stalled: 0,
  exercised: Object.fromEntries(scenario.about.map((name) => [name, 200])),
  faultsFired: { crash: 31, isolate: 4, lie: 0 },
  design: { ack: "quorum" },
  closest: {
    "acknowledged-writes-survive": {
      value: 1,
      of: "disks",
      what: "w3 was on 1 other disk when n1 crashed",
      at: 1_234_000,
    },
  },
}

describe("the report of a pass", () => {
  it("shows the verdict, how many runs checked each invariant, and the injected faults", () => {
    const lines = formatPass(held)
    expect(lines[0]).toBe("✔ replication/storm holds in 400 runs, seed 7")
    for (const name of scenario.about) expect(lines).toContain(`    200 runs  ${name}`)
    const text = lines.join(" ").replace(/\s+/g, " ")
    expect(text).toContain("FAULTS crash 31, isolate 4 never injected: latency,")
    expect(text).toContain(
      "200 runs converges not in 150: the faults exceed what the design tolerates not in 50: nothing exercised it",
    )
    expect(text).toContain("CALLS 999 of 1000 succeeded (99 %), and 1 never returned")
    expect(text).toContain("CLOSEST acknowledged-writes-survive: w3 was on 1 other disk when n1 crashed (1234 ms)")
  })

  it("suggests `leads` only for a user's system that seems to have a leader and lacks it", () => {
    const hasHint = (spec: { readonly redirects?: true; readonly quorum?: "n"; readonly leads?: Events<string> }) => {
      const { redirects, ...more } = spec
      const calls = RpcGroup.make(Rpc.make("ping", { error: redirects ? Schema.Union([Refused, NotLeader]) : Refused }))
      const nodes = { n: serve(calls, { ping: () => Effect.void }) }
      const system = defineSystem({
        name: "ping",
        description: "A node responds.",
        nodes,
        calls,
        client: client(calls, "n"),
        invariants: {},
        ...more,
      })
      return formatPass({ ...held, scenario: defineScenario({ system }) }).some((line) => line.startsWith(" HINT "))
    }
    const leads = starts.map(() => "term 1")
    expect(([{}, { redirects: true }, { quorum: "n" }, { redirects: true, leads }] as const).map(hasHint)).toEqual([
      false,
      true,
      true,
      false,
    ])
    expect(formatPass(held).join()).not.toContain("HINT")
  })

  it("covers nothing if an exhaustive search is interrupted before its first run", () => {
    const lines = formatPass({ ...held, verdict: "unknown", runs: 0, every: "drop", planned: 9 })
    expect(lines).toContain(" COVERED  nothing, because no run has finished")
  })

  it("names each invariant that was checked too rarely, and is inconclusive", () => {
    const [thin = "", ...rest] = scenario.about
    const exercised = { ...held.exercised, [thin]: 3 }
    const lines = formatPass({ ...held, verdict: "unknown", inconclusive: "too few runs", exercised })
    expect(lines[0]).toBe("? replication/storm is unknown in 400 runs, seed 7")
    expect(lines).toContain(`      3 runs  ${thin}   unknown: needs 4`)
    for (const name of rest) expect(lines).toContain(`    200 runs  ${name}`)
    expect(formatPass({ ...held, exercised: { ...exercised, [thin]: 4 } })).toContain(`      4 runs  ${thin}`)
    expect(lines.join(" ").replace(/\s+/g, " ")).toContain("the result is inconclusive: too few runs")
    expect(formatPass({ ...held, exercised: { ...exercised, [thin]: 0 } })).toContain(
      `      0 runs  ${thin}   unknown: needs 4`,
    )
  })

  it.each([{}, { every: "blackout", planned: 400 } as const])(
    "warns of invariants that few runs checked: %o",
    (more) => {
      const exercised = { ...held.exercised, converges: 39, "logs-agree": 0 }
      expect(
        formatPass({ ...held, ...more, exercised })
          .join(" ")
          .replace(/\s+/g, " "),
      ).toContain("CAUTION Few runs checked converges (39). No run checked logs-agree.")
      expect(formatPass({ ...held, ...more }).join(" ")).not.toContain("CAUTION")
    },
  )

  it("in brief has the totals, the choices that differ from the defaults, and what limits the verdict", () => {
    const exercised = { ...held.exercised, converges: 39 }
    const lines = formatPass({ ...held, exercised, design: { ack: "all", promote: "fenced" } }, { brief: true })
    const text = lines.join(" ").replace(/\s+/g, " ")
    expect(text).toMatch(/DESIGN ack=all VERDICT .* CAUTION Few runs checked converges \(39\)\./)
    expect(text).toMatch(/CALLS 999 of 1000 .* FAULTS 35 injected \(2 kinds\) never injected: latency/)
    expect(text).not.toMatch(/EVIDENCE|CLOSEST/)
    expect(lines.length).toBeLessThanOrEqual(15)
  })

  it("in brief has the evidence of only those invariants that make it unknown", () => {
    const exercised = { ...held.exercised, converges: 3 }
    const lines = formatPass({ ...held, verdict: "unknown", inconclusive: "too few runs", exercised }, { brief: true })
    expect(lines.filter((line) => / runs {2}/.test(line))).toEqual(["      3 runs  converges   unknown: needs 4"])
  })

  it("names no internal tag among the events at which faults were aimed", () => {
    expect(formatPass({ ...held, steps: { "records ~holds": 3 } }).join()).toContain("most often: changes its state 3")
  })

  it("omits sections without data", () => {
    const { closest: _, ...unmeasured } = held
    const lines = formatPass({ ...unmeasured, faultsFired: {}, design: {} })
    expect(lines.join("\n")).not.toMatch(/CLOSEST|DESIGN|never (injected|aimed at):/)
    expect(lines).toContain(" FAULTS   none")
  })

  it("fits in 80 columns, also in ASCII", () => {
    const faultsFired = Object.fromEntries(Object.keys(faultKinds).map((kind) => [kind, 99_999]))
    const lines = formatPass({ ...held, runs: 1_000_000, faultsFired })
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(80)
    expect(lines.length).toBeLessThanOrEqual(12 + 3 * scenario.about.length)
    expect(formatPass(held, { ascii: true }).join("")).toMatch(/^[\x20-\x7e]*$/)
  })
})
