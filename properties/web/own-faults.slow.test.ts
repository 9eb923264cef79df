/** A page with the reader's own faults behaves as the terminal UI does, by mouse, by touch and by keyboard. */
import { describe, expect, it } from "vitest"
import { runCliInline } from "../cli/run-cli.ts"
import { storedCounterexamples } from "../search/confirmed-fix.fixtures.ts"
import { chromium, type Page } from "./browser.ts"
import { accessibilityViolations, byId, nodeOf, untilShows } from "./page-checks.ts"
import { sharedBrowser } from "./suite.ts"
import { lostWrite } from "./tokens.fixtures.ts"

describe.skipIf(chromium === undefined)("a page", () => {
  const { browser, savedBy } = sharedBrowser()

  /** Waits until the page has simulated its run, and has played it to the next stop. */
  const settle = async (page: Page) => {
    await page.evaluate("(async () => { for (let n = 0; n < 3; n++) await new Promise(requestAnimationFrame) })()")
    await page.until(`${byId("replay")}?.dataset.digest !== undefined && !/Pause/.test(${byId("play")}.textContent)`)
  }
  const open = async (size: readonly [number, number], ...args: readonly string[]) => {
    const page = await browser.open(await savedBy(...args), true)
    await page.resize(...size)
    await settle(page)
    return page
  }
  const [laptop, phone] = [
    [1280, 800],
    [390, 664],
  ] as const
  const textOf = async (page: Page, id: string) => String(await page.evaluate(`${byId(id)}.textContent`))
  const faultsOf = async (page: Page) => /--faults '?([^' ]+)/.exec(await textOf(page, "replay"))?.[1] ?? ""
  /** Clicks an element, and waits for the run that this starts. */
  const change = async (page: Page, element: string, how: "tap" | "touch" = "tap") => {
    const digest = `${byId("replay")}.dataset.digest`
    const before = await page.evaluate(digest)
    await page[how](element)
    await page.until(`${digest} !== "${before}"`)
    await settle(page)
  }
  /** Clicks the middle of the slider. */
  const goToMiddle = async (page: Page) => {
    await page.tap(byId("at"))
    await settle(page)
  }
  const chooseIsolate = async (page: Page) => {
    await page.evaluate(`${byId("tool")}.focus()`)
    await page.type("i")
    expect(await page.evaluate(`${byId("tool")}.value`)).toBe("isolate")
  }

  it.each([
    ["cluster/shard-joins", "us-west", "sever"],
    ["replication/failover", "n2", "isolate"],
  ])("of %s reconnects %s at the spot that has isolated it", async (name, node, kind) => {
    const page = await open(laptop, "run", name)
    await chooseIsolate(page)
    const spot = await page.evaluate(
      `(({ x, y, width, height }) => [x + width / 2, y + height / 2].join())(${nodeOf(node)}.getBoundingClientRect())`,
    )
    await change(page, nodeOf(node))
    await goToMiddle(page)
    expect(await textOf(page, "still")).toContain("ISOLATED")
    await change(page, `document.elementFromPoint(${spot})`)
    expect(await faultsOf(page)).toMatch(new RegExp(`^${kind}:${node}@\\w+\\+\\w+$`))
  })

  it("announces the faults of its script, passes with the reader's crash, and has an example of a fault that works", async () => {
    const page = await open(laptop, "run", "cluster")
    expect(await textOf(page, "caption")).toMatch(/This run has a fault already: .*us-east at 1.08 s/)

    await change(page, nodeOf("us-east"))
    await untilShows(page, "headline", /✔ \d+ invariants hold.*The run did not check /s)
    await change(page, byId("undo"))

    const example = String(await page.evaluate(`${byId("faults")}.placeholder`))
    await page.evaluate(`${byId("faults")}.value = ${JSON.stringify(example)}`)
    await change(page, `${byId("written")}.querySelector("button")`)
    expect(await faultsOf(page)).toContain(example)
  })

  const openLostWrite = () => open(laptop, "replay", lostWrite)

  it("gives the time of a violation that the board has left behind", async () => {
    const page = await openLostWrite()
    while (!(await textOf(page, "headline")).includes("lost")) {
      await page.tap(byId("play"))
      await settle(page)
    }
    await page.tap(`document.querySelector('button[data-pane="cluster"]')`)
    await change(page, nodeOf("n2"))
    await untilShows(page, "headline", /Violated at \d+\.\d+ s: .* lost/)
  })

  it("answers the question of a counterexample after the reader's crash, and claims no fix", async () => {
    const page = await openLostWrite()
    await change(page, nodeOf("n2"))
    await untilShows(
      page,
      "headline",
      /The invariant acknowledged-writes-survive (holds|had nothing to check) in this run/,
    )
    expect(await textOf(page, "headline")).not.toContain("The violation is gone")
  })

  it("shows on a phone that two lost regions leave no majority", async () => {
    const page = await open(phone, "run", "cluster", "--faults", "power:eu-west@1s+6s")
    await goToMiddle(page)
    expect(await textOf(page, "cluster")).toContain("1 of 3 regions is no majority")
  })

  it("plays the recovery from a crash to its verdict, and refuses a fault in that phase or of a node that is down", async () => {
    const page = await open(laptop, "run", "cluster")
    await change(page, nodeOf("us-west"))

    // The page ends at the time of the command's verdict, and says what held and what was not checked.
    const { out } = await runCliInline(...(await textOf(page, "replay")).split(" ").slice(2))
    const [, millis] = /after (\d+) ms/.exec(out) ?? expect.fail(out)
    expect(await textOf(page, "time")).toBe(`${(Number(millis) / 1000).toFixed(3)} s`)
    const [, held, unchecked] = /(\d+ invariants hold)\n.*never checked: ([\w-]+)/.exec(out) ?? expect.fail(out)
    const headline = await page.evaluate(`${byId("headline")}.innerText`)
    expect(headline).toMatch(new RegExp(`${held}[^]*did not check ${unchecked}`))
    const board = await textOf(page, "still")
    expect(board).not.toContain("DOWN")
    expect(board.match(/s\d◆/g)?.toSorted()).toEqual(["s1◆", "s2◆", "s3◆"])

    // It refuses a fault by click and by key, and stays where it is.
    const state = async () => [await faultsOf(page), await textOf(page, "time")]
    const before = await state()
    for (const inject of [() => page.tap(nodeOf("g3")), () => page.type("x")]) {
      await inject()
      await settle(page)
      expect(await textOf(page, "caption")).toBe(
        "The recovery phase has no faults. Move the slider back to before 7.500 s.",
      )
      expect(await state()).toEqual(before)
    }

    // It does not crash a node that is down with its region.
    await goToMiddle(page)
    await page.tap(nodeOf("g2"))
    await settle(page)
    expect(await textOf(page, "caption")).toContain("The gateway in us-west is down because of another fault.")
    expect(await faultsOf(page)).toMatch(/^power:us-west@\w+$/)
  })

  it("undoes one change at a time, and pauses at its time", async () => {
    const page = await open(laptop, "run", "replication/failover")
    await change(page, nodeOf("n2"))
    const first = await faultsOf(page)
    await goToMiddle(page)
    const time = Number(await page.evaluate(`${byId("at")}.value`))
    await change(page, nodeOf("n3"))
    expect(await faultsOf(page)).toMatch(/^crash:n2@\w+,crash:n3@\w+$/)
    await change(page, byId("undo"))
    expect(await faultsOf(page)).toBe(first)
    expect(await page.evaluate(`${byId("at")}.value`)).toBe(`${1000 * Math.ceil(time / 1000)}`)
    await change(page, byId("undo"))
    expect([await faultsOf(page), await page.evaluate(`${byId("undo")}.hidden`)]).toEqual(["", true])
    expect(page.problems()).toEqual([])
  })

  it("has the board's names in the verdict of a counterexample, also after a change of its design", async () => {
    const { token, input, fix } =
      storedCounterexamples.find((each) => each.system === "cluster" && each.invariant === "orders-count-once") ??
      expect.fail()
    const page = await open(laptop, "replay", token)
    for (const design of [fix, input.design])
      for (const [choice, value] of Object.entries(design)) {
        await page.tap(byId("open-designs"))
        await change(page, `document.querySelector('[data-choice="${choice}"][data-value="${value}"]')`)
      }
    await untilShows(page, "headline", /twice/)
    expect(await textOf(page, "headline")).toContain("the view in us-east counts")
    expect(await textOf(page, "caption")).not.toMatch(/\bp1\b/)
  })

  it("keeps the name of a write after a change of the design", async () => {
    const page = await openLostWrite()
    for (const value of ["quorum", "memory", "local"]) {
      await page.tap(byId("open-designs"))
      await change(page, `document.querySelector('[data-choice="ack"][data-value="${value}"]')`)
      expect(await textOf(page, "screen")).not.toMatch(/w\d/)
    }
    await untilShows(page, "headline", /#1/)
  })

  /** The nodes among some that the controls or the edge of the window hide. */
  const hiddenOf = (page: Page, nodes: readonly string[]) =>
    page.evaluate(`${JSON.stringify(nodes)}.filter((node) => {
      const { top, bottom } = [...document.querySelectorAll('[data-node="' + node + '"]')].at(-1).getBoundingClientRect()
      return top < -1 || bottom > ${byId("controls")}.getBoundingClientRect().top + 1
    })`)

  it("on a phone has a target for each region of the cluster, and none that is too small for a finger", async () => {
    const page = await open(phone, "run", "cluster")
    const small = `[...document.querySelectorAll("[data-node]")].filter((each) => each.getBoundingClientRect().height < 30).length`
    expect(await page.evaluate(small)).toBe(0)
    expect(await hiddenOf(page, ["us-east", "us-west", "eu-west", "g1", "g3", "s1a", "s2c"])).toEqual([])
    await chooseIsolate(page)
    await change(page, nodeOf("us-west"), "touch")
    expect(await faultsOf(page)).toMatch(/^sever:us-west@\w+$/)
    expect(await accessibilityViolations(page)).toEqual([])
  })

  it("on a phone scrolls to the node that the caption names", async () => {
    const page = await open(phone, "run", "cluster/shard-joins", "--faults", "crash:p2@4s")
    expect(await hiddenOf(page, ["p2"])).toEqual(["p2"])
    // The first caption names it too, but the page then stays at its question.
    expect(await textOf(page, "caption")).toContain("view in us-west")
    for (let steps = 0; steps < 9; steps++) {
      await page.type("ArrowRight")
      await settle(page)
      if ((await textOf(page, "caption")).includes("view in us-west")) break
    }
    expect(await textOf(page, "caption")).toContain("view in us-west")
    expect(await hiddenOf(page, ["p2"])).toEqual([])
  })
})
