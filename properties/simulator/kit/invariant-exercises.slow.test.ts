/** The exercises in which a student states an invariant. No test loads an `exercise.ts`, which a student may edit. */
import { spawnSync } from "node:child_process"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath, pathToFileURL } from "node:url"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { checkInvariant } from "../../../demos/exercises/check-invariant.ts"
import { exercise as consumer } from "../../../demos/exercises/consumer-invariant/system.ts"
import { type Exercise, Grader, type Rule, type RunInput } from "../../../demos/exercises/grade.ts"
import { exercise as log } from "../../../demos/exercises/log-invariant/system.ts"
import { exercise as view } from "../../../demos/exercises/view-invariant/system.ts"

const folder = fileURLToPath(new URL("../../../demos/exercises/", import.meta.url))

/** An answer without a rule is a file of the exercise. */
type Answer<State> = readonly [name: string, grade: "right" | "too strong" | "too weak", rule?: Rule<State>]

const grades = <Input extends RunInput, State>(
  name: string,
  exercise: Exercise<Input, State>,
  answers: readonly Answer<NoInfer<State>>[],
) =>
  describe(name, async () => {
    const grader = await Grader.of(exercise, 1)
    const all: readonly Answer<State>[] = [
      ["solution.ts", "right"],
      ["always true", "too weak", () => true],
      ["always false", "too strong", () => false],
      ...answers,
    ]

    it.for(all)("grades %s as %s, with evidence", async ([answer, expected, given]) => {
      const rule: Rule<State> = given ?? (await import(join(folder, name, answer))).invariant
      const verdicts = grader.grade(rule)
      const complaints = verdicts.map(({ _tag }) => _tag).filter((tag) => tag !== "accepted" && tag !== "rejected")
      expect([...new Set(complaints)]).toEqual(expected === "right" ? [] : [expected])
      for (const verdict of verdicts) {
        if (verdict._tag !== "too strong" && verdict._tag !== "too weak") continue
        const { state } = verdict.evidence
        const isBad = exercise.harmIn(state) !== undefined
        expect([rule(state), isBad]).toEqual(verdict._tag === "too weak" ? [true, true] : [false, false])
      }
    })

    it("shows harm in each flawed design, and none in the correct one, under another seed", async () => {
      const verdicts = (await Grader.of(exercise, 2)).grade((state) => exercise.harmIn(state) === undefined)
      expect(verdicts.map(({ _tag }) => _tag)).toEqual(["accepted", "rejected", "rejected", "rejected"])
      expect(verdicts[0]).toMatchObject({ runs: name === "log-invariant" ? 200 : 100 })
    })
  })

grades("consumer-invariant", consumer, [
  [
    "the balance is the median",
    "right",
    (account) => Object.values(account).sort((a, b) => a - b)[1] === account.balance,
  ],
  ["wrong-equal.ts", "too strong"],
  ["the balance has all received deposits", "too strong", ({ balance, received }) => balance === received],
  [
    "the balance is one of the sums",
    "too strong",
    ({ balance, received, acknowledged }) => [received, acknowledged].includes(balance),
  ],
  ["wrong-never-twice.ts", "too weak"],
  ["no deposit is lost", "too weak", ({ balance, acknowledged }) => balance >= acknowledged],
])

const startsWith = (one: readonly string[], other: readonly string[]) => other.every((write, nth) => one[nth] === write)

const inMajority = (logs: Record<string, readonly string[]>, test: (log: readonly string[]) => boolean) =>
  2 * Object.values(logs).filter(test).length > Object.keys(logs).length

grades("log-invariant", log, [
  [
    "the primary has every acknowledged write",
    "right",
    ({ logs, primary, acknowledged }) =>
      primary === null || acknowledged.every((write) => logs[primary]?.includes(write)),
  ],
  ["wrong-every-node.ts", "too strong"],
  ["all logs are equal", "too strong", ({ logs }) => new Set(Object.values(logs).map(String)).size === 1],
  [
    "one log continues all others",
    "too strong",
    ({ logs }) => Object.values(logs).some((one, _, all) => all.every((other) => startsWith(one, other))),
  ],
  [
    "the primary has the writes in the order of their acknowledgements",
    "too strong",
    ({ logs, primary, acknowledged }) =>
      primary === null || logs[primary]?.filter((write) => acknowledged.includes(write)).join() === acknowledged.join(),
  ],
  ["wrong-no-duplicates.ts", "too weak"],
  [
    "a majority has the last acknowledged write",
    "too weak",
    ({ logs, acknowledged }) =>
      acknowledged.slice(-1).every((write) => inMajority(logs, (each) => each.includes(write))),
  ],
  [
    "a majority of the logs are long enough",
    "too weak",
    ({ logs, acknowledged }) => inMajority(logs, ({ length }) => length >= acknowledged.length),
  ],
  [
    "2 of 3 nodes have every acknowledged write",
    "too weak",
    ({ logs, acknowledged }) =>
      Object.keys(logs).length > 3 ||
      acknowledged.every((write) => Object.values(logs).filter((each) => each.includes(write)).length >= 2),
  ],
])

grades("view-invariant", view, [
  ["the view has every event at the end", "right", ({ moments }) => moments.at(-1)?.view === moments.at(-1)?.log],
  ["wrong-always-equal.ts", "too strong"],
  [
    "the view is current after the faults",
    "too strong",
    ({ moments, faultsEnd }) => moments.every(({ time, log, view }) => time < faultsEnd || view === log),
  ],
  [
    "an event arrives within 5 s",
    "too strong",
    ({ moments }) =>
      moments.every(({ time, log }) => moments.some((later) => later.view >= log && later.time <= time + 5000)),
  ],
  ["wrong-never-ahead.ts", "too weak"],
  [
    "the view is current once after the faults",
    "too weak",
    ({ moments, faultsEnd }) => moments.some(({ time, log, view }) => time > faultsEnd && view === log),
  ],
  [
    "the view ends with 90 % of the events",
    "too weak",
    ({ moments }) => moments.slice(-1).every(({ log, view }) => view >= 0.9 * log),
  ],
  ["the view catches up once", "too weak", ({ moments }) => moments.some(({ log, view }) => log > 0 && view === log)],
  [
    "the view ends at most 1 event behind",
    "too weak",
    ({ moments }) => moments.slice(-1).every(({ log, view }) => log - view <= 1),
  ],
])

describe("the command", () => {
  const check = async (source: string, ...args: readonly string[]) => {
    const scratch = mkdtempSync(join(tmpdir(), "snowglobe-rule-"))
    const lines: string[] = []
    for (const method of ["log", "error"] as const)
      vi.spyOn(console, method).mockImplementation((text: string) => void lines.push(...text.split("\n")))
    onTestFinished(() => {
      vi.restoreAllMocks()
      rmSync(scratch, { recursive: true })
    })
    const file = join(scratch, "rule.mjs")
    writeFileSync(file, source)
    return { code: await checkInvariant(consumer, pathToFileURL(file), ["--runs", "1", ...args]), lines }
  }

  it.each([
    ["export const invariant = ({ logs }) => logs.length > 0", /it throws TypeError: .* for \{ balance: 0, /],
    ['export const invariant = () => { throw new Error("a\\nb") }', /it throws Error: a b for/],
    ["export const invariant = () => {}", /must return true or false, but it returns undefined for/],
    ["export const invariant = ({ balance }) => balance", /it returns 0 for/],
    ["export const invariant = async () => { throw 1 }", /returns a promise; remove async$/],
    [
      "let last = 0; export const invariant = ({ balance }) => last <= (last = balance)",
      /must be pure, but it returns both/,
    ],
    ["export const rule = () => true", /must export a function named invariant$/],
    ["export const invariant = (", /rule.mjs does not load: /],
  ])("refuses `%s` in one line", async (source, line) => {
    expect(await check(source)).toEqual({ code: 3, lines: [expect.stringMatching(line)] })
  })

  it.each([
    ["--seed x", /--seed needs an integer from 1/],
    ["--runs 0", /--runs needs an integer from 1/],
    ["--jobs", /unexpected --jobs; the arguments are/],
    ["typo.ts", /there is no file typo.ts/],
  ])("refuses %s in one line", async (args, line) => {
    expect(await check("", ...args.split(" "))).toEqual({ code: 3, lines: [expect.stringMatching(line)] })
  })

  it("gives no verdict if the runs are too few to show a flaw", async () => {
    const { code, lines } = await check(
      "export const invariant = (a) => a.acknowledged <= a.balance && a.balance <= a.received",
    )
    expect([code, lines.at(-1)]).toEqual([2, "The result is unknown. Try more runs with --runs."])
  })

  it.each([
    ["solution.ts", 0, "Your rule is right"],
    ["wrong-equal.ts", 1, "{ balance: 10, received: 10, acknowledged: 0 }"],
  ])("grades %s with the exit code %i", (file, code, text) => {
    const args = ["--import", "tsx", "check.ts", file]
    const { status, stdout } = spawnSync(process.execPath, args, {
      cwd: join(folder, "consumer-invariant"),
      encoding: "utf8",
    })
    expect([status, stdout]).toEqual([code, expect.stringContaining(text)])
  })
})
