/** Compares the text of a report with the trace of its own run. */
import { expect } from "vitest"
import { formatReport, type Report } from "#search/report"
import { Kind } from "#simulator/kernel"
import { type Design, declarationOf, violatedBy } from "#simulator/kit"
import { type RunResult, resolveSetup } from "#simulator/run"
import { faultShape } from "#simulator/world"
import { isDownAt, viewLines } from "#ui/diagrams"
import { isPattern } from "../../tools/report-cases.ts"
import { effectiveWidth, maxLinesOf } from "./line-width.ts"

/** The default format of a record that has no label, or JSON. */
export const rawRecord = /\{ [^ ]*: |\{"|\{\}/

/** Returns whether a node is down for the whole millisecond before and after a time, because printed times are rounded. */
const downtimeOf = ({ trace, world }: RunResult) => {
  const changes = trace.filter(({ kind }) => kind === Kind.boot || kind === Kind.crash || kind === Kind.stopped)
  return (id: string, micros: number): boolean => {
    const last = changes.findLast(({ node, at }) => world.nodes[node]?.id === id && at <= micros + 1000)
    return last !== undefined && last.kind !== Kind.boot && last.at < micros - 1000
  }
}

/** Reads a space-time diagram back from its text: the column of each lane, and the lines that start with a time. */
const parseDiagram = (lines: readonly string[]) => {
  const diagram = lines.slice(
    lines.findIndex((line) => line.startsWith("  t (ms)")),
    lines.findIndex((line) => line.startsWith("  ● call")),
  )
  const hasTime = (line: string) => /^ *[\d.]+$/.test(line.slice(0, 8))
  const header = diagram.slice(0, diagram.findIndex(hasTime))
  return {
    lanes: header.flatMap((line) => [...line.matchAll(/\S+/g)]).filter(({ index }) => index > 8),
    rows: diagram.filter(hasTime).map((line) => ({ line, micros: 1000 * Number(line.slice(0, 8)) })),
  }
}

const expectInOrder = (times: readonly number[]): void =>
  expect(times, "time runs backwards").toEqual(times.toSorted((a, b) => a - b))

const expectTrueDiagrams = (result: RunResult, report: Report): void => {
  const isDown = downtimeOf(result)
  for (const verbose of [false, true]) {
    const { lanes, rows } = parseDiagram(formatReport(report, { verbose }))
    expect(rows.length).toBeGreaterThanOrEqual(verbose ? report.diagram.allRows.length : 1)
    expectInOrder(rows.map(({ micros }) => micros))
    for (const { 0: id, index } of lanes) {
      expect(report.cast, "the name of a lane is cut").toContain(id)
      const alive = rows.filter(({ line, micros }) => line[index] === "│" && isDown(id, micros))
      expect(alive, `${id} is down`).toEqual([])
    }
  }
  for (const { actors, rows } of report.card.problem.views.filter((view) => view.kind === "sequence")) {
    expectInOrder(rows.map(({ at }) => at))
    // The default card describes the run without the faults that the violation does not need.
    if (report.card.answer === "" && report.faults.some(({ isNeeded }) => isNeeded === false)) continue
    for (const actor of actors) {
      const alive = rows.filter(({ at }) => !isDownAt(actor, at) && isDown(actor.name, at * 1_000_000))
      expect(alive, `${actor.name} is down`).toEqual([])
    }
  }
}

const expectCrashesAreListed = ({ trace, world }: RunResult, { faults }: Report): void => {
  const named = new Set(faults.flatMap(({ label }) => label.split(/[ ,+]/)))
  const crashed = trace.filter(({ kind }) => kind === Kind.crash).flatMap(({ node }) => world.nodes[node] ?? [])
  const unlisted = crashed.filter(({ id, region }) => !named.has(id) && !named.has(region))
  expect(
    unlisted.map(({ id }) => id),
    "nodes go down without a fault",
  ).toEqual([])
}

const expectEndsAreListed = ({ trace }: RunResult, { faults, rule }: Report): void => {
  for (const { kind, at, value } of trace) {
    if (kind !== Kind.heal || at > rule.at || at === value.at || faultShape(value.kind).instant) continue
    expect(faults.find(({ id }) => id === value.id)?.label, "a fault ends").toContain(" for ")
  }
}

/** A written card is printed with its own views, in which no text is cut, and which pin each of its steps. */
const expectOwnViews = (report: Report): void => {
  for (const ascii of [false, true]) {
    const omitted: string[] = []
    const drawViews = (views: Report["card"]["problem"]["views"], width: number) =>
      viewLines(views, width, ascii, omitted)
    const text = formatReport(report, { ascii, drawViews }).join("\n")
    expect(omitted).toEqual([])
    expect(text).not.toContain("t (ms)")
    for (const { step } of report.card.problem.lines) if (step !== undefined) expect(text).toContain(`(${step})`)
    if (ascii) expect(text).toMatch(/^[\n -~]*$/)
  }
}

/** Asserts that a report keeps to its size, and that what it says and draws about faults, time and the fix is true of its run. */
export const expectTrueReport = (result: RunResult, report: Report): void => {
  const { scenario, input } = result
  const [withViews, withSlice] = [formatReport(report, { drawViews: viewLines }), formatReport(report)]
  // The views of a written card replace the diagram, so they always fit on a page.
  if (report.card.answer !== "") expect(withViews.length).toBeLessThanOrEqual(60)
  for (const lines of [withViews, withSlice]) {
    expect(lines.length).toBeLessThanOrEqual(maxLinesOf(report))
    expect(effectiveWidth(lines)).toBeLessThanOrEqual(80)
  }
  expectCrashesAreListed(result, report)
  expectEndsAreListed(result, report)
  expectTrueDiagrams(result, report)
  if (report.card.answer !== "") expectOwnViews(report)
  if (violatedBy(declarationOf(scenario.system, resolveSetup(scenario, input).design)).length > 0)
    expect(withViews.join("\n")).toMatch(/^ FIX +[\w-]+=/m)
  if (!isPattern(scenario))
    expect(formatReport(report, { verbose: true }).filter((line) => rawRecord.test(line))).toEqual([])
}

/** Asserts that a report names a design as the flaw. Of values that fail only together, it may name one. */
export const expectBlames = ({ card }: Report, design: Design): void => {
  const values = Object.entries(design).map(([choice, value]) => `${choice}=${value}`)
  const blamed = card.problem.setting.split(" ")
  expect(
    values.filter((each) => blamed.includes(each)),
    `the report is about ${card.problem.setting}`,
  ).not.toEqual([])
}
