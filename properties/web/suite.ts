/** The browser and the temporary folder that the tests of a suite share. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, beforeAll } from "vitest"
import { type Browser, openBrowser } from "./browser.ts"

export const sharedBrowser = (): { readonly folder: string; readonly browser: Pick<Browser, "open"> } => {
  const folder = mkdtempSync(join(tmpdir(), "snowglobe-pages-"))
  let browser: Browser
  beforeAll(async () => {
    browser = await openBrowser()
  })
  afterAll(async () => {
    await browser[Symbol.asyncDispose]()
    rmSync(folder, { recursive: true })
  })
  return { folder, browser: { open: (...given) => browser.open(...given) } }
}
