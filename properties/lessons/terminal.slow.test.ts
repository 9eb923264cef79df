/**
 * Completes whole lessons in a real terminal. It gives a wrong answer, watches the run in which that answer would be right,
 * enters the best known solution (par), and chooses a flawed and then a correct repair. By default 2 lessons run.
 * `SNOWGLOBE_THOROUGH` runs all of them, in a small and a large terminal.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { afterAll, describe, expect, it } from "vitest"
import { isPuzzle, type Lesson, LessonRunner, lessons, letterOf } from "#lessons"
import { scenarios } from "#systems"
import { openPty } from "../tools/pty.ts"

const bin = fileURLToPath(new URL("../../src/bin/snowglobe", import.meta.url))
const folder = mkdtempSync(join(tmpdir(), "snowglobe-lessons-"))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const runner = new LessonRunner(scenarios)

const sizes = [
  [80, 24],
  [120, 40],
] as const

/** One lesson with a fault challenge, and one with a puzzle. */
const defaultNames = ["quorums", "cache-aside"]
const chosen = lessons.flatMap((lesson, nth) => {
  const at = defaultNames.indexOf(lesson.name)
  const shown = sizes.filter((_, size) => size === at)
  return shown.map((size) => ({ title: lesson.title, number: nth + 1, lesson, size, columns: size[0] }))
})

/** The letter of the first correct repair, or of the first flawed one. */
const repairOf = (lesson: Lesson, isCorrect: boolean): string =>
  letterOf(lesson.repairs.findIndex((repair) => runner.passes(lesson, repair) === isCorrect))

describe.concurrent("in a terminal", () => {
  it.each(chosen)("$title, $columns columns wide", async ({ number, lesson, size: [columns, rows] }) => {
    const notes = mkdtempSync(join(folder, "notes-"))
    const command = ["/bin/sh", "-c", `cd ${notes} && exec "$0" "$1" lesson ${number}`, process.execPath, bin]
    using terminal = openPty(command, { columns, rows })
    const { until } = terminal

    await until("1 PREDICT")
    terminal.press(" ")
    const [question] = lesson.questions as [Lesson["questions"][number]]
    const wrong = letterOf(question.answers.findIndex(({ rightIf }) => rightIf !== undefined))
    // Space skips to the next stop, or resumes the run. A failure of liveness also stops at its cause.
    terminal.press(`${wrong}${lesson.rule.kind === "liveness" ? "   " : " "}`)
    await until("Not in this run.")
    terminal.press("y")
    await until("This is another run.")

    for (const _ of lesson.questions.slice(1)) {
      terminal.press(" a ")
      await until("reason:")
    }

    terminal.press(" ")
    await until("nothing yet")
    const { challenge } = lesson
    terminal.press(isPuzzle(challenge) ? challenge.par : "???")
    await until("✔ reached")

    terminal.press(" ")
    await until("4 REPAIR IT")
    const [bad, good] = [repairOf(lesson, false), repairOf(lesson, true)]
    terminal.press(bad)
    await until(`✗  ${bad} `)
    terminal.press(good)
    await until(`✔  ${good} `)

    terminal.press(" ")
    await until("Why ")
    // A small screen shows the fix on a second page.
    if (columns === 80) terminal.press(" ")
    await until("Price ")
    terminal.press(" ")
    await until("In practice")
    await until("Your result")
    await until("To share")
    terminal.press("q")
    expect(await terminal.ended).toMatchObject({ code: 0, sane: true, mainScreen: true })
    const kept = JSON.parse(readFileSync(join(notes, ".snowglobe/lessons.json"), "utf8"))
    expect(kept[lesson.name]).toMatchObject({
      isOver: true,
      answers: wrong.padEnd(lesson.questions.length, "a"),
      repair: good,
    })
  })
})
