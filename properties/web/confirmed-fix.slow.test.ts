/** A page confirms a fix in the words of the other interfaces. The tests read the text that is visible. */

import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { conclusionOf } from "#simulator/run"
import { scenarioNamed } from "#systems"
import { runCliInline } from "../cli/run-cli.ts"
import { designFlags, eachSystem, fixedRunOf } from "../search/confirmed-fix.fixtures.ts"
import { sample } from "../support/thorough/scale.ts"
import { chromium, type Page } from "./browser.ts"
import { byId, expectFit } from "./page-checks.ts"
import { sharedBrowser } from "./suite.ts"
import { countedTwice, lostWrite } from "./tokens.fixtures.ts"

const flagInCaption = `[...document.querySelectorAll("#caption *")].find((each) => each.textContent === "--design")`

describe.skipIf(chromium === undefined)("a page", () => {
  const { browser, savedBy } = sharedBrowser()

  const save = async (...args: readonly string[]) => {
    const page = await browser.open(await savedBy(...args), true)
    await page.until(`${byId("replay")}?.dataset.digest !== undefined`)
    return page
  }
  const textOf = async (page: Page, id: string) => String(await page.evaluate(`${byId(id)}.innerText`))
  const untilReads = (page: Page, id: string, text: string) =>
    page.until(`${byId(id)}.innerText.includes(${JSON.stringify(text)})`)
  const choose = async (page: Page, choice: string, value: string) => {
    await page.tap(byId("open-designs"))
    await page.tap(`document.querySelector('[data-choice="${choice}"][data-value="${value}"]')`)
  }
  /** Presses the button beside the caption until it has started the fix. The page reads its label, which can change just before a click. */
  const playFix = async (page: Page) => {
    await page.evaluate(
      `${byId("action")}.addEventListener("click", function () { window.pressed = this.textContent }, { capture: true })`,
    )
    while ((await page.evaluate("window.pressed")) !== "Play the fix") {
      await page.until(`!${byId("action")}.hidden`)
      await page.tap(byId("action"))
    }
  }

  it.each(sample(eachSystem, 5))("confirms the design that fixes a counterexample of $name", async ({ get }) => {
    const stored = get()
    const { headline, details } = conclusionOf(fixedRunOf(stored))
    const page = await save("replay", stored.token)
    for (const [choice, value] of Object.entries(stored.fix)) await choose(page, choice, value)
    await untilReads(page, "headline", headline)
    expect(await textOf(page, "headline")).toContain(details.join(" "))
    expect(await textOf(page, "caption")).toContain(`snowglobe shake ${stored.scenario.name} --design`)
    expect(await page.evaluate(`getComputedStyle(${flagInCaption}).whiteSpace`)).toBe("nowrap")
    const command = await textOf(page, "replay")
    const { code, out } = await runCliInline(...command.split(" ").slice(2))
    expect([code, out.includes(headline)]).toEqual([0, true])
    expect(page.problems()).toEqual([])
  })

  it("does not confirm a design that is only too slow to start all calls", async () => {
    const load = join(import.meta.dirname, "../search/unstarted-calls.fixtures.ts")
    const page = await save("shake", "numbers/storm", "--design", "issue=constant", "--load", load)
    await choose(page, "issue", "slow-counter")
    await untilReads(page, "headline", "1 of the input's 2 calls never started.")
    await choose(page, "issue", "slow-constant")
    await untilReads(page, "headline", "1 was issued twice")
    expect(page.problems()).toEqual([])
  })

  it("plays a fix until its call has returned, and ends with its own verdict", async () => {
    const page = await save("replay", lostWrite)
    expect(await page.evaluate("document.title")).toBe(
      "The invariant “acknowledged writes survive” · replication/storm",
    )
    expect(await textOf(page, "headline")).toContain(
      scenarioNamed("replication/storm").system.invariants.find(({ name }) => name === "acknowledged-writes-survive")
        ?.description,
    )
    await playFix(page)
    await untilReads(page, "headline", "✔ acknowledged-writes-survive holds")
    expect(await textOf(page, "headline")).toContain("The run uses ack=quorum.")
    expect(await textOf(page, "headline")).not.toContain("lost")
    expect(await textOf(page, "time")).toContain("1.1")
    await expectFit(page, ["#caption"])
    await page.tap(`document.querySelector('button[data-pane="card"]')`)
    expect(await textOf(page, "headline")).toContain("✔ acknowledged-writes-survive holds")

    await choose(page, "ack", "memory")
    await untilReads(page, "headline", "lost")
  })

  it("ends the fix of a script with its verdict, above the words of its card", async () => {
    const page = await save("run", "queue/broker-crash")
    await playFix(page)
    await untilReads(page, "headline", "✔ acknowledged-writes-survive holds")
    expect(await textOf(page, "caption")).toContain("Price")
    const slider = `Number(${byId("at")}.value)`
    expect(await page.evaluate(slider), "it plays until the faults are over").toBe(
      scenarioNamed("queue/broker-crash").script(1).calmAt,
    )
  })

  it("has the cause and the fix of a tall card on the first screen, and says the violation once", async () => {
    const page = await save("replay", countedTwice)
    await page.evaluate(`${byId("at")}.value = ${byId("at")}.max; ${byId("at")}.dispatchEvent(new Event("input"))`)
    await page.tap(`document.querySelector('button[data-pane="card"]')`)
    expect(await textOf(page, "card")).toMatch(/^Why\s+The checkpoint .*\s+Fix\s+One atomic write/)
    await expectFit(page, ["#card dl", "#card dl + dl"])
    expect((await textOf(page, "screen")).split("Violated at")).toHaveLength(2)
  })

  it("names the parameters of a fix from its start to its end, and gives its caption the width of a phone", async () => {
    const page = await save("run", "dynamo/stale-read")
    await playFix(page)
    await untilReads(page, "headline", "The run uses r=2 w=2.")
    await page.resize(390, 720)
    expect(await page.evaluate(`${byId("caption")}.offsetWidth`)).toBeGreaterThan(330)
    await page.evaluate(`${byId("at")}.value = ${byId("at")}.min; ${byId("at")}.dispatchEvent(new Event("input"))`)
    await untilReads(page, "headline", "The fix: r=2 w=2")
    expect(await textOf(page, "caption")).toBe("The same input now runs with r=2 w=2.")
  })

  it("keeps the verdict of a fixed run that a command has saved", async () => {
    const stored = eachSystem[1]?.get() ?? expect.fail()
    const page = await save("replay", stored.token, ...designFlags(stored))
    await page.tap(byId("play"))
    await untilReads(page, "headline", conclusionOf(fixedRunOf(stored)).headline)
    expect(await page.evaluate(`${byId("warning")}.hidden`)).toBe(true)
  })
})
