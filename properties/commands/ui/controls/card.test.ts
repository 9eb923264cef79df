/** Tests of the card in the terminal UI: when it appears, and what its keys do. */
import { beforeAll, describe, expect, it, vi } from "vitest"
import type { Controller } from "../../../../src/ui/controls/controller.ts"
import { finishCard, finishReplay, finishRerun, frameOf, press, startScenario, wait } from "../scenes.ts"

const text = (controller: Controller, columns = 120, rows = 40): string => frameOf(controller, columns, rows).toString()

describe("the card of a crash that the user injects", { tags: "slow" }, () => {
  let controller: Controller
  let frames = 0
  beforeAll(() => {
    // This clock advances by 2 ms whenever it is read, so a frame has time for a few steps only.
    let clock = 0
    controller = wait(press(startScenario("replication/lost-write", {}, { now: () => 2 * clock++ }), "x"), 10_000)
    for (; text(controller, 80, 24).includes("finding the cause and the fix"); frames++) controller.frame(30)
  })

  it("is computed over several frames, and then stops the animation", () => {
    expect(frames).toBeGreaterThan(3)
    expect(text(controller)).toMatch(/ack=local.*ack=quorum.*Passes without “crash n1”/s)
    expect(controller.moving).toBe(false)
  })

  it("is flipped by d on a small screen", () => {
    expect(text(controller, 80, 24)).toMatch(/ack=local.*d show the fix/s)
    expect(text(press(controller, "d"), 80, 24)).toMatch(/ack=quorum.*d show the problem/s)
  })

  it("offers the fix first in the design menu, and the other values under their questions", () => {
    text(controller)
    const { overlay } = press(controller, "d").scene()
    const labels = overlay?._tag === "menu" ? overlay.items.map(({ label }) => label) : []
    expect(labels.slice(0, 4)).toEqual(["fix", "ack=quorum promote=fenced", "ack", "ack=quorum"])
    expect(press(controller, "escape").scene().card).toBeDefined()
  })

  it("shows the source of the flawed design", async () => {
    press(controller, "s")
    await vi.waitFor(() => expect(text(controller)).toMatch(/`ack=local`.*override/s), 20_000)
    press(controller, "escape")
  })

  it("returns after a replay, and after tab and E", () => {
    const { mode, card, view } = press(controller, "r").scene()
    expect([mode, card, view.at < controller.session.head]).toEqual(["replay", undefined, true])
    expect(finishReplay(controller).scene().card).toBeDefined()
    expect(press(controller, "tab").scene()).toMatchObject({ mode: "paused", card: undefined })
    expect(press(controller, "E").scene().card).toBeDefined()
  })

  it("runs the fix on enter", () => {
    const { designRuns, card } = finishRerun(press(controller, "enter")).scene()
    expect([designRuns.map(({ verdict }) => verdict), card]).toEqual([["violated", "holds"], undefined])
  })
})

describe("a scenario that holds", { tags: "slow" }, () => {
  const name = "ring/join-under-load"

  it("stops once at the end of its script, and answers its question", () => {
    const controller = finishCard(wait(startScenario(name), 60_000))
    expect(controller.scene().card?.card.answer).toMatch(/\d/)
    expect(wait(press(controller, "space"), 500).scene()).toMatchObject({ mode: "live", card: undefined })
  })

  it("continues if the user has injected a fault, because its card describes the script", () => {
    const controller = press(startScenario(name), "l")
    expect(wait(controller, controller.session.dryRunInput.calmAt / 1000).scene().mode).toBe("live")
  })
})
