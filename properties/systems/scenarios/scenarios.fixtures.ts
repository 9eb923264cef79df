/** Fixtures for scenarios.test.ts and scenarios.slow.test.ts. */

import type { Input, RunResult, Scenario } from "#simulator/run"
import { scenarios } from "#systems"
import { runValid } from "../../support/run-valid.ts"

export const named = (name: string): Scenario => {
  const found = scenarios.find((scenario) => scenario.name === `replication/${name}`)
  if (found === undefined) throw new Error(`No scenario ${name}.`)
  return found
}

export const runWith = (name: string, more: Partial<Input> = {}, seed = 1): RunResult =>
  runValid(named(name), { ...named(name).script(seed), ...more }, { keep: "nothing", digest: false })

export const metricOf = (result: RunResult, name: string): number => {
  const found = result.metrics.find((each) => each.name === name)
  if (found === undefined) throw new Error(`No figure ${name}: ${result.metrics.map((each) => each.name).join(", ")}.`)
  return found.value
}
