/** Tests the content of a violation's report, and that it fits on one page. */

import { describe, expect, it } from "vitest"
import { type Finding, formatReport, formatRun, type Report, reportOf } from "#search/report"
import { dropReasons } from "#simulator/kernel"
import { operationNamesOf, replayCommand, run, withOperationNames } from "#simulator/run"
import { finish } from "#simulator/util"
import { faultKinds } from "#simulator/world"
import { analyse, decisiveDifferences } from "../../../src/search/report/card/analysis.ts"
import { Rerunner } from "../../../src/search/report/card/rerunner.ts"
import { type FlawedDesign, findingOf, flawedDesigns, scenarioOf, smallestOf, stormsOf } from "./findings.ts"
import { effectiveWidth, isToPaste } from "./line-width.ts"
import { lateLetters, lostLetter } from "./relay-system.ts"

const small = new Map(flawedDesigns.map((design) => [design, smallestOf(design)]))
const reports = new Map([...small].map(([design, finding]) => [design, reportOf(finding)]))
const reportOn = (design: FlawedDesign): Report => reports.get(design) as Report
const finding = (design: FlawedDesign): Finding => small.get(design) as Finding

const verbose = (report: Report) => formatReport(report, { verbose: true, version: "9.9.9" })

const section = (lines: readonly string[], heading: string): string => {
  const start = lines.findIndex((line) => line.startsWith(` ${heading}`))
  const rest = lines.slice(start + 1)
  const end = rest.findIndex((line) => !line.startsWith("    "))
  return [lines[start], ...rest.slice(0, end)].join(" ").replace(/\s+/g, " ").trim()
}

describe("the report of the smallest counterexample", () => {
  it.each(flawedDesigns)("starts with the invariant, and names the flawed design and the fix: %s", (design) => {
    const report = reportOn(design)
    const lines = formatReport(report)
    const text = lines.join(" ").replace(/\s+/g, " ")
    expect(lines[0]).toMatch(new RegExp(`^✗ ${report.invariant} .*${report.scenario}`))
    expect(text).toContain(report.description)
    expect(text.toLowerCase()).toContain(withOperationNames(report.because, report.operationNames).toLowerCase())
    expect(report.design.map(({ choice, value }) => `${choice}=${value}`)).toEqual([design])
    expect(section(lines, "WHY")).toBe(`WHY ${design}: ${report.design[0]?.description}`)
    expect(section(lines, "FIX")).toContain(`FIX ${report.design[0]?.choice}=`)
    expect(text).not.toMatch(/ DESIGN |holds with/)
  })

  it("numbers the operations in place of their random ids, and keeps the replay command", () => {
    const report = reportOn("ack=local")
    const lines = verbose(report)
    const { id } = report.workload[0] ?? expect.fail("The report lists no operation.")
    expect(section(lines, "WORKLOAD")).toMatch(/^WORKLOAD #1 c/)
    const timeline = formatRun(finding("ack=local").result, { trace: true })
    expect(timeline.join()).toContain("#1: ")
    expect([...lines, ...timeline, JSON.stringify(report.card)].join()).not.toMatch(new RegExp(`\\b${id}\\b`))
    expect(lines).toContain(`replay  ${report.replay}`)
  })

  it("numbers generated operations even if their ids have only digits, and keeps the ids of a script", () => {
    const namesOf = (_tag: string, ...ids: readonly string[]) =>
      operationNamesOf({ operations: ids.map((id, at) => ({ id, at, client: "c1", call: { _tag } })) })
    expect(namesOf("write", "o5", "o17")).toEqual({ o5: "#1", o17: "#2" })
    expect(namesOf("order", "o5", "o17")).toEqual({})
  })

  it.each(flawedDesigns)("lists every operation with its response, and every fault with its number: %s", (design) => {
    const report = reportOn(design)
    const lines = verbose(report)
    const { input } = finding(design)
    const workload = section(lines, "WORKLOAD")
    for (const { id, client, call, answer } of withOperationNames(report.workload, report.operationNames).slice(-3)) {
      expect(workload).toContain(`${id} ${client} at `)
      expect(workload).toContain(`: ${call} → ${answer ?? "no response before the violation"}`)
    }
    if (input.operations.length <= 8) expect(report.workload).toHaveLength(input.operations.length)
    expect(report.faults.map(({ number }) => number)).toEqual(input.faults.map((_, nth) => nth + 1))
    for (const { label, matters } of report.faults) {
      expect(matters, "no fault of a minimal input is beside the point").toBe(true)
      expect(section(lines, "FAULTS")).toContain(label)
    }
  })

  it.each(flawedDesigns)("draws a lane for each active node, and marks the violation: %s", (design) => {
    const lines = formatReport(reportOn(design))
    const head = lines.findIndex((line) => line.includes("t (ms)"))
    const ids = lines[head]?.trim().split(/\s+/).slice(2) ?? []
    const columns = ids.map((id) => lines[head]?.indexOf(` ${id}`) ?? -1).map((at) => at + 1)
    const end = lines.findIndex((line) => line.includes("● call "))
    const drawn = lines.slice(head + 1, end)
    expect(drawn.length).toBeGreaterThan(8)
    expect(drawn.filter((line) => /^ *[\d.]+ /.test(line)).length).toBeLessThanOrEqual(40)
    const lanes = drawn.map((line) => [...line].flatMap((char, at) => (char === "│" ? at : [])))
    expect(lanes.flat().filter((at) => !columns.includes(at))).toEqual([])
    expect(drawn.at(-1)).toContain("✗")
    const instants = drawn.map((line) => Number(/^ *([\d.]+) /.exec(line)?.[1]))
    expect(instants).toEqual([...instants].sort((a, b) => a - b))
  })

  it.each(flawedDesigns)("shows what was required and seen: %s", (design) => {
    const { rule, invariant, kind } = reportOn(design)
    expect(rule.required, invariant).toBeDefined()
    expect(rule.seen, invariant).toBeDefined()
    expect(rule.calmAt !== undefined).toBe(kind === "eventually")
  })

  it.each(flawedDesigns)("ends with commands to replay the run and open it in the terminal UI: %s", (design) => {
    const report = reportOn(design)
    const lines = verbose(report)
    expect(lines.at(-3)).toBe(`replay  ${report.replay}`)
    expect(lines.at(-2)).toContain(`--tui --at ${Math.ceil(report.rule.at / 1000)}ms`)
    expect(lines.at(-1)).toMatch(/^build {3}snowglobe 9\.9\.9 · format 1 · digest [0-9a-f]{8} · run twice, same trace$/)
    const commands = lines.filter(isToPaste).map((line) => line.slice(line.indexOf("npx")))
    expect(commands).toEqual(report.shrink === undefined ? [report.replay] : [report.shrink, report.replay])
    expect(formatReport(report).slice(-2)).toEqual([lines.at(-3), `${lines.at(-2)}, or --verbose for details`])
  })

  it("shows a detection delay only if the violation began before it was detected", () => {
    const [early, late] = [reportOn("ack=local"), reportOn("read=any")]
    expect(early.rule.since).toBeLessThan(early.rule.at)
    expect(section(verbose(early), "RULE")).toMatch(
      /violated at [\d.]+ ms; it began at [\d.]+ ms \([\d.]+ ms earlier\)/,
    )
    expect(late.rule.since).toBeUndefined()
    expect(section(verbose(late), "RULE")).toContain("in a response to a client")
  })

  it("draws a dropped message with its reason and the number of its fault", () => {
    for (const design of ["ack=local", "promote=latest", "rejoin=resume"] as const) {
      const report = reportOn(design)
      const dead = report.diagram.rows.filter(({ drawn }) => drawn === "dies")
      expect(dead).not.toEqual([])
      for (const { reason } of dead) expect(dropReasons).toContain(reason)
      const lines = formatReport(report).filter((line) => line.includes("╳") && !line.includes("╳ lost"))
      for (const line of lines) expect(line).toMatch(new RegExp(dropReasons.slice(1).join("|")))
    }
    expect(formatReport(reportOn("ack=local")).join("\n")).toContain("╳①")
  })
})

describe("a report", () => {
  const lost = finding("ack=local")
  const batch = {
    seed: 1,
    run: 13,
    runs: 400,
    millis: 1900,
    steps: 408,
    seenIn: 37,
    exercised: { "acknowledged-writes-survive": 390, converges: 0 },
    faultsFired: { crash: 12, isolate: 3, lie: 0 },
    drawnFrom: {
      ...lost.input,
      operations: [...lost.input.operations, ...lost.input.operations],
      faults: [...lost.input.faults, { id: "f7", kind: "crash" as const, target: "n1", at: 1_000_000 }],
    },
  }

  it("of a batch shows how it was found, what shrinking removed, and what was never checked", () => {
    const report = reportOf({ ...lost, batch })
    expect(section(formatReport(report), "FOUND")).toBe(
      "FOUND in run 14, shrunk in 408 steps to 1 operation, 1 fault. Seen in 37 of 400 runs",
    )
    const lines = verbose(report)
    expect(section(lines, "FOUND")).toBe(
      "FOUND in run 14 after 1.9 s, shrunk in 408 steps to 1 operation, 1 fault. " +
        "Removed 1 operation and 1 fault (not needed: crash). Seen in 37 of 400 runs",
    )
    const coverage = section(lines, "COVERAGE")
    expect(coverage).toContain("acknowledged-writes-survive 390")
    expect(coverage).toContain("faults: crash 12, isolate 3 ")
    expect(coverage).toContain("never checked or injected: converges, latency")
  })

  it("of a batch has only the seed of the batch", () => {
    const text = verbose(reportOf({ ...lost, batch: { ...batch, seed: 4242 } })).join("\n")
    expect(text.match(/seed \d+/g)).toEqual(["seed 4242"])
  })

  it("leaves the evidence to --verbose, which names the flaw of each design that it has tried", () => {
    const report = reportOf({ ...lost, batch })
    const headingsOf = (lines: readonly string[]) => lines.flatMap((line) => /^ ([A-Z]+) /.exec(line)?.[1] ?? [])
    expect(headingsOf(formatReport(report)).join(" ")).toMatch(/^WHAT WHY FIX (PARAMS )?FOUND FAULTS( ALSO)?$/)
    expect(headingsOf(verbose(report))).toEqual(expect.arrayContaining(["RERUN", "TRIED", "WORKLOAD", "RULE"]))
    expect(section(verbose(report), "TRIED")).toMatch(/ack=all fixes it, but can violate “available”\./)
  })

  it("names the other violated invariants in one line", () => {
    const names = Array.from({ length: 9 }, (_, nth) => `another-invariant-${nth}`)
    const alsoOf = (count: number) =>
      formatReport({ ...reportOn("ack=local"), alsoViolated: names.slice(0, count) }).filter((line) =>
        /ALSO|another-/.test(line),
      )
    expect(alsoOf(0)).toEqual([])
    expect(alsoOf(1)).toEqual([" ALSO     This run also violates another-invariant-0."])
    expect(alsoOf(9)).toEqual([" ALSO     This run also violates another-invariant-0 and 8 more."])
  })

  it("does not blame a fault that the violation does not need", () => {
    const faults = [...lost.input.faults, { id: "f7", kind: "skew" as const, target: "n1", at: 0, value: 1 }]
    const report = reportOf(findingOf(run(lost.scenario, { ...lost.input, faults })))
    const lines = verbose(report)
    expect(report.faults.map(({ isNeeded }) => isNeeded)).toEqual([false, true])
    expect(section(lines, "RERUN")).toBe("RERUN Also fails with “partition n1 | n2 n3” alone. Passes with no faults.")
    expect(section(lines, "FAULTS")).toMatch(
      /^FAULTS ② partition [^①]* 1 fault that the violation does not need: ① clock skew/,
    )
  })

  it.each(["ack=local", "promote=latest", "read=any", "recover=trust-length"] as const)(
    "draws the first event that does not happen with the fix: %s",
    (design) => {
      const { scenario, input, result, invariant } = finding(design)
      const analysis = finish(analyse(new Rerunner(scenario, result), input, invariant)) ?? expect.fail()
      const { at } = decisiveDifferences(analysis)[0]?.a ?? expect.fail("The runs do not differ.")
      const { diagram, card } = reportOn(design)
      expect(diagram.rows).toContainEqual(expect.objectContaining({ at, rank: 0 }))
      for (const view of [...card.problem.views, ...(card.fix?.views ?? [])]) {
        if (view.kind !== "sequence") return expect.fail("The default view is a sequence diagram.")
        // The side with the fix has one more row, for its verdict.
        expect([view.rows.length <= 25, view.actors.length <= 6]).toEqual([true, true])
      }
      expect(card.problem.views).toMatchObject([
        { rows: expect.arrayContaining([expect.objectContaining({ at: at / 1e6 })]) },
      ])
    },
  )

  it("of a single run has no batch statistics", () => {
    const report = reportOn("ack=local")
    expect(report.found).toBeUndefined()
    expect(verbose(report).join("\n")).not.toContain("COVERAGE")
  })

  it("is a pure function of the finding, and plain data", () => {
    const again = reportOf({ ...lost, result: run(lost.scenario, lost.input) })
    const report = reportOn("ack=local")
    expect(again).toEqual(report)
    expect(JSON.parse(JSON.stringify(report))).toEqual(report)
    expect(formatReport(JSON.parse(JSON.stringify(report)))).toEqual(formatReport(report))
  })

  it.each(["crash:n2@100+300", "cut:n1->n2@100+300", "isolate:n2@100+300", "stop:n2@100+300"])(
    "shows the only fault and its target, even outside the causal past: %s",
    (spelled) => {
      const letter = lostLetter(spelled, true)
      for (const alone of [false, true]) {
        const report = reportOf(letter, { alone })
        const [fault] = report.faults
        expect(fault?.matters).toBe(true)
        const lines = formatReport(report)
        expect(section(lines, "FAULTS")).toContain(`① ${fault?.label}`)
        expect(lines.find((line) => line.includes("t (ms)"))).toContain(" n2 ")
      }
    },
  )

  it("draws the calls, faults and lost messages for a liveness violation without evidence", () => {
    const { diagram, faults } = reportOf(lostLetter("loss:n1->n2=100%@100+300,skew:n3=+9ms@0", false))
    const drawn = diagram.rows.map(({ drawn, node, fault }) => [drawn, node, fault])
    expect(drawn).toEqual(
      expect.arrayContaining([
        ["called", "c1", undefined],
        ["arrives", "n1", undefined],
        ["dies", "n2", 2],
        ["fault", "", 2],
      ]),
    )
    expect(drawn.at(-1), "it breaks nowhere").toEqual(["broken", "", undefined])
    expect(
      faults.map(({ matters }) => matters),
      "the skew is not needed",
    ).toEqual([false, true])
  })

  it("draws retries to a crashed node once per link, and their final delivery", () => {
    const { rows } = reportOf(lateLetters()).diagram
    for (const from of ["n1", "n3", "n4", "n5", "n6", "n7"]) {
      const sent = rows.filter((row) => row.from === from && row.node === "n2")
      expect(sent.map(({ drawn, more }) => [drawn, more])).toEqual([
        ["dies", expect.any(Number)],
        ["arrives", undefined],
      ])
    }
  })

  it("throws for a run that does not violate the invariant", () => {
    expect(() => reportOf({ ...lost, invariant: "logs-agree" })).toThrow("does not violate logs-agree")
  })

  it("has the same content in ASCII and in colour", () => {
    for (const report of reports.values()) {
      const plain = formatReport(report)
      const ascii = formatReport(report, { ascii: true })
      expect(ascii.join("")).toMatch(/^[\x20-\x7e]*$/)
      expect(ascii.map((line) => line.length)).toEqual(plain.map((line) => line.length))
      const painted = formatReport(report, { colour: true })
      // biome-ignore lint/suspicious/noControlCharactersInRegex: these are the colours
      expect(painted.map((line) => line.replace(/\u001b\[\d+m/g, ""))).toEqual(plain)
      expect(painted).not.toEqual(plain)
    }
  })
})

describe("a formatted report", () => {
  const fits = (lines: readonly string[]) => {
    expect(lines.length).toBeLessThanOrEqual(60)
    expect(effectiveWidth(lines)).toBeLessThanOrEqual(80)
    for (const line of lines) {
      expect(line).toBe(line.trimEnd())
      expect(line).not.toMatch(/\p{Cc}|undefined|NaN/u)
    }
  }
  /** Adds the longest possible batch statistics to a report. */
  const talkative = (report: Report): Report => ({
    ...report,
    found: {
      seed: 4_294_967_295,
      run: 99_998,
      runs: 100_000,
      millis: 123_456_789,
      steps: 123_456,
      seenIn: 99_999,
      shrunkAway: { operations: 100, faults: 24, families: Object.keys(faultKinds) },
    },
    otherwise: { because: "something else goes wrong as well ".repeat(9), replay: "npx snowglobe replay sg1.x" },
    coverage: {
      runs: 100_000,
      exercised: Array.from({ length: 12 }, (_, nth) => [`some-invariant-or-other-${nth}`, 99_999] as const),
      fired: Object.keys(faultKinds).map((kind) => [kind, 99_999] as const),
      neverExercised: ["another-invariant", "yet-another-invariant"],
      neverFired: Object.keys(faultKinds),
    },
  })

  it.each(flawedDesigns)("has at most 60 lines of 80 columns, with any batch statistics: %s", (design) => {
    fits(formatReport(reportOn(design), { version: "10.20.30" }))
    fits(formatReport(talkative(reportOn(design)), { version: "10.20.30" }))
  })

  it.each(["ack=local", "read=any", "promote=latest", "apply=on-arrival", "rejoin=resume"] as const)(
    "has at most 60 lines of 80 columns for an unshrunk random run: %s",
    (design) => {
      const [drawn] = stormsOf(design, 1, 5)
      const report = reportOf(drawn as Finding)
      expect(report.operations + report.faults.length).toBeGreaterThan(5)
      expect(report.diagram.rows.filter(({ drawn }) => drawn === "broken")).toHaveLength(1)
      fits(formatReport(report))
      fits(formatReport(talkative(report), { version: "10.20.30" }))
    },
  )

  it("has at most 60 lines of 80 columns if every sentence is long", () => {
    const report = reportOn("read=cookie")
    const long = "words that go on and on ".repeat(12).trim()
    const many = <A>(all: readonly A[], more: (each: A) => A): readonly A[] =>
      Array.from({ length: 20 }, (_, nth) => more(all[nth % all.length] as A))
    const grown: Report = {
      ...report,
      description: long,
      because: long,
      design: many(report.design, (each) => ({ ...each, description: long })),
      workload: many(report.workload, (each) => ({ ...each, call: long, answer: long })),
      operations: 400,
      faults: many(report.faults, (each) => ({ ...each, description: long })),
      rule: { ...report.rule, required: long, seen: long },
      diagram: { ...report.diagram, rows: many(report.diagram.rows, (each) => ({ ...each, text: long })) },
    }
    fits(formatReport(talkative(grown), { version: "10.20.30" }))
    fits(formatReport(talkative({ ...grown, cast: [...report.cast, "n4", "n5", "c2", "c3", "c4"] })))
  })
})

describe("the replay command", () => {
  it("has --faults none for a script without its faults", () => {
    const ownWrite = scenarioOf("replication/read-your-writes")
    const quiet = run(ownWrite, { ...ownWrite.script(3), faults: [] }, { keep: "nothing" })
    expect(replayCommand(quiet)).toBe("npx snowglobe run replication/read-your-writes --seed 3 --faults none")
  })
})
