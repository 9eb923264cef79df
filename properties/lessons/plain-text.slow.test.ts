/** A lesson in plain text stands alone: each command in it works and does what its text says. */

import { fileURLToPath } from "node:url"
import * as Result from "effect/Result"
import { describe, expect, it } from "vitest"
import { exampleFaultOf, formatLesson, formatSearch, gradeAttempt, isPuzzle, LessonRunner, lessons } from "#lessons"
import { scenarios } from "#systems"
import { runCliInline, runCliInlineJson } from "../cli/run-cli.ts"
import { sample } from "../support/thorough/scale.ts"

const prefix = "npx snowglobe "

/** The arguments of each command in some lines, as a shell would split them. */
const commandsIn = (lines: readonly string[]): readonly (readonly string[])[] =>
  lines.flatMap((line) => {
    const [, rest] = line.split(prefix)
    const words = rest?.match(/'[^']*'|\S+/g)
    return words ? [words.map((word) => word.replaceAll("'", ""))] : []
  })

const withoutBreaks = (text: string): string => text.replace(/\s+/g, " ")

const withFlag = (command: readonly string[], flag: string, value: string): readonly string[] => {
  expect(command).toContain(flag)
  return command.with(command.indexOf(flag) + 1, value)
}

describe.each(sample(lessons, 3))("$name", (lesson) => {
  const runner = new LessonRunner(scenarios)
  const { challenge } = lesson

  it("prints only commands that replay its run, or grade its challenge as the text does", async () => {
    // The runs of the questions and the fixes would take most of the time.
    const brief = { ...lesson, questions: [], repairs: [] }
    const [title = [], predict = [], watch = [], breakIt = [], ...later] = formatLesson(runner, 1, brief, [])
    expect(commandsIn([title, predict, ...later].flat())).toEqual([])

    for (const command of commandsIn(watch)) {
      const { events, verdict } = runner.run(lesson, {})
      expect((await runCliInlineJson(...command)).json).toMatchObject({ events, verdict })
    }

    const [grading = [], ...others] = commandsIn(breakIt)
    expect([grading.slice(0, 2), others]).toEqual([["lesson", lesson.name], []])
    const solved = await runCliInline(...grading)
    const printedGrade = breakIt.slice(breakIt.findIndex((line) => line.includes(prefix)) + 1)
    expect(printedGrade[0]).toMatch(/^ {2}✔ /)
    // The predictions and the fix are still missing.
    expect(solved).toMatchObject({ code: 2, out: expect.stringContaining(printedGrade.join("\n")) })

    // A harmless fault, or one piece of a puzzle, is no solution.
    const missed = isPuzzle(challenge)
      ? withFlag(grading, "--picks", "a")
      : withFlag(grading, "--faults", exampleFaultOf(runner, lesson, challenge))
    expect(await runCliInline(...missed)).toMatchObject({ code: 1, out: expect.stringMatching(/^ {2}✗ /m) })
  })

  if (lesson.search !== undefined)
    it("prints a search that shake accepts", async () => {
      // A required search needs no trials, and only the next value of the generator would run it.
      const [announced = []] = formatSearch(runner, { ...lesson, search: "required" }, [], "a")
      const [command = []] = commandsIn(announced)
      const { json } = await runCliInlineJson(...withFlag(command, "--runs", "1"), "--jobs", "1", "--shrink", "0")
      expect(json).toMatchObject({ scenario: lesson.scenario, runs: 1 })
    })
})

it("the command of a search finds the violation in the run that the text names", async () => {
  const lesson = lessons.find(({ name }) => name === "invariants") ?? expect.unreachable()
  const lines = [...formatSearch(new LessonRunner(scenarios), lesson, [], "b")].flat()
  const [, failing] = /Run (\d+) fails/.exec(lines.join(" ")) ?? expect.unreachable()
  const [command = []] = commandsIn(lines)
  const { code, out } = await runCliInline(...command, "--jobs", "1", "--shrink", "0")
  expect([code, withoutBreaks(out)]).toEqual([1, expect.stringContaining(`FOUND in run ${failing},`)])
})

it("the commands of a custom lesson load its file", async () => {
  const file = fileURLToPath(new URL("../../demos/guide/lost-write.ts", import.meta.url))
  const commands = commandsIn((await runCliInline("lesson", "--load", file)).out.split("\n"))
  expect(commands).not.toEqual([])
  for (const command of commands) {
    const { code, out, err } = await runCliInline(...command)
    expect(code, `${command.join(" ")}: ${err}`).toBeLessThanOrEqual(out.includes("\nMissing: ") ? 2 : 1)
  }
})

it.each(["node", "network", "disk", "clock", "region"] as const)(
  "a challenge accepts its example of a %s fault",
  (family) => {
    const lesson = lessons.find(({ name }) => name === "async-replication") ?? expect.unreachable()
    const challenge = isPuzzle(lesson.challenge) ? expect.unreachable() : { ...lesson.challenge, family }
    const runner = new LessonRunner(scenarios)
    const graded = gradeAttempt(runner, { ...lesson, challenge }, exampleFaultOf(runner, lesson, challenge))
    expect(Result.map(graded, ({ isMet }) => isMet)).toEqual(Result.succeed(false))
  },
)
