/** The tests of pages have no time limit, so a dead browser must be an error, and a click must never be lost. */
import { once } from "node:events"
import { writeFileSync } from "node:fs"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { join } from "node:path"
import { describe, expect, it, onTestFinished } from "vitest"
import { chromium, openBrowser } from "./browser.ts"
import { byId } from "./page-checks.ts"
import { sharedBrowser } from "./suite.ts"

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

describe.skipIf(chromium === undefined).each(["tap", "touch"] as const)("a %s", (press) => {
  const { folder, browser } = sharedBrowser()
  const open = async (html: string) => {
    const file = join(folder, "page.html")
    writeFileSync(file, html)
    const page = await browser.open(file, true)
    await page.until(`${byId("target")} !== null && document.readyState === "complete"`)
    return page
  }

  it("ends even if its click replaces the document before that can respond", async () => {
    const server = createServer((_, response) => response.end("next")).listen(0, "127.0.0.1")
    onTestFinished(() => void server.close())
    await once(server, "listening")
    // Another site loads in another process, so it replaces this document while the handler still blocks.
    const page =
      await open(`<script>const block = (millis) => { for (const end = Date.now() + millis; Date.now() < end; ); }</script>
      <button id="target" onclick="block(200); location.href = 'http://127.0.0.1:${(server.address() as AddressInfo).port}'; block(1000)">`)
    await page[press](byId("target"))
    await page.until(`document.body?.innerText === "next"`)
  })

  it("is repeated if its button has moved, and does not press the one in its place", async () => {
    const page = await open(`<style>button { display: block; width: 200px; height: 100px }</style>
      <body onpointerdown="other.style.display = ''" onclick="document.title += event.target.id">
      <button id="other" style="display: none"></button><button id="target"></button>`)
    await page[press](byId("target"))
    expect(await page.evaluate("document.title")).toBe("target")
  })

  it("is repeated if its button was replaced before the release", async () => {
    const page = await open(`<body onclick="document.title += event.target.id"><button id="target">Play</button>
      <script>addEventListener("mousedown", () => target.replaceWith(target.cloneNode(true)), { once: true })</script>`)
    await page[press](byId("target"))
    expect(await page.evaluate("document.title")).toBe("target")
  })

  it("is an error if its button is disabled", async () => {
    const page = await open(`<button id="target" disabled>Play</button>`)
    await expect(page[press](byId("target"))).rejects.toThrow("is disabled")
  })
})
