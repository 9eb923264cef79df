/** Tests the prover of lessons. proofs.slow.test.ts proves every lesson. */

import { describe, expect, it } from "vitest"
import { type Lesson, LessonRunner, lessons, proveAnswers, proveLesson, provePar, proveTrials } from "#lessons"
import { scenarios } from "#systems"
import { betterThanPar } from "./minimal-par.ts"

const failures = (all: Iterable<{ readonly holds: boolean; readonly text: string }>) =>
  [...all].flatMap(({ holds, text }) => (holds ? [] : [text]))

describe("the prover", () => {
  const lesson = lessons.find(({ name }) => name === "quorums") as Lesson
  const runner = new LessonRunner(scenarios)
  const [question] = lesson.questions as [Lesson["questions"][number]]

  it.each([
    [undefined, "names no run in which it is right"],
    [{}, "“the new value” is right with R = 2 and W = 2: a read returns the old value"],
  ])("reports a wrong answer whose run is %j", (rightIf, message) => {
    const answers = question.answers.map(({ rightIf: own, ...answer }) =>
      own && rightIf ? { ...answer, rightIf } : answer,
    )
    const messages = failures(proveAnswers(runner, { ...lesson, questions: [{ ...question, answers }] }))
    expect(messages).toEqual([expect.stringContaining(message)])
  })

  it("reports a par that misses the goal or is not minimal", () => {
    const withPar = (par: string) => ({ ...lesson, challenge: { ...lesson.challenge, par } })
    expect(failures(provePar(runner, withPar("isolate:n1@500+50")))).toHaveLength(1)
    expect(betterThanPar(runner, withPar("isolate:n1@890+50,pause:n3@890+50"))).toBe("isolate:n1@890ms+50ms")
  })

  it("reports a par that is too brief to see", () => {
    const brief = { ...lesson, challenge: { ...lesson.challenge, par: "isolate:n1@899+20" } }
    expect(failures(proveLesson(runner, brief))).toEqual([expect.stringContaining("must start at one of the moments")])
  })

  it("reports a flawed repair that passes every trial", () => {
    expect(failures(proveTrials(runner, { ...lesson, trials: lesson.trials.slice(1) }))).toEqual([
      expect.stringContaining("R = 1 and W = 2: ✔ It passes every trial, but is flawed."),
    ])
  })

  it("reports repairs that no trial separates", () => {
    expect(failures(proveTrials(runner, { ...lesson, repairs: lesson.repairs.slice(0, 2) }))).toEqual([
      "at least one repair passes its trials, and at least one fails",
    ])
  })
})
