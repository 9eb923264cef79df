/** Replays the stored counterexample of each published bug, and tests that its report shows the decisive steps. */
import { fileURLToPath } from "node:url"
import * as Result from "effect/Result"
import { describe, expect, it } from "vitest"
import { formatReport, reportOf } from "#search/report"
import { readSaved, run, scenarioOf, violatedIn } from "#simulator/run"
import * as systems from "../../../demos/published-bugs/index.ts"
import { maxLinesOf } from "./line-width.ts"

const bugs = Object.values(systems).flatMap((system) =>
  Object.entries(system.designs.bug?.values ?? {}).flatMap(([bug, { breaks }]) =>
    breaks.map((invariant) => ({ bug, invariant, scenario: scenarioOf(system) })),
  ),
)

/** What the diagram must show, in this order. */
const decisiveRows: Readonly<Record<string, readonly RegExp[]>> = {
  "stale-vote": [/╌ vote \(t1\)/, /elected in term 2/, /②.*late: vote \(t1\)/, /elected in term 2/],
  "forgotten-vote": [/elected in term 1/, /▶/, /ballot: t1, no vote/, /votes for s2/, /elected in term 1/],
  "late-append": [/applies 2 = x=1/, /late.*① append nothing after 1/, /deletes log record 2: x=1/],
  "unchecked-commit": [/writes log record 2: x=1/, /applies 2 = no-op/, /after 0, commit 4/, /applies 2 = x=1/],
  "figure-8": [
    /in term 1/,
    /record 2: x=1/,
    /in term 2/,
    /record 2: no-op/,
    /in term 3/,
    /applies 2 = x=1/,
    /in term 4/,
    /deletes log record 2: x=1/,
  ],
  "early-read": [/w1: ok/, /elected in term 2/, /x is unset/],
  "early-change": [/writes log record 2: \{s1 s2 s3\}/, /in term 2/, /writes log record 3: \{s2 s3 s4\}/, /in term 3/],
  "truncate-to-watermark": [/commits 1 = p1/, /restarts/, /deletes log record 1: p1/, /leader in epoch 2/],
  "truncate-to-own-epoch": [
    /writes log record 1: p1/,
    /finds on disk: 1 log record \(p3/,
    /end of e2\?/,
    /e1 ends after 1/,
    /fetch after 1/,
  ],
}

/** The method in which each bug acts. */
const flawedMethods: Readonly<Record<string, string>> = {
  "stale-vote": "countsVoteOf",
  "forgotten-vote": "becomeFollower",
  "late-append": "store",
  "unchecked-commit": "followCommit",
  "figure-8": "mayCountReplicas",
  "early-read": "mayRead",
  "early-change": "mayChange",
  "truncate-to-watermark": "findDivergence",
  "truncate-to-own-epoch": "truncate",
}

describe.each(bugs)("the counterexample for $bug", ({ bug, invariant, scenario }) => {
  const stored = () => {
    const file = new URL(`../../../demos/published-bugs/counterexamples/${bug}.json`, import.meta.url)
    return Result.getOrThrow(readSaved(fileURLToPath(file))).input
  }

  it("violates the declared invariant, which holds without the bug", () => {
    const input = stored()
    expect(input.design).toEqual({ bug })
    expect(violatedIn(run(scenario, input))).toBe(invariant)
    const correct = run(scenario, { ...input, design: {} })
    expect(violatedIn(correct)).toBeUndefined()
    expect(correct.invariants.find(({ name }) => name === invariant)?.verdict).toBe("holds")
  })

  if (bug in decisiveRows)
    it("has a report whose diagram shows the decisive steps, and marks the flawed method", () => {
      const input = stored()
      const report = reportOf({ scenario, input, result: run(scenario, input), invariant })
      expect(report.flaw).toMatchObject({ design: `bug=${bug}`, method: flawedMethods[bug] })
      const lines = formatReport(report)
      expect(lines.length).toBeLessThanOrEqual(maxLinesOf(report))
      let rest = lines.slice(lines.findIndex((line) => line.includes("t (ms)")))
      for (const row of decisiveRows[bug] ?? []) {
        const nth = rest.findIndex((line) => row.test(line))
        expect(nth, `${row} is missing from\n${lines.join("\n")}`).toBeGreaterThanOrEqual(0)
        rest = rest.slice(nth + 1)
      }
    })
})
