/** Tests the text of a run: its timeline, verdicts and metrics, and the command that replays it. */

import { execFileSync } from "node:child_process"
import { describe, expect, it } from "vitest"
import { formatRun } from "#search/report"
import {
  applyDesign,
  decodeToken,
  type Input,
  type InvariantResult,
  parseFaults,
  type RunResult,
  run,
  type Scenario,
} from "#simulator/run"
import type { Fault } from "#simulator/world"
import { scenarioNamed, scenarios } from "#systems"
import { runValid } from "../../support/run-valid.ts"

const named = (name: string): Scenario => {
  const found = scenarios.find((scenario) => scenario.name === `replication/${name}`)
  if (found === undefined) throw new Error(`No scenario ${name}.`)
  return found
}

const faults = (text: string, firstOrdinal = 1): readonly Fault[] => {
  const parsed = parseFaults(text, firstOrdinal)
  if (parsed._tag === "Failure") throw new Error(parsed.failure)
  return parsed.success
}

const invariant = named("lost-write")
const ownWrite = named("read-your-writes")
const failover = named("failover")

const runWith = (scenario: Scenario, more: Partial<Input> = {}) =>
  runValid(scenario, { ...scenario.script(1), ...more })

const lost = runWith(invariant, { faults: faults("crash:n1@3s") })
const stale = runWith(ownWrite)
const taken = runWith(named("split-brain"))
const held = runWith(failover)
const short = runWith(named("storm"), { operations: named("storm").script(1).operations.slice(0, 6) })

const violated: readonly (readonly [string, RunResult])[] = [
  ["an acknowledged write that is lost", lost],
  ["an own write that is not seen", stale],
  ["a role that two nodes have", taken],
]
const all: readonly (readonly [string, RunResult])[] = [...violated, ["a failover", held], ["a storm", short]]

const firstViolation = ({ invariants }: RunResult): InvariantResult =>
  invariants
    .filter(({ verdict }) => verdict === "violated")
    .sort((a, b) => (a.violation?.entry ?? 0) - (b.violation?.entry ?? 0))[0] as InvariantResult

/** Splits a command line into arguments, using a real shell. */
const words = (line: string): readonly string[] =>
  execFileSync("sh", ["-c", `printf '%s\\n' ${line}`], { encoding: "utf8" })
    .trimEnd()
    .split("\n")

/** Executes a replay command as the command line would. */
const replayed = (line: string): RunResult => {
  const [npx, binary, command, what = "", ...flags] = words(line.replace(/^replay {2}/, ""))
  expect([npx, binary]).toEqual(["npx", "snowglobe"])
  if (command === "replay") {
    const decoded = decodeToken(what)
    if (decoded._tag === "Failure") throw new Error(decoded.failure)
    const { input, digest } = decoded.success
    const result = run(scenarios.find(({ name }) => name === input.scenario) as Scenario, input)
    expect(result.digest.slice(0, 8)).toBe(digest)
    return result
  }
  expect(command).toBe("run")
  const scenario = scenarios.find(({ name }) => name === what) as Scenario
  const printed = (flag: string) => flags.flatMap((word, at) => (flags[at - 1] === flag ? [word] : []))
  const design = Object.fromEntries(printed("--design").map((pair) => pair.split("=")))
  const script = scenario.script(Number(printed("--seed")[0]))
  const spelled = printed("--faults")
  const added = spelled.filter((text) => text !== "none").flatMap((text) => faults(text, script.faults.length + 1))
  const scripted = spelled.includes("none") ? [] : script.faults
  const applied = applyDesign(scenario, { ...script, faults: [...scripted, ...added] }, design)
  if (applied._tag === "bad") throw new Error(applied.line)
  return run(scenario, applied.input)
}

const isReplay = (line: string) => line.startsWith("replay  ")

const neverChecked = (lines: readonly string[]): readonly string[] =>
  /^ {2}\? never checked: (.*?)\n\n/ms.exec(lines.join("\n"))?.[1]?.split(/,\s+/) ?? []

describe("formatRun", () => {
  it.each(all)("names the scenario, every invariant and every metric: %s", (_, result) => {
    const lines = formatRun(result)
    expect(lines[0]).toContain(result.scenario.name)
    expect(lines[1]).toBe(result.scenario.summary)
    for (const { name, description, verdict, exercised, waits } of result.invariants) {
      if (verdict === "unknown" && exercised === 0 && waits === undefined) expect(neverChecked(lines)).toContain(name)
      else expect(lines.filter((line) => line.includes(` ${name} `) && line.includes(description))).toHaveLength(1)
    }
    for (const { name, value } of result.metrics) {
      expect(
        lines.some((line) => line.startsWith(`  ${name} `) && line.includes(`${value}`)),
        name,
      ).toBe(true)
    }
    expect(lines.at(-2)).toContain(`${result.verdict} after`)
    expect(lines.at(-2)).toContain(result.digest)
    expect(lines.filter(isReplay)).toEqual([lines.at(-1)])
  })

  it.each(violated)("shows which invariant was violated, when and why: %s", (_, result) => {
    const broken = result.invariants.filter(({ verdict }) => verdict === "violated")
    const lines = formatRun(result)
    expect(broken.length).toBeGreaterThan(0)
    for (const { name, violation } of broken) {
      expect(lines.filter((line) => line.includes(`✗ ${name} `))).toHaveLength(1)
      expect(lines.filter((line) => line.endsWith(violation?.because ?? "?")).length).toBeGreaterThanOrEqual(2)
    }
  })

  it("marks the invariants that hold, and those that were never checked", () => {
    const lines = formatRun(held)
    for (const { name, verdict } of held.invariants) {
      expect(lines.some((line) => line.startsWith(`  ✔ ${name} `))).toBe(verdict === "holds")
      expect(neverChecked(lines).includes(name)).toBe(verdict !== "holds")
    }
    expect(neverChecked(lines)).not.toEqual([])
  })

  it("says so if the scenario shows its flaw only with a fault that the run lacks", () => {
    expect(formatRun(runWith(invariant)).join("\n")).toContain("This scenario needs a fault")
    for (const result of [lost, held]) expect(formatRun(result).join("\n")).not.toContain("needs a fault")
  })

  it("omits events after the given time", () => {
    const instant = /^ *([\d.]+) ms {2}/
    const instants = (lines: readonly string[]) =>
      lines.filter((line) => instant.test(line)).map((line) => Number(instant.exec(line)?.[1]))
    const early = formatRun(held, { at: 1_600_000 })
    expect(Math.max(...instants(formatRun(held)))).toBe(4000)
    expect(Math.max(...instants(early))).toBe(1500)
    expect(instants(early)).toEqual(instants(formatRun(held)).filter((each) => each <= 1600))
  })

  it.each(violated)("omits details that a following report shows: %s", (_, result) => {
    const { name, violation } = firstViolation(result)
    const [alone, above] = [formatRun(result), formatRun(result, { reported: name })]
    expect(above.filter(isReplay)).toEqual([])
    const mentions = (lines: readonly string[]) =>
      lines.filter((line) => line.endsWith(violation?.because ?? "?")).length
    expect(mentions(above)).toBe(mentions(alone) - 1)
    expect(above.length).toBe(alone.length - 2)
  })

  it("shows how often each invariant was checked, the injected faults, and the closest margin", () => {
    const lines = formatRun(held)
    for (const { name, exercised, closest } of held.invariants) {
      const at = lines.findIndex((line) => line.includes(` ${name} `))
      if (exercised > 0) expect(lines[at]).toContain(` ${exercised}× `)
      if (closest !== undefined)
        expect(lines[at + 1]?.trim()).toMatch(new RegExp(`^closest to a violation at .*: ${closest.what}$`))
    }
    expect(held.invariants.some(({ closest }) => closest !== undefined)).toBe(true)
    expect(lines).toContain("  faults: crash 1")
  })

  it("shows an error that ended the run", () => {
    expect(formatRun({ ...held, defect: "n1: boom" })).toContain("no verdict because of an error: n1: boom")
  })
})

describe("the text of a run", () => {
  it.each(all)("is the same for the same run: %s", (_, result) => {
    const again = run(result.scenario, result.input)
    expect(formatRun(again)).toEqual(formatRun(result))
  })

  it.each(all)("has an ASCII form with the same layout: %s", (_, result) => {
    const [plain, ascii] = [formatRun(result), formatRun(result, { ascii: true })]
    expect(ascii.join("")).toMatch(/^[\x20-\x7e]*$/)
    expect(ascii.map((line) => line.length)).toEqual(plain.map((line) => line.length))
    expect(formatRun(result).join("")).not.toMatch(/^[\x20-\x7e]*$/)
  })

  it("keeps quotes in ASCII, and uses ? for characters without an equivalent", () => {
    const scenario = { ...held.scenario, summary: "“naïve” → ☃" }
    expect(formatRun({ ...held, scenario }, { ascii: true })[1]).toBe('"na?ve" > ?')
  })

  it.each(all)("fits on a screen: %s", (_, result) => {
    for (const line of formatRun(result)) if (!isReplay(line)) expect(line.length, line).toBeLessThan(180)
    for (const line of formatRun(result)) {
      expect(line).toBe(line.trimEnd())
      expect(line).not.toMatch(/\p{Cc}/u)
    }
  })
})

describe("the replay command", () => {
  const design = { ack: "quorum", promote: "fenced" }
  const stormy = named("storm")
  it.skipIf(process.platform === "win32").each<[string, RunResult, string]>([
    ["of a script", held, "run"],
    ["of a script with a fault", lost, "run"],
    [
      "of a script with faults that need shell quoting",
      runWith(ownWrite, {
        faults: [...ownWrite.script(1).faults, ...faults("latency:n1->*=5ms@0+1s,partition:n1|n2+n3@2s+100", 2)],
      }),
      "run",
    ],
    ["of a script under another design", runWith(invariant, { design, faults: faults("crash:n1@3s") }), "run"],
    ["of a script without its faults", runWith(failover, { faults: [] }), "run"],
    [
      "of a script with a fault that has another id",
      runWith(failover, {
        faults: [...failover.script(1).faults, ...faults("swizzle:*@2s+500", 71)],
      }),
      "replay",
    ],
    ["of a script of another size", runWith(stormy, { size: { nodes: 5 } }), "replay"],
    ["of a shortened script", short, "replay"],
  ])("replays the same run: %s", (_, result, command) => {
    const line = formatRun(result).at(-1) ?? ""
    expect(line).toContain(` ${command} `)
    const again = replayed(line)
    expect(again.digest).toBe(result.digest)
    expect(again.verdict).toBe(result.verdict)
  })
})

it("separates the clients from a shortened list of servers", () => {
  const cluster = scenarioNamed("cluster/first-minute")
  const [header] = formatRun(runWith(cluster), { brief: true })
  expect(header).toMatch(/ and \d+ more · \d+ clients$/)
})
