/** Runs the scenarios of the Postgres tests, and reads their traces. */
import { join } from "node:path"
import { formatPlainData, isSqlStatement } from "#kit"
import { type RunResult, run, type Scenario, setUpServers } from "#run"
import { Kind, outsidePromises } from "#sim"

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

export const statementsOf = ({ trace }: RunResult) =>
  [...trace].flatMap(({ value }) => (isSqlStatement(value) ? formatPlainData(value) : []))

export const fixture = (name: string) => join(import.meta.dirname, "../../../support/fixtures/postgres", name)
