/** Runs the scenarios of the Postgres tests, and reads their traces. */
import { join } from "node:path"
import { expect } from "vitest"
import { Kind, outsidePromises } from "#simulator/kernel"
import { formatPlainData, isSqlStatement } from "#simulator/kit"
import { type RunResult, run, type Scenario, setUpServers } from "#simulator/run"
import { scripted } from "../../support/fixtures/postgres/replicated.ts"

export const simulate = async (scenario: Scenario, input = scenario.script(1)) => {
  await setUpServers(scenario)
  return outsidePromises(() => run(scenario, input))
}

/** The response to each call that has returned, or the reason for its failure. */
export const responsesOf = ({ trace }: RunResult) =>
  [...trace].flatMap(({ kind, value }) => {
    if (kind !== Kind.return) return []
    const { outcome } = value as { outcome: { value?: unknown; reason?: string } }
    return [outcome.reason ?? outcome.value]
  })

/** Runs statements on a primary and 2 replicas at these milliseconds, and compares each result with the one beside it. */
export const expectResults = async (
  steps: Readonly<Record<number, readonly [string, unknown]>>,
  faults = "",
  promotable = false,
) => {
  const statements = Object.fromEntries(Object.entries(steps).map(([at, [sql]]) => [at, sql]))
  const result = await simulate(scripted(statements, faults, promotable))
  expect(responsesOf(result)).toEqual(Object.values(steps).map(([, expected]) => expected))
  return result
}

export const statementsOf = ({ trace }: RunResult) =>
  [...trace].flatMap(({ value }) => (isSqlStatement(value) ? formatPlainData(value) : []))

export const fixture = (name: string) => join(import.meta.dirname, "../../support/fixtures/postgres", name)
