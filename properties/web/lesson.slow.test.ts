/** A lesson in a browser, off its script: reloads, changed choices, keys on focused controls, and storage that fails. */

import { mkdtempSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { assert, beforeAll, describe, expect, it, onTestFinished } from "vitest"
import { LessonRunner, lessons, textHashesOf } from "#lessons"
import { scenarios } from "#systems"
import { runCliInline } from "../cli/run-cli.ts"
import { chromium, type Page } from "./browser.ts"
import { buttonOf, pressButton, saveLesson, untilPanel } from "./lesson-page.ts"
import { accessibilityViolations, byId, nodeOf, windows } from "./page-checks.ts"
import { sharedBrowser } from "./suite.ts"

const lesson = lessons.find(({ name }) => name === "async-replication")
assert(lesson)

describe.skipIf(chromium === undefined)("the page of a lesson", () => {
  const { folder, browser } = sharedBrowser()
  let file: string
  beforeAll(async () => {
    file = await saveLesson(folder, new LessonRunner(scenarios), lesson)
    writeFileSync(join(folder, "next.html"), "<title>next</title>")
  })

  const open = async (prelude = "", isStill = true): Promise<Page> => {
    const page = await browser.open(file, isStill, prelude)
    onTestFinished(() => expect(page.problems()).toEqual([]))
    await untilPanel(page, /Introduction/)
    return page
  }

  type Click = readonly [key: string, shown: RegExp]
  const click = async (page: Page, ...clicks: readonly Click[]): Promise<void> => {
    for (const [key, shown] of clicks) {
      await pressButton(page, key)
      await untilPanel(page, shown)
    }
  }
  const toAnswer: readonly Click[] = [
    ["space", /How many/],
    ["a", /In this run, the answer/],
  ]
  const toChallenge: readonly Click[] = [...toAnswer, ["space", /paused at 2 s/]]
  const toFixes: readonly Click[] = [...toChallenge, ["enter", /Choose a fix/]]
  const toSummary: readonly Click[] = [...toFixes, ["b", /✗ Choice b fails/], ["space", /^Summary/]]

  it("continues after a reload at every step, also when it is repeated", async () => {
    const page = await open()
    const reloaded = async (...clicks: readonly Click[]) => {
      for (const [key, shown] of clicks) {
        await click(page, [key, shown])
        await page.reload()
        expect(await untilPanel(page, shown)).toMatch(shown)
      }
    }
    await reloaded(...toChallenge)
    await page.tap(nodeOf("n1"))
    await click(page, ["space", /✔ You have reached/])
    await page.reload()
    await untilPanel(page, /Your best has 1 fault.*Keep my solution/s)
    await reloaded(
      ["enter", /Choose a fix/],
      ["b", /✗ Choice b fails/],
      ["space", /1 of 3 right.*--answers a --faults/s],
    )
    await click(page, ["a", /Introduction/])
    await reloaded(...toAnswer)
  })

  it("shows the result and the command on the first screen of a phone, and keeps that first attempt in a repeat", async () => {
    const page = await open()
    await page.resize(...windows[1])
    await click(page, ...toSummary)
    expect(await untilPanel(page, /Your result/)).toMatch(
      /0 of 3 right\s+✗ Question You predicted “none”\. The answer is “3 or 4”\.\s+✗ Challenge .*\s+✗ Fix .* fails\./,
    )
    const atEndOfCommand = `(({ x, bottom }) => document.elementFromPoint(x + 12, bottom - 4)?.closest("code")?.textContent)(
      ${byId("text")}.querySelector("code").getBoundingClientRect())`
    expect(await page.evaluate(atEndOfCommand)).toBe("npx snowglobe lesson async-replication --answers a --repair b")
    expect(await accessibilityViolations(page)).toEqual([])

    await click(page, ["a", /Introduction/], ["space", /How many/], ["b", /1: the run.*Continue/s])
    await click(
      page,
      ["space", /paused at 2 s/],
      ["enter", /Choose a fix/],
      ["a", /✔ Choice a passes/],
      ["space", /^Summary/],
    )
    const first = /Your first attempt counts: 0 of 3 right.*--answers a --repair b(?! --)/s
    expect(await untilPanel(page, /of 3 right/)).toMatch(first)
    await page.reload()
    expect(await untilPanel(page, /of 3 right/)).toMatch(first)
  })

  const stage = (name: string) => `document.querySelector('[data-stage="${name}"]')`
  const saved = (page: Page) => page.evaluate(`Object.values(localStorage).map((each) => JSON.parse(each))[0]`)

  /** Clicks the button of a key, and counts the buttons that a second tap could then hit. */
  const hitsAfter = (page: Page, key: string) =>
    page.evaluate(`(${buttonOf(key)}.click(), [...document.querySelectorAll("#lesson [data-key]")].filter((each) => {
      const { x, y } = each.getBoundingClientRect()
      return document.elementFromPoint(x + 20, y + 20)?.closest("button") === each
    }).length)`)

  // Most of the cost of a page is its start, so one session has all of these cases.
  it("copes with a student who leaves the script at each step", async () => {
    const page = await open()

    // The page takes no answer from a double tap, or from a tap on an option alone.
    expect(await hitsAfter(page, "space")).toBe(0)
    await page.tap(buttonOf("b"))
    expect(await saved(page)).not.toHaveProperty("progress.answers")
    await click(page, ["a", /In this run, the answer/])

    // The page has a command for the run in which a wrong answer is right.
    const digestOf = `${byId("replay")}.dataset.digest`
    await page.until(`${digestOf} !== undefined`)
    const before = await page.evaluate(digestOf)
    await click(page, ["y", /This is another run/])
    await page.until(`${digestOf} !== "${before}"`)
    const command = String(await page.evaluate(`${byId("replay")}.textContent`))
    expect(command).toMatch(/^npx snowglobe replay sg1\./)
    const { out } = await runCliInline(...command.split(" ").slice(2), "--json")
    expect(JSON.parse(out).digest).toBe(await page.evaluate(digestOf))

    // The page takes a fault back on a second click at the same time, and on Undo.
    await click(page, ["space", /paused at 2 s/])
    for (const button of [nodeOf("n2"), byId("undo")]) {
      await page.tap(nodeOf("n2"))
      await untilPanel(page, /used 1 fault/)
      await page.tap(button)
      expect(await untilPanel(page, /^(?!.*used 1 fault)/s)).toContain("paused at 2 s")
    }

    // The page refuses a fault after the end of a challenge.
    await page.tap(byId("faults"))
    for (const key of [..."isolate:n1@100s", "Enter"]) await page.type(key)
    expect(await page.evaluate(`${byId("wrong")}.textContent`)).toMatch(/^The run of this challenge ends at [\d.]+ s/)

    // The page takes no fix from a double tap.
    expect(await hitsAfter(page, "enter")).toBe(0)
    await untilPanel(page, /Choose a fix/)

    // The page shows the current step, and a finished one again without a way to change it.
    const current = `document.querySelector('[aria-current="step"]').dataset.stage`
    expect(await page.evaluate(`[${byId("about")}.innerText, ${current}, ${stage("Summary")}.disabled]`)).toEqual([
      "Lesson 4",
      "Fix it",
      true,
    ])
    await page.tap(stage("Predict"))
    await untilPanel(page, /How many.*You predicted “none”/s)
    await page.type("b")
    await click(page, ["space", /Choose a fix/])
    expect(await saved(page)).toMatchObject({ progress: { answers: "a", next: "repair it" } })

    // The page has a button for each fix after a wrong one.
    await click(page, ["b", /✗ Choice b fails/])
    expect(await page.evaluate(`${buttonOf("a")}?.innerText`)).toContain("wait for a quorum")
    await click(page, ["a", /✔ Choice a passes/])
    expect(await accessibilityViolations(page)).toEqual([])
    // The clicked fix does not take the key for itself.
    await page.type(" ")
    await untilPanel(page, /^Summary/)
  })

  it("names the attempt that a reload has ended, and keeps the summary, its download and the score during a repeat", async () => {
    const page = await open()
    await click(page, ...toChallenge)
    await page.tap(nodeOf("n2"))
    await untilPanel(page, /used 1 fault/)
    await page.reload()
    expect(await untilPanel(page, /paused at 2 s/)).toMatch(/Your unfinished attempt was \w+:n2@2s/)
    await click(page, ["enter", /^(?!.*unfinished).*Choose a fix/s])

    await click(page, ["a", /✔ Choice a passes/], ["space", /1 of 3 right/], ["a", /Introduction/])
    await click(page, ["space", /How many/])
    await page.tap(stage("Summary"))
    expect(await untilPanel(page, /1 of 3 right/)).toContain("Download your answers")
    expect(await saved(page)).toMatchObject({ status: "done, 1 of 3 right" })
  })

  it("lets the student take out and move the pieces of a puzzle, and does not give it up by accident", async () => {
    const puzzle = lessons.find(({ name }) => name === "cache-aside") ?? expect.fail()
    const key = `snowglobe/lessons/${pathToFileURL(folder).pathname}/${puzzle.name}`
    const progress = { next: "break it", isOver: false, seconds: 1, asked: textHashesOf(puzzle).asked }
    const prelude = `localStorage.setItem("${key}", '${JSON.stringify({ progress, status: "" })}')`
    const page = await browser.open(await saveLesson(folder, new LessonRunner(scenarios), puzzle), true, prelude)
    await click(page, ["d", /1 choice/], ["a", /2 choices/], ["c", /3 choices/], ["out a", /2 choices/])
    await page.type("Enter")
    expect(await untilPanel(page, /Your choice\s+1\s+the writer updates db.*2\s+the reader reads db/s)).toContain(
      "Give up",
    )
    await click(page, ["up c", /1\s+the reader reads db/], ["b", /3 choices/], ["a", /✔ You have reached the goal/])
    expect(await accessibilityViolations(page)).toEqual([])
    await click(page, ["up a", /✗ You have not reached the goal/])
    await page.type("u")
    await untilPanel(page, /3 choices/)
    await click(
      page,
      ["?", /Hint/],
      ["?", /Solution/],
      ["?", /This solution has/],
      ["out d", /This solution has used 3 choices/],
    )
  })

  it("keeps its progress apart from another course's lesson of the same name, and offers it to a copy in another folder", async () => {
    const pathIn = (name: string) => join(mkdtempSync(join(folder, name)), "lesson.html")
    const [foreign, moved] = [pathIn("foreign"), pathIn("moved")]
    const html = readFileSync(file, "utf8")
    const { asked, edition } = textHashesOf(lesson)
    const hashes = [edition, asked.challenge, asked.repairs, ...asked.questions]
    writeFileSync(foreign, html.replaceAll(new RegExp(hashes.join("|"), "g"), "other-$&"))
    writeFileSync(moved, html)
    const page = await open()
    const visit = async (path: string) => {
      await page.visit(path)
      return untilPanel(page, /Introduction|Question|Challenge/)
    }
    await click(page, ...toChallenge)
    expect(await visit(foreign)).not.toContain("An update")
    await click(page, ["space", /How many/])
    expect(await visit(file)).toContain("Challenge")
    expect(await visit(moved)).toContain("Introduction")
    await page.tap(buttonOf("m"))
    await untilPanel(page, /Challenge/)
  })

  it("is finished by keyboard alone, and space does what the panel says", async () => {
    const page = await open("", false)
    const press = async (key: string, shown: RegExp) => {
      await page.type(key)
      return untilPanel(page, shown)
    }
    await press("Enter", /How many/)
    await press("b", /1: the run/)
    await press(" ", /You are right/)
    await press(" ", /paused at 2 s/)
    await page.until(`${byId("at")}.value === "2000000" && ${nodeOf("n1")} !== undefined`)
    while ((await page.evaluate("document.activeElement.dataset.node")) !== "n1") await page.type("Tab")
    await press("Enter", /used 1 fault.*Resume/s)
    expect(await press(" ", /reached/)).toContain("✔ You have reached")
    await press(" ", /Choose a fix/)
    await press("a", /✔ Choice a passes/)
    await page.evaluate("document.activeElement.blur()")
    await press(" ", /3 of 3 right/)
    for (const label of ["Pause", "Play"]) {
      await page.type(" ")
      await page.until(`${byId("play")}?.innerText.includes("${label}")`)
    }
    await page.type("Enter")
    await page.until(`document.title === "next"`)
  })

  it.each([
    ["blocked", `Object.defineProperty(window, "localStorage", { get() { throw new Error("denied") } })`],
    ["full", `Storage.prototype.setItem = () => { throw new Error("quota") }`],
  ])("says at once that the storage is %s, and works to its end", async (_, prelude) => {
    const page = await open(prelude)
    expect(await untilPanel(page, /Continue/)).toContain("This browser cannot save your progress.")
    await click(page, ...toSummary)
    await untilPanel(page, /0 of 3 right.*--answers a --repair b.*cannot save/s)
  })

  it("keeps the answer that another tab has saved first, and says so", async () => {
    const page = await open()
    await click(page, ...toAnswer)
    const ofOtherTab = await page.evaluate("JSON.stringify(localStorage)")
    await page.evaluate("localStorage.clear()")
    await page.reload()
    await untilPanel(page, /Continue/)
    await click(page, ["space", /How many/])
    await page.evaluate(`void Object.assign(localStorage, ${ofOtherTab})`)
    await click(page, ["b", /already saved a for question 1.*In this run, the answer/s])
  })

  it("sets damaged progress aside, and says so", async () => {
    const key = `snowglobe/lessons/${pathToFileURL(folder).pathname}/async-replication`
    const page = await open(`localStorage.setItem("${key}", '{"progress":7}')`)
    expect(await untilPanel(page, /Continue/)).toContain("Your saved progress was damaged")
    expect(await page.evaluate(`localStorage.getItem("${key}/damaged")`)).toBe('{"progress":7}')
    await click(page, ...toAnswer)
  })
})
