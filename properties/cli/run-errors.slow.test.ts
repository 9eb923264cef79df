/** If a run ends in an error, no output may report that an invariant holds. */

import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { holds, matrix } from "#search/testing"
import { encodeToken, Run, run, scenarioOf } from "#simulator/run"
import { statusesOf } from "../../src/ui/session/invariant-status.ts"
import { verdictClass } from "../../src/web/summary.ts"
import { drifting, dying, escaping, waiting } from "../support/fixtures/errors.ts"
import { runCli, runCliJson } from "./run-cli.ts"

const load = ["--load", fileURLToPath(new URL("../support/fixtures/errors.ts", import.meta.url))]

it("matrix does not pass a system whose runs end in a deadlock", async () => {
  await expect(async () => matrix(waiting, { numRuns: 3 })).rejects.toThrow("the run is stuck with no events left")
})

it("replay gives no verdict if two runs of the input differ", async () => {
  const { code, out } = await runCli("replay", encodeToken(scenarioOf(drifting).script(1), "00000000") ?? "", ...load)
  expect(code).toBe(4)
  expect(out).toContain("? unknown after")
  expect(out).not.toMatch(/✔|holds/)
})

describe.each([dying, escaping])("a run of $name", (system) => {
  const scenario = scenarioOf(system)

  it("prints no invariant as holding", async () => {
    const { code, out } = await runCli("run", scenario.name, "--verbose", ...load)
    expect(code).not.toBe(0)
    expect(out).toMatch(/\? answered +1×/)
    expect(out).not.toMatch(/✔|holds/)
    expect((await runCli("run", scenario.name, ...load)).out).not.toMatch(/✔|holds/)
    expect((await runCliJson("run", scenario.name, ...load)).out).not.toContain('"holds"')
  })

  it("has no check mark on its saved page", () => {
    const result = run(scenario, scenario.script(1))
    expect(verdictClass({ violation: undefined, result })).toBe(system === dying ? "bad" : "warn")
  })

  it("shows no invariant as holding in the terminal UI", () => {
    const simulation = new Run(scenario, scenario.script(1))
    simulation.runToEnd()
    const statuses = statusesOf(simulation.invariants, simulation.trace.length, true, scenario.about)
    expect(statuses.find(({ name }) => name === "answered")).toMatchObject({ state: "untested", exercised: 1 })
  })

  it("has no verdict if only another invariant is checked", async () => {
    const result = run(scenario, scenario.script(1), { only: "answered" })
    expect(result).toMatchObject({ verdict: "unknown", defect: expect.stringContaining("server") })
    await expect(async () => holds(system, { invariant: "answered", numRuns: 5, seed: 1 })).rejects.toThrow("server")
  })
})
