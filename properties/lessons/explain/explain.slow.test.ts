/** `snowglobe explain`: what is extracted from the sources, and how it is printed. */
import { execFileSync } from "node:child_process"
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { type ExplainedSystem, exampleOf, formatDesign, formatOverview, loadSource, textOf } from "#lessons/explain"
import { type System, violatedBy } from "#simulator/kit"
import { widthOf } from "#simulator/text"
import { scenarios, systems, topics } from "#systems"
import { replication } from "#systems/replication"
import { extractSystem } from "../../../src/lessons/explain/extract.ts"
import { runCli } from "../../cli/run-cli.ts"

const pathOf = (file: string): string => fileURLToPath(new URL(file, import.meta.url))

const subjectOf = async (system: System): Promise<ExplainedSystem> => ({
  system,
  scenarios,
  source: await loadSource(system.name),
  load: [],
})

const otherValues = ({ designs }: System) =>
  Object.entries(designs).flatMap(([choice, { default: defaultValue, values }]) =>
    Object.keys(values).flatMap((value) => (value === defaultValue ? [] : [{ choice, value }])),
  )

describe("extraction", () => {
  const { designs } = extractSystem(pathOf("../../support/fixtures/explained"))

  it("finds a variant by its docstring, and the methods that it overrides in all ancestors", () => {
    const [source] = designs["add=twice"] ?? []
    expect(designs["add=always"]).toEqual([source])
    expect([source?.line, source?.lines.length, source?.lines.at(-1)]).toEqual([19, 14, ")"])
    expect(source?.overrides).toEqual([
      { file: "counter.ts", line: 7, row: 5, lines: ["/** Adds 1. */", "increment(): void {", "  this.count++", "}"] },
      { file: "counter.ts", line: 14, row: 9, lines: ["save(): string {", '  return "synced"', "}"] },
    ])
  })

  it("finds the methods that a variant of an extension overrides", () => {
    const overridden = designs["limit=none"]?.flatMap(({ overrides }) => overrides.map(({ lines }) => lines.at(-3)))
    expect(overridden).toEqual(["isFull(): boolean {", "increment(): void {"])
  })

  it("finds the conditions in which a value differs from the default", () => {
    const marked = (design: string) => designs[design]?.flatMap(({ line, marked }) => marked.map((row) => line + row))
    expect([marked("reset=daily"), marked("reset=hourly")]).toEqual([[41, 43], [43]])
    expect(designs["reset=daily"]?.[0]?.lines[0]).toBe("// A day has 24 hours.")
  })
})

const mainSystems = topics.slice(0, 2).flatMap(({ entries }) => entries.map(({ system }) => system.name))

describe.each(systems.map((system) => [system.name, system] as const))("%s", (name, system) => {
  it("has code for every design, and its text fits the terminal", async () => {
    const subject = await subjectOf(system)
    expect(subject.source?.overview).toMatch(/^# .+\n\n\S/)
    expect(Math.max(...formatOverview(subject, 100).map((line) => widthOf(textOf(line))))).toBeLessThanOrEqual(100)
    for (const { choice, value } of otherValues(system)) {
      const kinds = subject.source?.designs[`${choice}=${value}`]?.map(({ kind }) => kind)
      expect(kinds, `${choice}=${value}`).toContainEqual(
        mainSystems.includes(name) ? "declaration" : expect.any(String),
      )
      const tooLong = formatDesign(subject, choice, value, 100)
        .map(textOf)
        .filter((line) => widthOf(line) > 100 && !line.includes("npx snowglobe"))
      expect(tooLong).toEqual([])
    }
    const declared = Object.entries(system.designs).flatMap(([choice, { values }]) =>
      Object.keys(values).map((value) => `${choice}=${value}`),
    )
    expect(Object.keys(subject.source?.designs ?? {}).filter((design) => !declared.includes(design))).toEqual([])
  })
})

describe("the command that shows a design", () => {
  it.each([
    ["ack", "local", "npx snowglobe shake replication/storm --design ack=local"],
    ["read", "any", "npx snowglobe run replication/staleness"],
    ["ack", "two", "npx snowglobe run replication/two-of-five"],
    ["elect", "longest-log", "npx snowglobe run replication/longest-log"],
    ["fence", "none", "npx snowglobe shake replication/storm --design fence=none"],
  ])("for %s=%s is %s", (choice, value, command) => {
    expect(exampleOf(scenarios, replication, { [choice]: value }).command).toBe(command)
  })

  it("never names a passing scenario for a flawed design", () => {
    for (const system of systems)
      for (const { choice, value } of otherValues(system)) {
        const declared = system.designs[choice]?.values[value]
        const { scenario } = exampleOf(scenarios, system, { [choice]: value })
        if (declared && scenario) expect(scenario.expects).toBe(violatedBy(declared).length > 0 ? "violated" : "holds")
      }
  })
})

describe("explain", () => {
  it("prints a variant below the methods that it overrides", async () => {
    const { code, out } = await runCli("explain", "replication", "ack=local")
    expect(code).toBe(0)
    expect(out).toMatch(
      /VIOLATES\n {2}✗ acknowledged-writes-survive\n.*TRY IT.*THE ALGORITHM algorithm\/raft\.ts.*THE VARIANT designs\/variants\.ts/s,
    )
    const [, line, text = ""] = /^ *(\d+) - (mayAcknowledge.*)$/m.exec(out) ?? []
    const raft = readFileSync(pathOf("../../../src/systems/replication/algorithm/raft.ts"), "utf8").split("\n")
    expect(raft[Number(line) - 1]?.trim()).toBe(text)
    expect(out).toMatch(/^ *\d+ \+ +override mayAcknowledge/m)
  })

  it("prints them side by side in a wide terminal, with keywords highlighted", async () => {
    const lines = formatDesign(await subjectOf(replication), "ack", "local", 170)
    expect(lines.map(textOf).join("\n")).toMatch(
      /^THE ALGORITHM algorithm\/raft\.ts +│ THE VARIANT designs\/variants\.ts$/m,
    )
    expect(lines.map(textOf).join("\n")).toMatch(/^ *\d+ - .*│ *\d+ \+ +override mayAcknowledge/m)
    expect(lines.flat()).toContainEqual(["keyword", "override"])
  })

  it("prints the overview of a system without Markdown links, and only ASCII on request", async () => {
    const { out } = await runCli("explain", "replication", "--ascii")
    expect(out).toMatch(/Raft.*DESIGNS.*ack=quorum \(default\)/s)
    expect(out).not.toMatch(/\]\(|```|[^\n -~]/)
  })

  it("puts 1 empty line before the steps, and indents their later lines", async () => {
    const lines = formatOverview(await subjectOf(replication), 60).map(textOf)
    expect(lines.join("\n")).toMatch(/\S\n\n1\. The primary .*\n {3}\w/)
  })

  it("explains a loaded system without its source", async () => {
    const { code, out } = await runCli(
      "explain",
      "register",
      "write=in-memory",
      "--load",
      pathOf("../../../demos/register.ts"),
    )
    expect(code).toBe(0)
    expect(out).toMatch(/✗ linearizable.*shake register\/storm --design write=in-memory --load .+register\.ts'?$/s)
  })

  it.each([
    [["replicaton"], "did you mean replication?"],
    [["replication/split-brain"], "this command takes a system, not a scenario; did you mean replication?"],
    [["replication", "ack"], "the design 'ack' must be CHOICE=VALUE, such as ack="],
    [["replication", "constructor=x"], "unknown design choice 'constructor'"],
    [["replication", "ack=locl"], "unknown value of ack 'locl'"],
  ])("refuses %j in one line", async (args, message) => {
    expect(await runCli("explain", ...args)).toEqual({ code: 3, out: "", err: [expect.stringContaining(message)] })
  })

  it("prints the same text from the build", async () => {
    const args = ["explain", "replication", "ack=local"]
    const built = execFileSync(process.execPath, [pathOf("../../../src/bin/snowglobe"), ...args], { encoding: "utf8" })
    expect(built.trimEnd()).toBe((await runCli(...args)).out)
  })
})
