/** Tests the course's site, with all documents but only one lesson and its scenario. The tests in Chromium are skipped without it. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join, posix } from "node:path"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { lessons } from "#lessons"
import { scenarios } from "#systems"
import { progressScript } from "../../src/web/course/progress.ts"
import { teasers } from "../../src/web/course/teasers.ts"
import { progressKeyPrefix } from "../../src/web/page/stored-progress.ts"
import { siteFiles } from "../tools/site/site.ts"
import { chromium, type Page } from "./browser.ts"
import { pressButton, untilPanel } from "./lesson-page.ts"
import { accessibilityViolations, byId, press, untilLessonShows, untilShows, windows } from "./page-checks.ts"
import { sharedBrowser } from "./suite.ts"

const folder = mkdtempSync(join(tmpdir(), "snowglobe-site-"))
afterAll(() => rmSync(folder, { recursive: true }))

const lessonPage = "lessons/duplicate-delivery.html"
const scenarioPage = "scenarios/queue/duplicate-delivery.html"

/** The contents of each file, by its path in the site. */
const files = new Map<string, string>()

beforeAll(async () => {
  for await (const { path, contents } of siteFiles(
    scenarios.filter(({ name }) => name === "queue/duplicate-delivery"),
  )) {
    files.set(path, contents)
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), contents)
  }
})

/** The relative links of a page, each as the path of a file and an optional anchor. */
const linksOf = (path: string) =>
  [...(files.get(path) ?? "").matchAll(/<a href="(?!https?:)([^"#]*)(?:#([^"]*))?"/g)].map(([, href = "", anchor]) => ({
    to: href === "" ? path : posix.join(posix.dirname(path), decodeURI(href)),
    anchor,
  }))

describe("the site's links", () => {
  it("all lead to a file of the site, and to an existing anchor", () => {
    const dead = [...files.keys()].flatMap((from) =>
      linksOf(from)
        .filter(({ to, anchor }) => files.get(to)?.includes(anchor === undefined ? "" : ` id="${anchor}"`) !== true)
        .map((link) => ({ from, ...link })),
    )
    expect(dead).toEqual([])
  })

  it("reach every file from the home page", () => {
    const reached = new Set(["index.html"])
    for (const from of reached) for (const { to } of linksOf(from)) reached.add(to)
    expect([...reached].sort()).toEqual([...files.keys()].sort())
    expect([...reached]).toEqual(expect.arrayContaining([lessonPage, scenarioPage, "src/systems/ring/README.html"]))
  })
})

describe("a page of the guide", () => {
  it("has a navigation with all parts of the guide, and the pages of its own part", () => {
    const [navigation] = /<nav id="guide".*?<\/nav>/.exec(files.get("demos/guide/testing-with-redis.html") ?? "") ?? []
    expect(navigation).toContain('<a href="writing-a-system.html">Model a protocol</a><b>Test a service</b>')
    expect(navigation).toContain('<a href="isolation-levels.html">Isolation levels</a><b aria-current="page">')
    expect(navigation).not.toContain("faults.html")
  })
})

describe("the home page", () => {
  it("has a teaser for every lesson, which names no node", () => {
    expect(Object.keys(teasers).sort()).toEqual(lessons.map(({ name }) => name).sort())
    expect(Object.values(teasers).filter((teaser) => /\b[a-z]+\d\b/.test(teaser))).toEqual([])
  })
})

describe.skipIf(chromium === undefined)("the site in Chromium", () => {
  const { browser } = sharedBrowser()

  const open = async (path: string): Promise<Page> => {
    const page = await browser.open(join(folder, path), true)
    await page.until(`document.readyState === "complete" && document.getElementById("site") !== null`)
    return page
  }

  /** The HTML that the button "Save this run as a file" downloads, without its scripts. */
  const savedCopyOf = (page: Page) =>
    page.evaluate(`new Promise((resolve) => {
      URL.createObjectURL = (blob) => (resolve(blob.text()), "javascript:void 0")
      ${byId("save")}.click()
    }).then((html) => html.replace(/<script.*?<\\/script>/gs, ""))`)

  const expectUsable = async (page: Page): Promise<void> => {
    for (const [width, height] of windows) {
      await page.resize(width, height)
      expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(width)
      expect(await accessibilityViolations(page), `${width} px`).toEqual([])
    }
    expect(page.problems()).toEqual([])
  }

  it.each(["index.html", "demos/guide/faults.html"])("shows %s on a laptop and a phone", async (path) => {
    await expectUsable(await open(path))
  })

  it("moves at once on the home page, loses writes in a crash, and keeps them with the fix", async () => {
    const page = await browser.open(join(folder, "index.html"))
    await page.until(`${byId("moving")}?.childElementCount > 0`)
    await untilShows(page, "time", /^2\./)
    await page.tap(byId("action"))
    await untilShows(page, "action", /Play the fix/)
    await untilShows(page, "caption", /acknowledged writes? lost/)
    await page.tap(byId("action"))
    await untilShows(page, "caption", /^Fix.*loses 0/)
    expect(page.problems()).toEqual([])
  })

  it("shows the progress of a lesson on the home page, and returns to its summary from the code", async () => {
    const page = await open("index.html")
    const tile = `document.querySelector('[href="${lessonPage}"][data-lesson]')`
    const goHome = async (status: string) => {
      await page.tap(`document.querySelector("#site a")`)
      await page.until(`${tile}?.innerText.includes("${status}")`)
    }
    const click = async (key: string, shown: RegExp) => {
      await pressButton(page, key)
      await untilPanel(page, shown)
    }
    await untilShows(page, "progress", /^Start with lesson \d+\. /)
    await page.resize(360, 600)
    const box = `${byId("progress")}.querySelector("a").getBoundingClientRect()`
    expect(
      await page.evaluate(`[document.querySelector("h1").innerText, ${box}.bottom < 600, ${box}.height >= 44]`),
    ).toEqual(["A course on distributed systems", true, true])
    await page.tap(tile)
    await untilPanel(page, /Introduction/)
    await click("space", /How often/)
    await click("a", /The reason/)
    expect(await savedCopyOf(page), "the site's links would be broken").not.toContain('id="site"')
    await goHome("Started")
    await page.tap(`${byId("progress")}.querySelector("a")`)
    await untilPanel(page, /The reason/)
    await click("space", /Challenge/)
    await click("enter", /Choose a fix/)
    await click("a", /[✔✗] Choice a .*Continue/s)
    await click("space", /last lesson of the course.*Your result.*All lessons/s)
    await page.tap(`${byId("references")}.querySelector("a")`)
    await page.until(`location.pathname.endsWith(".ts.html")`)
    await page.back()
    const [tally] = /\d of 3 right/.exec(await untilPanel(page, /Your result/)) ?? []
    await goHome(`✔ Done, ${tally}`)
    await untilShows(page, "progress", /^Finished lessons: 1 of 1/)
    await expectUsable(page)
  })

  it("continues with a lesson that is started before one that is new", async () => {
    const file = join(folder, "two-lessons.html")
    const tileOf = (name: string) =>
      `<a href="${name}.html" data-lesson="${name}"><b>${name}</b><i class="progress"></i></a>`
    writeFileSync(file, `<p id="progress"></p>${tileOf("first")}${tileOf("second")}${progressScript()}`)
    const key = `"${progressKeyPrefix}" + location.pathname.replace("two-lessons.html", "second")`
    const page = await browser.open(file, true, `localStorage.setItem(${key}, '{ "progress": {} }')`)
    await untilShows(page, "progress", /Continue/)
    expect(await page.evaluate(`${byId("progress")}.innerText`)).toContain("Continue with lesson second")
  })

  it("says on the home page that the browser cannot store anything", async () => {
    const blocked = `Object.defineProperty(window, "localStorage", { get() { throw new Error("denied") } })`
    const page = await browser.open(join(folder, "index.html"), true, blocked)
    await untilShows(page, "progress", /cannot save your progress/)
    expect(page.problems()).toEqual([])
  })

  it("shows the question of a lesson on a laptop and a phone", async () => {
    const page = await open(lessonPage)
    await untilLessonShows(page, "idempotent consumer:")
    await press(page, " ")
    await untilLessonShows(page, "How often does that job take effect")
    await expectUsable(page)
  })
})
