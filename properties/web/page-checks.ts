/** Checks of exported pages in Chromium: accessibility, and what fits on the first screen. */
import { readFileSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { expect } from "vitest"
import type { Page } from "./browser.ts"

/** The windows of a laptop and of a phone, in CSS pixels. */
export const windows = [
  [1280, 800],
  [390, 844],
] as const

const axe = readFileSync(fileURLToPath(import.meta.resolve("axe-core")), "utf8")

/** The page's accessibility violations, according to axe. */
export const accessibilityViolations = async (page: Page): Promise<unknown> => {
  if ((await page.evaluate("typeof axe")) === "undefined") await page.evaluate(`${axe};0`)
  return page.evaluate("axe.run().then(({ violations }) => violations.map(({ help, nodes }) => help + nodes[0].html))")
}

/**
 * Runs in the page. It lists the parts that are not on the first screen or that the controls cover, and the texts of views that are
 * cut, overlap, or are smaller than 12 px.
 */
const findLayoutProblems = `(selectors) => {
  const boxOf = (element) => element.getBoundingClientRect()
  const visible = (selector, root = document) => [...root.querySelectorAll(selector)].filter((each) => boxOf(each).width > 0)
  const problems = document.documentElement.scrollWidth > innerWidth ? ["the page scrolls sideways"] : []
  for (const selector of selectors) {
    const [part] = visible(selector)
    const limit = part?.closest("#controls") ? innerHeight : boxOf(visible("#controls")[0]).top
    if (part === undefined || boxOf(part).top < 0 || boxOf(part).bottom > limit + 1) problems.push(selector + " does not fit")
  }
  for (const view of visible("svg.view")) {
    const texts = visible("text", view)
    if (texts.length === 0) problems.push("a view has no text")
    for (const [nth, text] of texts.entries()) {
      const [box, frame] = [boxOf(text), boxOf(view)]
      const overlaps = (other) =>
        Math.min(box.right, other.right) - Math.max(box.left, other.left) > 1 &&
        Math.min(box.bottom, other.bottom) - Math.max(box.top, other.top) > 3
      if (box.left < frame.left - 2 || box.right > frame.right + 2) problems.push(text.textContent + " is cut")
      if (texts.slice(0, nth).map(boxOf).some(overlaps)) problems.push(text.textContent + " overlaps")
      if (parseFloat(getComputedStyle(text).fontSize) * text.getScreenCTM().a < 12) problems.push(text.textContent + " is small")
    }
  }
  return problems
}`

/** Checks on a laptop and on a phone that the headline, the controls and the first match of each selector are visible together. */
export const expectFit = async (
  page: Page,
  selectors: readonly string[],
  onLaptop: readonly string[] = [],
): Promise<void> => {
  for (const [width, height] of windows) {
    await page.resize(width, height)
    const all = ["#headline", "#play", "#panes", ...selectors, ...(width > height ? onLaptop : [])]
    expect(await page.evaluate(`(${findLayoutProblems})(${JSON.stringify(all)})`), `${width} px`).toEqual([])
  }
}

/** Sends each character to the page as a key press. */
export const press = async (page: Page, keys: string): Promise<void> => {
  for (const key of keys)
    await page.evaluate(`document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "${key}", bubbles: true }))`)
}

export const byId = (id: string): string => `document.getElementById("${id}")`

/** An expression for a node on the board. */
export const nodeOf = (id: string): string => `[...document.querySelectorAll('[data-node="${id}"]')].at(-1)`

/** Waits until the text of the element with an id matches a pattern. */
export const untilShows = (page: Page, id: string, pattern: RegExp): Promise<void> =>
  page.until(`${pattern}.test(${byId(id)}.textContent)`)

/** Waits until the panel of a lesson shows `text`. */
export const untilLessonShows = (page: Page, text: string): Promise<void> =>
  page.until(`document.getElementById("lesson")?.innerText.includes(${JSON.stringify(text)})`)
