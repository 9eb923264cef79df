/** Reports of generated runs are true of those runs, and every event of the main systems has a readable label. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { formatReport, formatRun, type Report, reportOf } from "#search/report"
import type { Invariant } from "#simulator/consistency"
import { parseDesign } from "#simulator/kit"
import { allFaultsOf, drawValues, entryFormatter, run, targetsOf, withOnlyFaults } from "#simulator/run"
import { scenarioNamed, systems } from "#systems"
import { viewLines } from "#ui/diagrams"
import { runs, seed } from "../../support/thorough/scale.ts"
import { findingOfScript, isPattern } from "../../tools/report-cases.ts"
import { findingOf, smallestOf } from "./findings.ts"
import { expectTrueReport, rawRecord } from "./report-checks.ts"

it.each([
  ["replication", "read=any"],
  ["queue", "dedupe=none"],
  ["geodns", "health=none"],
])("the reports of random runs of %s with %s are true", (system, design) => {
  const storm = scenarioNamed(`${system}/storm`)
  return fc.assert(
    fc.property(fc.noShrink(storm.inputs), (input) => {
      const result = run(storm, { ...input, design: parseDesign(design) })
      fc.pre(result.verdict === "violated")
      expectTrueReport(result, reportOf(findingOf(result), { alone: true }))
    }),
    { numRuns: runs(4) },
  )
})

it.each(systems.filter((each) => !isPattern(each)))("no event of $name is printed as a raw record", ({ name }) => {
  const storm = scenarioNamed(`${name}/storm`)
  for (const input of [storm.script(seed), ...drawValues(storm.inputs, { seed, numRuns: runs(3) })]) {
    const result = run(storm, input)
    const labels = new Set([...result.trace].map(entryFormatter(result)))
    expect([...labels].filter((label) => rawRecord.test(label))).toEqual([])
  }
})

// Work that is under way looks like work that is stuck, so correct runs reach most explanations.
it.each(systems.filter((each) => !isPattern(each)))(
  "a liveness property of $name names an event whenever it waits",
  (system) => {
    const [explained, unexplained] = [new Set<string>(), new Set<string>()]
    const probed = (invariant: Invariant): Invariant => ({
      ...invariant,
      checker: (context) => {
        const checker = invariant.checker(context)
        const see: typeof checker.see = (entry) => {
          const violation = checker.see(entry)
          const because = checker.exercised() > 0 ? checker.waits?.() : undefined
          if (because !== undefined)
            (checker.pending?.().steps ? explained : unexplained).add(`${invariant.name}: ${because}`)
          return violation
        }
        return { ...checker, see }
      },
    })
    const storm = {
      ...scenarioNamed(`${system.name}/storm`),
      system: { ...system, invariants: system.invariants.map(probed) },
    }
    for (const input of drawValues(storm.inputs, { seed, numRuns: runs(4) })) run(storm, input)
    // At the start of a run, a user of GeoDNS has made no visit that could be named.
    expect([...unexplained].filter((each) => !each.endsWith("have not been routed to a region"))).toEqual([])
    expect(explained.size).toBeGreaterThan(0)
  },
)

describe("a node that stays down after the faults", () => {
  it("is the cause of a violation that needs no other fault", () => {
    const storm = scenarioNamed("geodns/storm")
    const script = storm.script(1)
    const core = script.core.filter((id) => id !== "us-east")
    const result = run(storm, { ...script, design: { stub: "forever" }, faults: [], operations: [], core })
    const report = reportOf(findingOf(result))
    expectTrueReport(result, report)
    expect(formatReport(report).join("\n")).toMatch(/ FAULTS +① permanent loss of us-east at .*✝①/s)
    expect(formatReport(report, { verbose: true }).join("\n")).toContain("Passes without “permanent loss of us-east”.")
    expect(formatRun(result)).toContain("  faults: permanent loss of us-east")
  })

  it("is no cause of an earlier violation", () => {
    const { scenario, input } = smallestOf("read=any")
    const { faults } = reportOf(findingOf(run(scenario, { ...input, core: ["n1", "n2"], calmAt: input.until / 2 })))
    expect(faults.at(-1)).toMatchObject({ label: expect.stringMatching(/^permanent loss of n3/), isNeeded: false })
  })

  it.each(["cluster/storm", "replication/storm"])("can be removed from an input of %s like any other fault", (name) => {
    const storm = scenarioNamed(name)
    return fc.assert(
      fc.property(storm.inputs, fc.func(fc.boolean()), (input, isKept) => {
        const kept = allFaultsOf(storm, input).filter(({ id }) => isKept(id))
        expect(allFaultsOf(storm, withOnlyFaults(storm, input, kept))).toEqual(kept)
        expect(new Set(withOnlyFaults(storm, input, []).core)).toEqual(new Set(targetsOf(storm, input).nodes))
      }),
      { numRuns: runs(30) },
    )
  })
})

it("a verbose report draws the steps that the default one omits", () => {
  const report = reportOf(smallestOf("ack=local"))
  const { rows, allRows } = report.diagram
  expect(formatReport(report).join("\n")).toMatch(/\d+ related events omitted, see --verbose/)
  expect(formatReport(report, { verbose: true }).join("\n")).not.toMatch(/omitted|, and \d+ more/)
  expect(allRows.length).toBeGreaterThan(Math.max(rows.length, report.diagram.past))
})

it("a report points to --verbose only if that has more rows, and its note is never cut", () => {
  const report = reportOf(smallestOf("ack=local"), { alone: true })
  const noteOf = (changed: Partial<Report>) =>
    formatReport({ ...report, ...changed }).find((line) => line.includes(" omitted"))
  const rows = report.diagram.rows.slice(-5)
  expect(noteOf({ diagram: { ...report.diagram, rows, allRows: rows } })).not.toContain("--verbose")
  for (let length = 1; length < 30; length++)
    expect(noteOf({ cast: [...report.cast, "x".repeat(length)] })).toMatch(
      /--verbose; no events shown for (x+|1 node)\)$/,
    )
})

it("a card's diagram dots the lifeline of a node while it is down", () => {
  const lines = formatReport(reportOf(findingOfScript(scenarioNamed("ring/celebrity"))), { drawViews: viewLines })
  expect(lines.join("\n")).toMatch(/post 3 ╌+✗ ·\n.*post 4 ─+▸│\n/)
})
