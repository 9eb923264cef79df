/** Tests where a lesson's rule fails, also for rules and faults that no built-in lesson has. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { LessonRunner, lessons, lessonsIn, proveRule, type Rule } from "#lessons"
import { viewsInSteps } from "#search/report"
import { finish } from "#simulator/util"
import { scenarios } from "#systems"
import { type RunSpec, recorded } from "../../src/lessons/lesson.ts"

const runner = new LessonRunner(scenarios)
const named = (name: string) => lessons.find((each) => each.name === name) ?? expect.fail(`There is no lesson ${name}.`)

it("a bound on a count fails at the event that exceeds it", async () => {
  const runnable = runner.input(named("projections"), {})
  const result = runner.execute(runnable)
  const events = recorded(result, "EventAppended")
  const measure: Rule["measure"] = (run) => ({ value: recorded(run, "EventAppended").length, text: "" })
  const failureOf = (max: number) => runner.check({ kind: "bound", text: "", measure, max }, runnable).failure
  await fc.assert(
    fc.property(fc.constantFrom(...events.entries()), ([max, { at }]) => {
      expect(failureOf(max)?.at).toSatisfy((found) => at <= found && found <= at + result.virtualMicros / 10_000 + 1)
    }),
    { numRuns: 8 },
  )
  expect(failureOf(events.length)).toBeUndefined()
})

it("an invariant that a run never exercises is not said to hold", () => {
  const lesson = named("shrinking")
  expect(runner.check(lesson.rule, runner.input(lesson, { operations: [] }))).toEqual({
    verdict: "unchecked",
    endsAt: expect.any(Number),
  })
})

describe("a view takes its labels from its own run", () => {
  const labelsOf = (name: string, spec: RunSpec): string => {
    const { scenario, input } = runner.input(named(name), spec)
    return JSON.stringify(finish(viewsInSteps(scenario, input)))
  }

  it("under another fault at the time of the scripted one", () => {
    const { scenario, input } = runner.input(named("idempotency-keys"), {})
    const faults = input.faults.map(({ id, at }) => ({ id, at, kind: "pause", target: "db", for: 2_100_000 }) as const)
    expect(JSON.stringify(finish(viewsInSteps(scenario, { ...input, faults })))).toContain("pause db")
  })

  it("under another design", () => {
    const labels = labelsOf("cache-aside", { design: { update: "dual-write" } })
    expect(labels.match(/score = \d: stale/g)).toEqual(["score = 0: stale"])
  })
})

describe("an author gets one line", () => {
  const lesson = named("cache-aside")

  it("for a malformed rule", () => {
    for (const rule of ["Be safe.", { ...lesson.rule, kind: "safe" }, { kind: "bound", text: "", measure: () => 0 }])
      expect(() => lessonsIn({ lesson: { ...lesson, rule } })).toThrow(/its rule and each requirement need a kind/)
  })

  it("for liveness that is called safety", () => {
    expect([...proveRule(runner, { ...lesson, rule: { ...lesson.rule, kind: "safety" } })]).toEqual([
      { holds: false, text: expect.stringContaining('kind must be "liveness"') },
    ])
  })

  it("for a question that comes after the failure", () => {
    const questions = lesson.questions.map((each) => ({ ...each, on: {}, at: "11s", reveal: { at: "12s", marks: "" } }))
    expect([...proveRule(runner, { ...lesson, questions })]).toEqual([
      { holds: false, text: expect.stringContaining("the question at 11s must come earlier") },
    ])
  })
})
