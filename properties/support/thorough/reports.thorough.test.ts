/** The report of every scenario fits on one page, unless its run is drawn completely. */
import { describe, expect, it } from "vitest"
import { formatReport, formatRun, reportOf } from "#search/report"
import { firstViolated, run } from "#simulator/run"
import { scenarios } from "#systems"
import { effectiveWidth, maxLinesOf } from "../../search/report/line-width.ts"

describe("thoroughly", () => {
  it.each(scenarios.map((scenario) => [scenario.name, scenario] as const))(
    "the report of %s keeps to its size",
    (_, scenario) => {
      const input = scenario.script(1)
      const result = run(scenario, input)
      expect(formatRun(result).length).toBeGreaterThan(5)
      const broken = firstViolated(result)
      if (broken === undefined) return
      const report = reportOf({ scenario, input, result, invariant: broken.name })
      const page = formatReport(report)
      expect(page.length).toBeLessThanOrEqual(maxLinesOf(report))
      expect(effectiveWidth(page)).toBeLessThanOrEqual(80)
    },
  )
})
