/** Helpers that run scenarios in the tests of systems. */

import { afterAll, beforeAll, expect, it } from "vitest"
import type { System } from "#simulator/kit"
import { type Input, parseFaults, type RunResult, run, type Scenario } from "#simulator/run"
import type { Fault } from "#simulator/world"
import { scenarios } from "#systems"
import { runValid } from "../support/run-valid.ts"

/** Returns functions that look up and run a system's scenarios by the part of their name after the slash. */
export const playing = (system: string) => {
  const named = (name: string): Scenario => {
    const found = scenarios.find((scenario) => scenario.name === `${system}/${name}`)
    if (found === undefined) throw new Error(`No scenario ${system}/${name}.`)
    return found
  }
  const play = (name: string, more: Partial<Input> = {}, scenario = named(name)): RunResult =>
    runValid(scenario, { ...scenario.script(1), ...more }, { keep: "nothing", digest: false })
  return { named, play }
}

export const faults = (text: string): readonly Fault[] => {
  const parsed = parseFaults(text)
  if (parsed._tag === "Failure") throw new Error(parsed.failure)
  return parsed.success
}

export const figure = (result: RunResult, name: string): number => {
  const found = result.metrics.find((each) => each.name === name)
  if (found === undefined) throw new Error(`No figure ${name}: ${result.metrics.map((each) => each.name).join(", ")}.`)
  return found.value
}

export const violated = ({ invariants }: RunResult): readonly string[] =>
  invariants.filter(({ verdict }) => verdict === "violated").map(({ name }) => name)

/** Disables stack traces, as `shake` does. The stacks of simulated timeouts are never read. */
export const withoutStacks = (): void => {
  const limit = Error.stackTraceLimit
  beforeAll(() => {
    Error.stackTraceLimit = 0
  })
  afterAll(() => {
    Error.stackTraceLimit = limit
  })
}

/** Defines a test for each scenario of a system that expects a violation: the default values of its design choices fix it. */
export const testFlawedScenarios = (system: Pick<System, "name" | "designs">): void => {
  const flawed = scenarios.filter(({ name, expects }) => name.startsWith(`${system.name}/`) && expects === "violated")
  it.for(flawed)("$name violates its target invariants, and none with the correct design", (scenario) => {
    const choices = Object.keys(scenario.design)
    const design = Object.fromEntries(choices.map((choice) => [choice, system.designs[choice]?.default ?? ""]))
    expect(choices).not.toEqual([])
    // The test of the scenario's card covers seed 1.
    const input = scenario.script(2)
    expect(violated(run(scenario, input, { keep: "nothing" }))).toEqual(expect.arrayContaining([...scenario.about]))
    expect(violated(run(scenario, { ...input, design }, { keep: "nothing" }))).toEqual([])
  })
}
