/** The slow counterpart of call-references.test.ts. */
import { describe, expect, it } from "vitest"
import { shake } from "#search"
import { formatReport, reportOf } from "#search/report"
import { Kind } from "#simulator/kernel"
import { type RunResult, scenarioOf } from "#simulator/run"
import { refunds } from "../../../../demos/guide/property-based/refunds.ts"

const callsOf = ({ trace }: RunResult) =>
  [...trace].flatMap(({ kind, value }) => (kind === Kind.call ? [(value as { call: { _tag: string } }).call] : []))

describe("the refunds example", () => {
  const scenario = scenarioOf(refunds)

  it.each([1, 2, 3])("is shrunk to 1 order and 2 refunds, which the report names: seed %d", (seed) => {
    const { violation } = shake(scenario, { seed, numRuns: 200, design: { repeats: "paid" } })
    if (violation === undefined) throw new Error("no violation was found")
    const [create, first, second, ...more] = callsOf(violation.result)
    expect([create, second, more, violation.input.faults]).toEqual([{ _tag: "create" }, first, [], []])
    expect(violation.input.operations).toHaveLength(3)
    const { order } = first as { order?: string }
    const report = formatReport(reportOf({ scenario, ...violation }, { alone: true }), { width: 200, verbose: true })
    expect(report.filter((line) => line.includes(`ms: refund ${order} →`))).toHaveLength(2)
  })
})
