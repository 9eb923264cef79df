/**
 * Finishes every lesson on a phone, by touch alone. The student answers wrongly, follows the hints, chooses a wrong fix first, and
 * reloads the page once. Motion is reduced, so a run jumps from stop to stop.
 */
import { describe, expect, it, onTestFinished } from "vitest"
import { indexOfLetter, isPuzzle, LessonRunner, lessons, letterOf } from "#lessons"
import { scenarios } from "#systems"
import { hinted } from "../lessons/hints.ts"
import { sample } from "../support/thorough/scale.ts"
import { withoutStacks } from "../systems/play.ts"
import { chromium, type Page } from "./browser.ts"
import { buttonOf, saveLesson, untilPanel } from "./lesson-page.ts"
import { byId, nodeOf, windows } from "./page-checks.ts"
import { sharedBrowser } from "./suite.ts"

withoutStacks()

/** The slow tier has one lesson in 5, and the last one, whose hint names a region. The thorough tier has them all. */
const taken = [...lessons.slice(-1), ...sample(lessons.slice(0, -1), 5)]

const touch = async (page: Page, key: string): Promise<void> => {
  await page.until(`${buttonOf(key)} !== null`)
  await page.touch(buttonOf(key))
}

/** Resumes a run at each of its stops, until the panel matches. */
const watchUntil = async (page: Page, end: RegExp): Promise<void> => {
  const isPaused = (text: string) => /^Paused /m.test(text)
  while (isPaused(await untilPanel(page, new RegExp(`^Paused |${end.source}`, "m")))) await touch(page, "space")
}

/** Acts on the nodes of the last hint, at the first pause in each of its ranges. */
const followHint = async (page: Page, { kind, nodes, pauses, actsAt }: (typeof hinted)[number]) => {
  await page.until(`${byId("tool")}.checkVisibility()`)
  expect(await page.evaluate(`${byId("tool")}.value`), "The hint selects its fault.").toBe(kind)
  const isWon = `${byId("lesson")}.innerText.includes("✔ reached")`
  for (const at of pauses.slice(0, -1)) {
    await page.until(`${byId("at")}.value === "${at}" || ${isWon}`)
    // A challenge that is won early skips its remaining pauses, and its button then continues the lesson.
    for (const node of actsAt.includes(at) ? nodes : []) await page.touch(nodeOf(node))
    if (await page.evaluate(isWon)) return
    await page.touch(byId("play"))
  }
}

describe.skipIf(chromium === undefined)("on a phone", () => {
  const { folder, browser } = sharedBrowser()

  it.each(taken)("$name is finished by touch", async (lesson) => {
    const { questions, challenge, repairs } = lesson
    const runner = new LessonRunner(scenarios)
    const page = await browser.open(await saveLesson(folder, runner, lesson), true)
    onTestFinished(page.close)
    await page.resize(...windows[1])
    /** The lessons take turns in where they are reloaded. */
    const reloadAt = async (place: number) => (lessons.indexOf(lesson) % 4 === place ? page.reload() : undefined)

    await touch(page, "space")
    for (const [nth, { answers }] of questions.entries()) {
      const isFirst = nth === 0
      await untilPanel(page, /1 PREDICT/)
      await touch(page, letterOf(answers.findIndex(({ rightIf }) => (rightIf !== undefined) === isFirst)))
      if (nth === questions.length - 1) await reloadAt(0)
      await watchUntil(page, isFirst ? /Not in this run/ : /Right: /)
      await touch(page, "space")
    }

    await untilPanel(page, /3 BREAK IT/)
    await reloadAt(1)
    for (const hint of challenge.hints) {
      await touch(page, "?")
      expect(await untilPanel(page, /Hint /)).toContain(hint)
    }
    if (isPuzzle(challenge)) for (const letter of challenge.par) await touch(page, letter)
    else await followHint(page, hinted.find((each) => each.lesson === lesson) ?? expect.fail())
    expect(await untilPanel(page, /✔ reached|✗ not reached/)).toContain("✔ reached")
    await page.touch(`[...${byId("keys")}.children].find((each) => each.innerText === "Continue")`)

    await untilPanel(page, /4 REPAIR IT/)
    const [wrong = "", right = ""] = [false, true].map((passes) =>
      letterOf(repairs.findIndex((repair) => runner.passes(lesson, repair) === passes)),
    )
    await touch(page, wrong)
    await reloadAt(2)
    await untilPanel(page, new RegExp(`✗ ${wrong} `))
    expect(await page.evaluate(`${buttonOf(right)}.innerText`)).toContain(repairs[indexOfLetter(right)]?.text)
    await touch(page, right)
    await untilPanel(page, new RegExp(`✔ ${right} `))
    while (!(await untilPanel(page, /Continue|Resume|6 SUMMARY/)).includes("6 SUMMARY")) await touch(page, "space")

    await reloadAt(3)
    const parts = questions.length + 2
    expect(await untilPanel(page, /Your result/)).toMatch(
      new RegExp(
        `${parts - 2} of ${parts} right, and 1 on a later try\\s+✗ Question.*✔ Challenge.*--repair ${right}`,
        "s",
      ),
    )
    await page.evaluate(
      "{ const create = URL.createObjectURL; URL.createObjectURL = (blob) => create((window.saved = blob)) }",
    )
    await touch(page, "d")
    expect(await page.evaluate("saved.text()")).toMatch(
      new RegExp(`^npx snowglobe lesson ${lesson.name} --answers .* --repair ${right} --first-repair ${wrong}$`, "m"),
    )
    expect(page.problems()).toEqual([])
  })
})
