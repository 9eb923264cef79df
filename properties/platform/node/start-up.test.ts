/** Services that need time to start: which calls wait for them, and what the report says if a start goes wrong. */
import { describe, expect, it } from "vitest"
import { formatReport, reportOf } from "#search/report"
import { outsidePromises } from "#simulator/kernel"
import { firstViolated, run, type Scenario, withFaults } from "#simulator/run"
import { sleep } from "../network/simulate.ts"
import { db, echo, type Spec, scenarioWith } from "./lifecycle.fixtures.ts"

const available: Partial<Spec> = {
  invariants: ({ available }) => ({ available: available("Calls succeed.", { recovery: 1 }) }),
}

describe("the report of a failed call", () => {
  const reportUnder = (scenario: Scenario, faults: string) =>
    outsidePromises(() => {
      const faulty = withFaults(scenario, scenario.script(1), faults)
      if (faulty._tag === "Failure") throw new Error(faulty.failure)
      const result = run(scenario, faulty.success)
      expect(firstViolated(result)?.name).toBe("available")
      const report = reportOf({ scenario, input: result.input, result, invariant: "available" }, { alone: true })
      return { because: report.because, text: formatReport(report).join("\n").replace(/\s+/g, " ") }
    })
  const late = () => sleep(60_000).then(db)

  it("names the options startup and ready if no call has succeeded yet", async () => {
    const { because, text } = await reportUnder(scenarioWith({ app: late }, available), "none")
    expect(text).toMatch(/HINT No “call” call has succeeded yet\. .* option startup, .* option ready\./)
    expect(because).not.toContain("startup")
  })

  it("does not blame the start after a call has succeeded, or after a fault", async () => {
    const servesOnce = () => {
      const server = echo(() => void server.close())
    }
    const afterSuccess = await reportUnder(scenarioWith({ app: servesOnce }, { ...available, clients: 1 }), "none")
    const afterFault = await reportUnder(scenarioWith({ app: late }, available), "pause:app@0+1")
    expect(afterSuccess.text + afterFault.text).not.toContain("HINT")
  })
})
