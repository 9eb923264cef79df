/** The exercises in which a student states an invariant. No test loads an `exercise.ts`, which a student may edit. */
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { gradeOfRule, RuleGrader, type StatedInvariant } from "#exercises"
import { check as consumer } from "../../../demos/exercises/consumer-invariant/system.ts"
import { check as log } from "../../../demos/exercises/log-invariant/system.ts"
import { check as view } from "../../../demos/exercises/view-invariant/system.ts"

type Rule<State> = (state: State) => boolean

const exerciseOf = <State>(check: (rule: Rule<State>) => object) =>
  (check(() => true) as StatedInvariant<unknown, State>).exercise

const folder = fileURLToPath(new URL("../../../demos/exercises/", import.meta.url))

/** An answer without a rule is a file of the exercise. */
type Answer<State> = readonly [name: string, grade: "right" | "too strong" | "too weak", rule?: Rule<State>]

const grades = <State>(
  name: string,
  check: (rule: Rule<State>) => object,
  answers: readonly Answer<NoInfer<State>>[],
) =>
  describe(name, async () => {
    const exercise = exerciseOf(check)
    const grader = await RuleGrader.of(exercise, 1)
    const all: readonly Answer<State>[] = [
      ["solution.ts", "right"],
      ["always true", "too weak", () => true],
      ["always false", "too strong", () => false],
      ...answers,
    ]

    it.for(all)("grades %s as %s, with evidence", async ([answer, expected, given]) => {
      const rule: Rule<State> = given ?? (await import(join(folder, name, answer))).default.rule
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
      const verdicts = (await RuleGrader.of(exercise, 2)).grade((state) => exercise.harmIn(state) === undefined)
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

describe("the grader", async () => {
  const grader = await RuleGrader.of(exerciseOf(consumer), 1, 1)

  it.each([
    ["({ logs }) => logs.length > 0", /it throws TypeError: .* for \{ balance: 0, /],
    ['() => { throw new Error("a\\nb") }', /it throws Error: a b for/],
    ["() => {}", /must return true or false, but it returns undefined for/],
    ["({ balance }) => balance", /it returns 0 for/],
    ["async () => { throw 1 }", /returns a promise; remove async$/],
    ["({ balance }) => last <= (last = balance)", /must be pure, but it returns both/],
  ])("refuses `%s` in one line", (source, line) => {
    expect(() => grader.grade(new Function(`let last = 0; return ${source}`)())).toThrow(line)
  })

  it("gives no verdict if the runs are too few to show a flaw", () => {
    const verdicts = grader.grade((each) => each.acknowledged <= each.balance && each.balance <= each.received)
    expect(gradeOfRule(verdicts)).toBe("unknown")
  })
})
