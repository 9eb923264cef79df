/**
 * Finishes every lesson on a phone, by touch alone. The student answers wrongly, follows the hints, chooses a wrong fix first, and
 * reloads the page once. Each step must fit four sizes of window. Motion is reduced, so a run jumps from stop to stop.
 */
import { describe, expect, it } from "vitest"
import { indexOfLetter, isPuzzle, LessonRunner, lessons, letterOf } from "#lessons"
import { scenarios } from "#systems"
import { hinted } from "../lessons/hints.ts"
import { sample } from "../support/thorough/scale.ts"
import { withoutStacks } from "../systems/play.ts"
import { chromium, type Page } from "./browser.ts"
import { buttonOf, pressButton, saveLesson, untilPanel } from "./lesson-page.ts"
import { byId, nodeOf } from "./page-checks.ts"
import { sharedBrowser } from "./suite.ts"

withoutStacks()

const touch = (page: Page, key: string): Promise<void> => pressButton(page, key, page.touch)

/** A small and a usual phone, one on its side, and a laptop. */
const sizes = [
  [360, 600],
  [780, 340],
  [1280, 800],
  [390, 720],
] as const

/** Runs in the page. A part is on the screen if a finger would hit its middle. */
const findProblems = `(nodes) => {
  const visible = (selector) => [...document.querySelectorAll(selector)].filter((each) => each.checkVisibility())
  const isOnScreen = (each) => {
    const { x, y, width, height } = each.getBoundingClientRect()
    return each.contains(document.elementFromPoint(x + width / 2, y + height / 2))
  }
  const primary = visible("#lesson .primary")
  const targets = visible("button, select, input, summary, a").filter((each) => !each.closest("p > a"))
  const texts = visible("#screen :is(p, h1, h2, li, button, code)")
  const last = (id) => visible('[data-node="' + id + '"]').at(-1)
  return [
    ...(primary.length === 1 && isOnScreen(primary[0]) ? [] : ["the one primary action is not on the screen"]),
    ...(document.documentElement.scrollWidth > innerWidth ? ["the page scrolls sideways"] : []),
    ...targets.filter((each) => each.offsetHeight < 44).map((each) => "too small: " + each.outerHTML),
    ...texts.filter((each) => each.scrollWidth > each.clientWidth + 1).map((each) => "clipped: " + each.innerText),
    ...nodes.filter((id) => !isOnScreen(last(id))).map((id) => id + " is not on the screen"),
  ]
}`

/** Checks the layout of the current step at each size, and ends at that of a usual phone. `nodes` are those of a hint. */
const expectFit = async (page: Page, nodes: readonly string[] = []): Promise<void> => {
  await page.until(`!document.body.classList.contains("settling")`)
  for (const [width, height] of sizes) {
    await page.resize(width, height)
    const problems = await page.evaluate(`(scrollTo(0, 0), ${findProblems})(${JSON.stringify(nodes)})`)
    expect(problems, `${width}×${height}: ${await page.evaluate(`${byId("step")}.innerText`)}`).toEqual([])
  }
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
  await expectFit(page, nodes.slice(0, 1))
  const isWon = `${byId("step")}.innerText !== "Challenge"`
  for (const at of pauses.slice(0, -1)) {
    await page.until(`${byId("at")}.value === "${at}" || ${isWon}`)
    // A challenge that is won early skips its remaining pauses, and its button then continues the lesson.
    for (const node of actsAt.includes(at) ? nodes : []) await page.touch(nodeOf(node))
    if (await page.evaluate(isWon)) return
    await touch(page, "space")
  }
}

describe.skipIf(chromium === undefined)("on a phone", () => {
  const { folder, browser } = sharedBrowser()

  it.each(sample(lessons, 10))("$name is finished by touch", async (lesson) => {
    const { questions, challenge, repairs } = lesson
    const runner = new LessonRunner(scenarios)
    const page = await browser.open(await saveLesson(folder, runner, lesson), true)
    await untilPanel(page, /Introduction/)
    await expectFit(page)
    /** The lessons take turns in where they are reloaded. */
    const reloadAt = async (place: number) => (lessons.indexOf(lesson) % 4 === place ? page.reload() : undefined)

    await touch(page, "space")
    for (const [nth, { answers }] of questions.entries()) {
      const isFirst = nth === 0
      await untilPanel(page, new RegExp(`^Question ${nth + 1} of ${questions.length}$`, "m"))
      await expectFit(page)
      await touch(page, letterOf(answers.findIndex(({ rightIf }) => (rightIf !== undefined) === isFirst)))
      if (nth === questions.length - 1) await reloadAt(0)
      await watchUntil(page, isFirst ? /In this run, the answer/ : /You are right/)
      await expectFit(page)
      await touch(page, "space")
    }

    await untilPanel(page, /^(Challenge|Puzzle)$/m)
    await expectFit(page)
    await reloadAt(1)
    for (const hint of challenge.hints) {
      await touch(page, "?")
      expect(await untilPanel(page, /Hint /)).toContain(hint)
    }
    if (isPuzzle(challenge)) for (const letter of challenge.par) await touch(page, letter)
    else await followHint(page, hinted.find((each) => each.lesson === lesson) ?? expect.fail())
    // On a slow machine, the touch for "Resume" can arrive after a win, and continue. The summary shows that the goal was reached.
    if (!(await untilPanel(page, /have (not )?reached|^Choose a /)).startsWith("Choose a ")) {
      expect(await untilPanel(page, /have (not )?reached/)).toContain("✔ You have reached")
      await expectFit(page)
      await page.touch(`[...${byId("keys")}.children].find((each) => each.innerText === "Continue")`)
    }

    await untilPanel(page, /Choose a (fix|test)/)
    await expectFit(page)
    const [wrong = "", right = ""] = [false, true].map((passes) =>
      letterOf(repairs.findIndex((repair) => runner.passes(lesson, repair) === passes)),
    )
    await touch(page, wrong)
    await reloadAt(2)
    await untilPanel(page, new RegExp(`✗ Choice ${wrong} `))
    await expectFit(page)
    expect(await page.evaluate(`${buttonOf(right)}.innerText`)).toContain(repairs[indexOfLetter(right)]?.text)
    await touch(page, right)
    await untilPanel(page, new RegExp(`✔ Choice ${right} `))
    while (!(await untilPanel(page, /Continue|Resume|^Summary/)).startsWith("Summary")) await touch(page, "space")

    await reloadAt(3)
    const parts = questions.length + 2
    expect(await untilPanel(page, /Your result/)).toMatch(
      new RegExp(
        `${parts - 2} of ${parts} right, and 1 on a later try\\s+✗ Question.*✔ Challenge.*--repair ${right}`,
        "s",
      ),
    )
    await expectFit(page)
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
