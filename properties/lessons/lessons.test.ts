/** Checks of lessons that their proofs do not cover, and tests of the prover itself. proofs.test.ts proves every lesson. */
import { describe, expect, it } from "vitest"
import { type Lesson, lessons, Played, proveAnswers, proveParIsMinimal, provePar, proveTrials } from "#lessons"
import { scenarios } from "#scenarios"
import { isThorough } from "../thorough.ts"

/** So many starts are tried for a fault that is less than par. */
const starts = 12

/** How long a run is that costs next to nothing, in microseconds. */
const shortest = 15_000_000

const wrong = (all: Iterable<{ readonly holds: boolean; readonly says: string }>) =>
  [...all].flatMap(({ holds, says }) => (holds ? [] : [says]))

describe.each(lessons.map((each) => [each.title, each] as const))("%s", (_, lesson) => {
  const played = new Played(scenarios)
  const isShort = played.input(lesson, {}).input.until <= shortest

  it("has a different figure for each answer to a question", () => {
    for (const { answers } of lesson.questions)
      expect(new Set(answers.map(({ figure }) => figure)).size).toBe(answers.length)
  })

  it("has repairs that are sound, and others", () => {
    const isSound = lesson.repairs.map((repair) => played.isSound(lesson, repair))
    expect(new Set(isSound)).toEqual(new Set([true, false]))
  })

  // This takes hundreds of runs. For lessons with long runs, `npm run lessons -- --par 60` searches for a better par.
  it.runIf(isThorough && isShort)("has a par that no shorter fault beats", () => {
    expect(wrong(proveParIsMinimal(played, lesson, starts))).toEqual([])
  })
})

describe("a lesson that is wrong", () => {
  const lesson = lessons.find(({ title }) => title === "The promotion that forgets") as Lesson
  const played = new Played(scenarios)
  const [question] = lesson.questions as [Lesson["questions"][number]]

  it("is told where an answer is not refuted, or not by the run that it names", () => {
    const answers = question.answers.map((answer, nth) =>
      nth === 0 ? { says: answer.says, figure: 0, because: "" } : nth === 1 ? { ...answer, rightIf: {} } : answer,
    )
    const told = wrong(proveAnswers(played, { ...lesson, questions: [{ ...question, answers }] }))
    expect(told).toEqual([
      "“none” is wrong (4 lost), and no run has it right",
      expect.stringContaining("“one” is right"),
    ])
  })

  it("is told where par does not do it, or is not the least", () => {
    const withPar = (par: string) => ({ ...lesson, challenge: { ...lesson.challenge, par } })
    expect(wrong(provePar(played, withPar("isolate:n2@834+50")))).toHaveLength(1)
    expect(wrong(provePar(played, withPar("crash:n1@3s")))).toEqual([expect.stringContaining("crash is no fault")])
    expect(wrong(proveParIsMinimal(played, withPar("isolate:n2@834+900"), 12))).toEqual([
      expect.stringContaining("less than par"),
    ])
  })

  it("is told where storms spare a repair that is not sound", () => {
    expect(wrong(proveTrials(played, { ...lesson, flaws: undefined, storms: [27, 27, 27] }))).toEqual([
      expect.stringContaining("has it on disk"),
    ])
  })
})
