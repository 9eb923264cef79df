/** The tests of pages fail if their browser dies. They have no time limit, so they would otherwise wait for good. */
import { expect, it } from "vitest"
import { chromium, openBrowser } from "./browser.ts"

it.each([process.execPath, "no-such-browser"])("a browser that does not start is an error", async (command) => {
  await expect(openBrowser(command)).rejects.toThrow(/has ended .* Set CHROMIUM/)
})

it.skipIf(chromium === undefined)("a wait ends when the browser does", async () => {
  const browser = await openBrowser()
  const page = await browser.open(import.meta.dirname)
  const waiting = expect(page.until("false")).rejects.toThrow("has ended")
  await browser[Symbol.asyncDispose]()
  await waiting
})
