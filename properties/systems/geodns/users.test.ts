/** Where DNS sends the users when the health checks themselves have faults. These tests count requests, and trust no invariant. */
import * as fc from "fast-check"
import { Events } from "snowglobe"
import { expect, it } from "vitest"
import { formatRun } from "#search/report"
import { facts } from "#simulator/kit"
import { defineScenario, run } from "#simulator/run"
import { Visited } from "../../../src/systems/geodns/algorithm/facts.ts"
import { earth, geodns } from "../../../src/systems/geodns/index.ts"
import { runs } from "../../support/thorough/scale.ts"
import { faults as parsed, playing, violated } from "../play.ts"

/** The regions that New York's users visit from `from` ms until the faults stop at 30 s. */
const visited = (faults: string, from: number, policy: "nearest" | "latency" = "nearest") => {
  const scenario = defineScenario({
    system: geodns,
    design: { policy },
    parameters: { users: 3, probe: 1000, ttl: 1000, timeout: 500, warm: 1000 },
    topology: { earth, clients: ["new-york"] },
    script: { calls: [], faults, calmAt: 30_000, until: 60_000 },
  })
  const result = run(scenario, scenario.script(1))
  expect(violated(result)).toEqual([])
  const visits = facts(Visited).filter((_, { node, time }) => node === "new-york" && time >= from && time < 30_000)
  return [...new Set(Events.collect(visits, result).map(({ region }) => region))]
}

const between = (min: number, max: number) => fc.integer({ min, max })
const always = <A>(values: fc.Arbitrary<A>, check: (value: A) => void) =>
  fc.assert(
    fc.property(values, (value) => void check(value)),
    { numRuns: runs(3) },
  )

it("a restarted name server sends no user to a region that has failed before or during its downtime", () =>
  always(fc.tuple(between(100, 14_000), between(15_000, 20_000)), ([down, up]) => {
    expect(visited(`power:us-east@5s,bounce:nameserver1@${up}`, 12_000)).toEqual(["us-west"])
    const takeover = `crash:nameserver2@${down}+${up - down},crash:nameserver1@${up}`
    expect(visited(`power:us-east@5s,${takeover}`, 12_000)).not.toContain("us-east")
  }))

it("restarted name servers fail open if they get no reports", () => {
  const probers = [1, 2, 3].map((nth) => `crash:prober${nth}@1s`)
  expect(visited(`${probers},bounce:nameserver1@5s,bounce:nameserver2@5s`, 12_000)).toEqual(["us-east"])
})

it("late reports do not bring a dead region back", () =>
  always(between(14, 20), (arrival) => {
    const late = [1, 2, 3].map((round) => `latency:*->nameserver1=${arrival - round}300ms@${round}400+200`)
    expect(visited(`power:us-east@5s,${late}`, 12_000)).toEqual(["us-west"])
  }))

it.for(["bounce:P@15s", "wipe:P@15s+100", "jump:P=-60s@14s,bounce:P@15s"])(
  "a prober's reports still count after %s",
  (fault) => {
    const restarts = [1, 2, 3].map((nth) => fault.replaceAll("P", `prober${nth}`))
    expect(visited(`${restarts},power:us-east@17s`, 24_000)).toEqual(["us-west"])
  },
)

it.for([
  "cut:prober1->us-east@0",
  "cut:prober1->us-east@5s",
  "loss:us-east->prober1=50%@2s",
  "latency:us-east->prober1=300ms@4500+2s",
])("latency routing keeps a city in its healthy region during %s", (fault) =>
  expect(visited(fault, 0, "latency")).toEqual(["us-east"]),
)

it("latency routing leaves a region that stays slow", () =>
  expect(visited("latency:us-east->*=300ms@5s", 15_000, "latency")).toEqual(["us-west"]))

it("a region that receives messages while it starts prints no warning", () => {
  const storm = playing("geodns").named("storm")
  const result = run(storm, { ...storm.script(1), faults: parsed("stall:us-west@900+600,bounce:us-west@1s") })
  expect(formatRun(result).join()).not.toContain("no handler")
})
