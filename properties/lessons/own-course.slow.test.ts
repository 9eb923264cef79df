/** A teacher's module orders lessons into a course, and saves it as pages. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { afterAll, expect, it } from "vitest"
import { runCli } from "../cli/run-cli.ts"
import { chromium, openBrowser } from "../web/browser.ts"
import { pressButton, untilPanel } from "../web/lesson-page.ts"

const folder = mkdtempSync(join(tmpdir(), "snowglobe-course-"))
afterAll(() => rmSync(folder, { recursive: true }))

const example = JSON.stringify(fileURLToPath(new URL("../../demos/guide/lost-write.ts", import.meta.url)))

/** The flag that loads a course. Its module does not export the lesson `lostWrite` by itself. */
const course = (name: string, lessons: string): readonly string[] => {
  const file = join(folder, `${name}.ts`)
  writeFileSync(
    file,
    `import { defineCourse } from "snowglobe/lessons"
import { lostWrite } from ${example}
export { oneNode } from ${example}
export default defineCourse({ title: "Logs <b>& disks", lessons: ${lessons} })`,
  )
  return ["--load", file]
}

// A page of a lesson with a search would report that search, which takes seconds.
const load = course("storage", '[lostWrite, "cache-aside"]')

it("numbers the lessons from 1, and has no others", async () => {
  const { out } = await runCli("lesson", ...load)
  expect(out.match(/^ +\d+ \S+/gm)).toEqual(["  1 durability", "  2 cache-aside"])
  expect((await runCli("lesson", "1", "--answers", "b", ...load)).out).toMatch(/^LESSON 1 +Durability/)
  expect(await runCli("lesson", "3", ...load)).toMatchObject({ code: 3, err: [expect.stringContaining("from 1 to 2")] })
})

it.each([
  ["empty", "[]", "at least 1 lesson"],
  ["typo", '["split-bran"]', "did you mean split-brain?"],
  ["twice", '["quorums", { ...lostWrite, name: "Quorums" }]', "2 lessons have the name"],
  ["path", '[{ ...lostWrite, name: "../up" }]', "lesson 1 needs a name"],
])("refuses the course %s", async (name, lessons, line) => {
  expect(await runCli("lesson", ...course(name, lessons))).toMatchObject({
    code: 3,
    err: [expect.stringContaining(line)],
  })
})

it("saves linked pages with an index, and keeps an edited one", async () => {
  const site = join(folder, "new/public")
  const read = (path: string) => readFileSync(join(site, path), "utf8")
  expect(await runCli("lesson", ...load, "--save", site)).toMatchObject({ code: 0 })
  expect(readdirSync(join(site, "lessons"))).toEqual(["cache-aside.html", "durability.html"])
  expect(read("index.html")).toMatch(/>Logs &lt;b&gt;&amp; disks.*1\. Durability.*2\. Cache invalidation/s)
  expect(read("lessons/durability.html")).toContain('<a href="cache-aside.html">Next lesson')
  expect(read("lessons/cache-aside.html")).not.toContain("Next lesson")

  writeFileSync(join(site, "index.html"), "mine")
  rmSync(join(site, "lessons"), { recursive: true })
  expect(await runCli("lesson", ...load, "--save", site)).toMatchObject({ code: 3 })
  expect([read("index.html"), existsSync(join(site, "lessons"))]).toEqual(["mine", false])
})

it.skipIf(chromium === undefined)("shows the progress in a teacher's lesson on the index", async () => {
  const site = join(folder, "taken")
  await runCli("lesson", ...course("single", "[lostWrite]"), "--save", site)
  await using browser = await openBrowser()
  const page = await browser.open(join(site, "index.html"), true)
  const tile = 'document.querySelector("[data-lesson]")'
  await page.until(`${tile} !== null`)
  await page.touch(tile)
  await untilPanel(page, /Introduction/)
  await pressButton(page, "space", page.touch)
  await untilPanel(page, /^Question 1 of 1$/m)
  await pressButton(page, "b", page.touch)
  await untilPanel(page, /Question 1 of 1: the run/)
  await page.touch('document.querySelector("#site a")')
  await page.until(`${tile}?.innerText.includes("Started")`)
  expect(page.problems()).toEqual([])
})
