/** The browser and the temporary folder that the tests of a suite share. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, beforeAll, onTestFinished } from "vitest"
import { runCliInline } from "../cli/run-cli.ts"
import { type Browser, openBrowser } from "./browser.ts"

interface Suite {
  readonly folder: string
  readonly browser: {
    /** Opens a page, which closes at the end of the test. An open page keeps drawing. */
    readonly open: Browser["open"]
  }
  /** The page that a command line saves. Each command line runs once. */
  readonly savedBy: (...args: readonly string[]) => Promise<string>
}

export const sharedBrowser = (): Suite => {
  const folder = mkdtempSync(join(tmpdir(), "snowglobe-pages-"))
  let browser: Browser
  beforeAll(async () => {
    browser = await openBrowser()
  })
  afterAll(async () => {
    await browser[Symbol.asyncDispose]()
    rmSync(folder, { recursive: true })
  })

  const open: Browser["open"] = async (...given) => {
    const page = await browser.open(...given)
    onTestFinished(page.close)
    return page
  }

  const files = new Map<string, string>()
  const savedBy: Suite["savedBy"] = async (...args) => {
    const line = args.join(" ")
    const file = files.get(line) ?? join(folder, `${files.size}.html`)
    if (!files.has(line)) await runCliInline(...args, "--save", file)
    files.set(line, file)
    return file
  }
  return { folder, browser: { open }, savedBy }
}
