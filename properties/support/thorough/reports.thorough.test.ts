/** The report of every scenario fits on one page. */
import { describe, expect, it } from "vitest"
import { formatReport, formatRun, reportOf } from "#search/report"
import { firstViolated, run } from "#simulator/run"
import { scenarios } from "#systems"
import { effectiveWidth } from "../../search/report/line-width.ts"

describe("thoroughly", () => {
  it.each(scenarios.map((scenario) => [scenario.name, scenario] as const))(
    "the report of %s fits on one page",
    (_, scenario) => {
      const input = scenario.script(1)
      const result = run(scenario, input)
      expect(formatRun(result).length).toBeGreaterThan(5)
      const broken = firstViolated(result)
      if (broken === undefined) return
      const report = reportOf({ scenario, input, result, invariant: broken.name })
      const page = formatReport(report)
      expect(page.length).toBeLessThanOrEqual(60)
      expect(effectiveWidth(page)).toBeLessThanOrEqual(80)
    },
  )
})
