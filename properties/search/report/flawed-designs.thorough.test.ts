/** Each search in the READMEs' tables of designs ends in a report that is about its own design, and true of its run. */
import { expect, it } from "vitest"
import { reportOf } from "#search/report"
import { findingOfSearch, search, searches } from "../../tools/report-cases.ts"
import { expectBlames, expectTrueReport } from "./report-checks.ts"

it.each(searches)("the search for $name has a true report", ({ scenario, design }) => {
  // This is the seed of the documented command. Another one may miss a rare flaw.
  const finding = findingOfSearch(scenario, search(scenario, design, 1) ?? expect.fail("No run fails."))
  const report = reportOf(finding)
  expectTrueReport(finding.result, report)
  expectBlames(report, design)
})
