/** A short run of a system that names no routine is drawn completely. */
import { stripVTControlCharacters } from "node:util"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { checkRange, inputOfBatch, shrink } from "#search"
import { formatReport, type Report, reportOf } from "#search/report"
import { Kind } from "#simulator/kernel"
import type { Design, System } from "#simulator/kit"
import { type RunResult, run, scenarioOf } from "#simulator/run"
import { election } from "../../../demos/guide/tutorial/election.ts"
import { cacheAside } from "../../../demos/protocols/cache-aside.ts"
import { chat } from "../../../demos/protocols/chat.ts"
import { lease } from "../../../demos/protocols/lease.ts"
import { quorum } from "../../../demos/protocols/quorum.ts"
import { tickets } from "../../../demos/protocols/tickets.ts"
import { twoPhaseCommit } from "../../../demos/protocols/two-phase-commit.ts"
import { oneNode } from "../../../demos/register.ts"
import { runs, seed } from "../../support/thorough/scale.ts"
import { craq } from "./craq-system.ts"
import { findingOf } from "./findings.ts"
import { effectiveWidth, maxLinesOf, onOnePage } from "./line-width.ts"
import { shrunkRun } from "./shrunk-runs.ts"

type Row = Report["diagram"]["rows"][number]

const reportOn = (result: RunResult): Report => reportOf(findingOf(result), { alone: true })

/** The lines of a diagram that start with a time. */
const timedLines = (lines: readonly string[]): readonly string[] =>
  lines
    .slice(lines.findIndex((line) => line.startsWith("  t (ms)")))
    .filter((line) => /^ {0,7}[\d.]+ /.test(stripVTControlCharacters(line)))

describe("the report on a chain in which an old ack marks the object clean", () => {
  // The test needs a short run, and not every violation shrinks to one. These seeds give such runs without old duplicates.
  it.each([1, 2, 3, 4, 5] as const)("has each ack that reaches the head, and both racing writes (seed %i)", (seed) => {
    const { result } = shrunkRun(`craq --exclude twice --seed ${seed}`, [scenarioOf(craq)])
    const report = reportOn(result)
    const text = formatReport(report).join("\n")
    const acks = result.trace.filter(
      ({ kind, node, value, at }) =>
        kind === Kind.deliver && node === 0 && Object(value)._tag === "ack" && at <= report.rule.at,
    )
    expect(acks).not.toEqual([])
    for (const { value } of acks)
      expect(text).toMatch(new RegExp(`^.{11}.◀─* ?ack ${Object(value).payload.seq}\\b`, "m"))

    const what = text.slice(text.indexOf(" WHAT "), text.indexOf(" FAULTS "))
    const valuesIn = (pattern: RegExp) => [...what.matchAll(pattern)].map(([, value]) => value)
    const [written, read] = [valuesIn(/#\d+: write (\d+)/g), valuesIn(/#\d+: read → (\d+)/g)]
    expect(new Set(written).size).toBe(2)
    expect(written).toEqual(expect.arrayContaining(read))
  })
})

/** Flawed designs, by the names of their systems. */
const flawed = new Map<string, readonly [System, Design]>([
  ["craq", [craq, {}]],
  ["register", [oneNode, { write: "in-memory" }]],
  ["cache-aside", [cacheAside, { fill: "plain" }]],
  ["chat", [chat, { order: "time" }]],
  ["election", [election, { votes: "any" }]],
  ["lease", [lease, { store: "trusting" }]],
  ["quorum", [quorum, { read: "trust" }]],
  ["tickets", [tickets, { again: "new" }]],
  ["two-phase-commit", [twoPhaseCommit, { doubt: "presume" }]],
])

/** The first violation under a seed, shrunk only in part, so that the runs have all lengths. */
const partlyShrunk = (name: string, seed: number, maxCandidates: number): RunResult | undefined => {
  const [system, design] = flawed.get(name) ?? expect.fail(`There is no system ${name}.`)
  const scenario = scenarioOf(system)
  const [found] = checkRange(scenario, { seed, design }, 0, 100).findings
  if (found?._tag !== "violation") return undefined
  const input = inputOfBatch(scenario, { seed, design }, found.run)
  return run(scenario, shrink(scenario, input, found.invariant, { maxCandidates }).input)
}

/** The number of events that a row stands for. */
const countOf = ({ more = 0, text }: Row): number => 1 + more + Number(/, and (\d+) more$/.exec(text)?.[1] ?? 0)

/** A slow message has a second row where it leaves. */
const isEvent = ({ drawn, reason }: Row): boolean => drawn !== "leaves" || reason !== undefined

/** Asserts that `rows` have each of the `events`, or a row of equal events that counts it. */
const expectAllIn = (rows: readonly Row[], events: readonly Row[]): void => {
  const labelOf = ({ drawn, from, node, text }: Row) =>
    `${drawn} ${from} ${node} ${text.replace(/, and \d+ more$/, "")}`
  const missing = events.filter(
    (event) => !rows.some(({ entry, drawn }) => entry === event.entry && drawn === event.drawn),
  )
  for (const [label, { length }] of Map.groupBy(missing.filter(isEvent), labelOf)) {
    const counted = rows.filter((row) => labelOf(row) === label).reduce((sum, row) => sum + countOf(row) - 1, 0)
    expect(counted, label).toBeGreaterThanOrEqual(length)
  }
}

it("a report says that it omits events, or else has those of its page and all related ones", async () => {
  const lengths = new Set<string>()
  const property = fc.property(fc.constantFrom(...flawed.keys()), fc.nat(), fc.nat(150), (name, seed, effort) => {
    const result = partlyShrunk(name, seed, effort)
    fc.pre(result !== undefined)
    const report = reportOn(result)
    const lines = formatReport(report)
    expect(lines.length).toBeLessThanOrEqual(maxLinesOf(report))
    expect(effectiveWidth(lines)).toBeLessThanOrEqual(80)
    if (lines.some((line) => line.includes(" omitted"))) {
      lengths.add("long")
      expect(lines).toEqual(formatReport(onOnePage(report)))
      return
    }

    const { rows: page, allRows, completeRows = expect.fail("The run is not drawn completely.") } = report.diagram
    if (lines.length > 60) lengths.add("longer than a page")
    expect(timedLines(lines)).toHaveLength(completeRows.length)
    expect(completeRows.map(({ entry }) => entry)).toEqual(
      expect.arrayContaining(page.filter(isEvent).map(({ entry }) => entry)),
    )
    const total = (rows: readonly Row[]) => rows.filter(isEvent).reduce((sum, row) => sum + countOf(row), 0)
    expect(total(completeRows)).toBeGreaterThanOrEqual(total(page))
    expectAllIn(completeRows, allRows)
  })
  const examples: [string, number, number][] = [
    ["craq", 5, 500],
    ["chat", 1, 300],
    ["chat", 1, 0],
  ]
  await fc.assert(property, { seed, numRuns: examples.length + runs(15), examples, endOnFailure: true })
  expect(lengths).toEqual(new Set(["long", "longer than a page"]))
})

describe("a complete diagram", () => {
  const { result } = shrunkRun("chat order=time", [scenarioOf(chat)])
  const report = reportOn(result)

  it("dims exactly the rows that its page lacks, and has the same text without colour", () => {
    const [plain, painted] = [formatReport(report), formatReport(report, { colour: true })]
    expect(painted.map(stripVTControlCharacters)).toEqual(plain)
    const bright = timedLines(painted).filter((line) => !line.startsWith("\u001b[2m"))
    const timesOf = (lines: readonly string[]) => lines.map((line) => line.slice(0, 8))
    expect(timesOf(bright)).toEqual(timesOf(timedLines(formatReport(onOnePage(report)))))
    expect(bright.length).toBeLessThan(timedLines(plain).length)
  })

  it("names the nodes without events", () => {
    const lines = formatReport({ ...report, cast: [...report.cast, "idle"] })
    expect(lines).toContainEqual(expect.stringMatching(/^ {2}\(no events shown for .*idle\)$/))
  })

  it("is not drawn for a system that names its routine, even if that is empty", () => {
    const named = reportOn(run(scenarioOf({ ...chat, routine: [] }), result.input))
    expect(formatReport(named).join("\n")).toMatch(/\d+ related events omitted, see --verbose/)
  })
})
