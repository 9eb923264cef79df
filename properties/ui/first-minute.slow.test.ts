/**
 * Tests of a new user's first minute: one key violates an invariant, the UI shows the cause, another design survives the same fault,
 * and the printed token reproduces the violation.
 */

import { execFile } from "node:child_process"
import { fileURLToPath } from "node:url"
import { promisify } from "node:util"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import type { Scenario } from "#simulator/run"
import { scenarios } from "#systems"
import { pausesAt } from "../../src/ui/controls/pause-rule.ts"
import { Session } from "../../src/ui/session/session.ts"
import { runs } from "../support/thorough/scale.ts"
import { openPty } from "../tools/pty.ts"
import { lasts, openScenario, press, settle, textOf } from "./scenes.ts"

const bin = fileURLToPath(new URL("../../src/bin/snowglobe", import.meta.url))
const invariant = scenarios.find(({ name }) => name === "replication/lost-write") as Scenario
const survives = "acknowledged-writes-survive"

const keys = { enter: "\r" }

/** Runs for at most `seconds` of virtual time, and returns the violation at which playback would pause. */
const passUntilStopped = (session: Session, seconds: number) => {
  const until = session.head + seconds * 1_000_000
  const pausing = () => session.violations.find((each) => pausesAt(session, each))
  while (pausing() === undefined && session.head < until) session.pass(until - session.head)
  return pausing()
}

describe("x on the primary", () => {
  it("violates the invariant within 10 s whenever it is pressed, but not with ack=quorum", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1_900_000, max: 40_000_000 }), (at) => {
        const session = new Session(invariant, { lasts })
        while (session.head < at) session.pass(at - session.head)
        expect(session.view.cast[session.view.leader]?.id).toBe("n1")
        session.inject({ kind: "crash", target: "n1" })
        // A client may see the loss a moment earlier, but the session pauses for the invariant that the scenario is about.
        expect(passUntilStopped(session, 10)?.name).toBe(survives)
        session.redesign({ ack: "quorum" })
        while (session.isRerunning) session.pass(0)
        expect(session.violations).toEqual([])
        passUntilStopped(session, 10)
        expect(session.designRuns.map(({ design, verdict }) => [design.ack, verdict])).toEqual([
          ["local", "violated"],
          ["quorum", "holds"],
        ])
      }),
      { numRuns: runs(3), examples: [[1_900_000]] },
    )
  })
})

describe("the first minute", () => {
  /** Presses x on a region at a time in microseconds, and follows the instructions on the screen until none is lost. */
  const follow = (at: number, downs: number): void => {
    const controller = openScenario("cluster/first-minute", { lasts: 20_000_000 })
    const screen = () => textOf(settle(controller), 80, 24).replace(/\s+/g, " ")
    controller.player.resume()
    controller.session.pass(Math.max(0, at - controller.session.at), Number.POSITIVE_INFINITY)
    controller.seek(at)
    press(controller, ...Array<string>(downs).fill("down"))
    expect(screen()).toContain(`take out ${controller.focus.region}.`)
    press(controller, "x")
    controller.player.resume()
    if (screen().includes("No confirmed order is lost so far.")) {
      expect([controller.session.violations, screen()]).toEqual([
        [],
        expect.stringMatching(/ 0 lost.*Press r .* then x/),
      ])
      press(controller, "r", "x")
    }
    expect(screen()).toMatch(/loses \d+ confirmed order/)
    press(controller, "enter")
    expect(screen()).toMatch(/ack=quorum.* 0 lost.*is DOWN.*so none is lost. Press 1 to 5/)
  }

  it("loses an order, or says how to, whenever and wherever x is pressed", async () => {
    await fc.assert(fc.property(fc.noShrink(fc.integer({ min: 1, max: 8_000_000 })), fc.nat(2), follow), {
      numRuns: runs(2),
      examples: [
        [1_500_000, 1],
        [7_130_000, 0],
      ],
    })
  })

  it.each([
    [80, 24],
    [120, 40],
  ])("says what the customer of the lost order gets, at %i×%i", (width, height) => {
    const controller = settle(press(openScenario("cluster/first-minute", { lasts: 20_000_000 }), "x"))
    expect(textOf(controller, width, height).replace(/\s+/g, " ")).toMatch(/loses.*page.*waits.*o10.*fails/)
  })

  it("lists the fix only once among the designs", () => {
    const controller = settle(press(openScenario("cluster/first-minute", { lasts: 20_000_000 }), "x"))
    expect(textOf(controller, 120, 40)).toContain("d designs")
    expect(textOf(press(controller, "d"), 120, 40).match(/│ [▸ ] ack=\w+/g)).toEqual([
      "│ ▸ ack=quorum",
      "│   ack=local",
      "│   ack=all",
    ])
  })

  it("leads from a running cluster to a replay token, in a real terminal", async () => {
    using screen = openPty([process.execPath, bin], { columns: 120, rows: 40 })
    await screen.until("Press x to take out us-east.")
    expect(screen.text()).toMatch(/\d+ orders confirmed = /)
    screen.press("x")
    await screen.until("Asynchronous replication")
    expect(screen.text()).toMatch(/loses \d+ confirmed order/)
    screen.press("d")
    await screen.until("The same input passes with it.")
    screen.press(keys.enter)
    await screen.until("Press 1 to 5")
    expect(screen.text()).toMatch(/ack=quorum .*ack=local ✗.* 0 lost/s)
    screen.press("q")
    const left = await screen.ended
    expect(left).toEqual({ code: 0, mainScreen: true, cursor: true, bracketedPaste: false, mouse: false, sane: true })
    const printed = screen.text().replaceAll("\n", "")
    const broken = /violated at (\d+\.\d+) s/.exec(printed)?.[1]
    const token = /npx snowglobe replay (sg1\.\S{20,200}?)(?:\s|$)/.exec(printed)?.[1] ?? ""

    const replay = promisify(execFile)(process.execPath, [bin, "replay", token, "--json"])
    const failed = (await replay.catch((error: unknown) => error)) as { readonly code: number; readonly stdout: string }
    expect(failed.code).toBe(1)
    const { invariants, changed } = JSON.parse(failed.stdout)
    expect(changed).toBe(false)
    const again = invariants.find(({ name }: { readonly name: string }) => name === "confirmed-orders-survive")
    expect(again.verdict).toBe("violated")
    expect((again.violation.atMillis / 1000).toFixed(3)).toBe(broken)
  })
})
