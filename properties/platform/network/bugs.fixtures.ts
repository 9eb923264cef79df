/** Fixtures for bugs.test.ts and bugs.slow.test.ts. */
import { formatReport, invariantToExplain, reportOf } from "#search/report"
import { outsidePromises } from "#simulator/kernel"
import type { Design, System } from "#simulator/kit"
import { defineScenario, run } from "#simulator/run"

/** The report of a script with a call every 0.3 s, or undefined if the run holds. Lines are joined, because sentences wrap. */
export const reportOfScript = (system: System, design: Design, calls: readonly object[], faults?: string) =>
  outsidePromises(() => {
    const script = {
      calls: calls.map((call, nth) => ({ at: 100 + 300 * nth, client: 1, call })),
      ...(faults && { faults }),
      calmAt: 3000,
      until: 60_000,
    }
    const scenario = defineScenario({ system, name: "test/script", design, script })
    const input = scenario.script(1)
    const result = run(scenario, input)
    const invariant = invariantToExplain(result)
    return invariant && formatReport(reportOf({ scenario, input, result, invariant })).join(" ").replace(/\s+/g, " ")
  })
