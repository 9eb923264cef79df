// @module-tag slow
/**
 * Lessons in a real terminal, each to its end: answered wrong, refuted by the run in which that answer is right, broken as par does it, and
 * repaired by what does not hold before what does. `npm test` plays two, `npm run thorough` all, in a small terminal and in a large one.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { afterAll, describe, expect, it } from "vitest"
import { isPuzzle, type Lesson, lessons, letterOf, Played } from "#lessons"
import { scenarios } from "#scenarios"
import { openPty } from "../../src/dev/tools/pty.ts"
import { isThorough } from "../thorough.ts"

const bin = fileURLToPath(new URL("../../src/bin/snowglobe", import.meta.url))
const folder = mkdtempSync(join(tmpdir(), "snowglobe-lessons-"))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const played = new Played(scenarios)

const sizes = [
  [80, 24],
  [120, 40],
] as const

/** One with faults, and one with letters. */
const usual = ["Split brain", "A pass that proved nothing"]
const chosen = lessons.flatMap((lesson, nth) => {
  const at = usual.indexOf(lesson.title)
  const shown = isThorough ? sizes : sizes.filter((_, size) => size === at)
  return shown.map((size) => ({ title: lesson.title, number: nth + 1, lesson, size, columns: size[0] }))
})

/** For so many milliseconds somebody waits for a run, or for three storms. */
const patience = 240_000

/** The letter of a repair that is sound, or of one that is not. */
const repairOf = (lesson: Lesson, isSound: boolean): string =>
  letterOf(lesson.repairs.findIndex((repair) => played.isSound(lesson, repair) === isSound))

describe.concurrent("in a terminal", () => {
  it.each(chosen)("$title, $columns columns wide", async ({ number, lesson, size: [columns, rows] }) => {
    const notes = mkdtempSync(join(folder, "notes-"))
    const command = ["/bin/sh", "-c", `cd ${notes} && exec "$0" "$1" lesson ${number}`, process.execPath, bin]
    using terminal = openPty(command, { columns, rows })
    const until = (words: string) => terminal.until(words, patience)

    await until("1 PREDICT")
    const [question] = lesson.questions as [Lesson["questions"][number]]
    const wrong = letterOf(question.answers.findIndex(({ rightIf }) => rightIf !== undefined))
    // Whoever does not want to wait is told at once.
    terminal.press(`${wrong} `)
    await until("✗  Wrong. The answer: ")
    terminal.press("y")
    await until("This is that run.")

    terminal.press(" ")
    await until("nothing yet")
    const { challenge } = lesson
    terminal.press(isPuzzle(challenge) ? challenge.par : "hhh")
    await until("✔ reached")

    terminal.press(" ")
    await until("4 REPAIR IT")
    const [bad, good] = [repairOf(lesson, false), repairOf(lesson, true)]
    terminal.press(bad)
    await until(`✗  ${bad} `)
    terminal.press(good)
    await until(`✔  ${good} `)

    terminal.press(" ")
    await until("6 TAKE AWAY")
    await until(`--repair ${good}`)
    terminal.press("q")
    expect(await terminal.ended).toMatchObject({ code: 0, sane: true, mainScreen: true })
    const kept = JSON.parse(readFileSync(join(notes, ".snowglobe/lessons.json"), "utf8"))
    expect(kept[lesson.title]).toMatchObject({ isOver: true, answers: wrong, repair: good })
  })
})
