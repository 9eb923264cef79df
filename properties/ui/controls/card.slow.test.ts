/** Tests of cards in the terminal UI: the pauses at their steps, when they appear, and what their keys do. */
import { beforeAll, describe, expect, it } from "vitest"
import type { Controller } from "../../../src/ui/controls/controller.ts"
import { eventually } from "../../support/eventually.ts"
import { openScenario, press, select, settle, startScenario, textOf, wait } from "../scenes.ts"

const stepOf = (controller: Controller) => controller.scene().board.caption?.label

// These tests are the steps of one session.
describe("the card of a crash that the user injects", { shuffle: false }, () => {
  let controller: Controller
  beforeAll(() => {
    // This clock advances by 1 ms whenever it is read, so a frame has time for a few steps only.
    let clock = 0
    controller = wait(press(openScenario("replication/lost-write", {}, { now: () => clock++ }), "x"), 10_000)
  })

  it("is computed over several frames while the board shows the loss, and then stops the animation", () => {
    for (let frames = 0; frames < 3; frames++) controller.frame(30)
    expect(controller.narrator.isExplaining).toBe(true)
    expect(textOf(controller)).toMatch(/15 acknowledged = .* 3 lost/)
    expect(textOf(settle(controller))).toMatch(/loses 3 of 15 .*ack=local.*ack=quorum.*Passes without “crash n1”/s)
  })

  it("is flipped by d on a small screen", () => {
    expect(textOf(controller, 80, 24)).toMatch(/ack=local.*d show the fix/s)
    expect(textOf(press(controller, "d"), 80, 24)).toMatch(/ack=quorum.*d show the problem/s)
  })

  it("offers the fix first in the design menu, and then only the choices of the scenario", () => {
    textOf(controller)
    const { overlay } = press(controller, "d").scene()
    const items = overlay?._tag === "menu" ? overlay.items : []
    expect(items[1]?.label).toBe("ack=quorum promote=fenced")
    expect(items.flatMap(({ isHeading, label }) => (isHeading ? label : []))).toEqual([
      "fix",
      "ack",
      "promote",
      "parameters",
    ])
    expect(textOf(press(controller, "/", ..."read=any"))).toContain("▸ read=any")
    expect(press(controller, "escape", "escape").scene().card).toBeDefined()
  })

  it("shows the source of the flawed design", async () => {
    press(controller, ":", ..."source", "enter")
    await eventually(() => expect(textOf(controller)).toMatch(/`ack=local`.*override/s))
    press(controller, "escape")
  })

  it("closes on esc, and returns on enter", () => {
    expect(press(controller, "escape").scene()).toMatchObject({ mode: "paused", card: undefined })
    expect(press(controller, "enter").scene().card).toBeDefined()
  })

  it("plays the fix on enter, from before the crash, and ends on its own numbers", () => {
    const [fix, price] = controller.scene().card?.card.fix?.lines ?? []
    const { designRuns, card, view } = press(controller, "enter").scene()
    expect([designRuns.map(({ verdict }) => verdict), card]).toEqual([["violated", "holds"], undefined])
    expect(view.at).toBeLessThan(1_900_000)
    expect(settle(controller).scene().board.caption?.text).toBe(`${fix?.text} Price: ${price?.text}`)
    expect(textOf(controller)).toMatch(/0 lost.*DOWN/s)
  })
})

describe("a script", () => {
  const name = "queue/broker-crash"

  it("pauses at each step, past its violation, and its tally then has the numbers of its card", () => {
    const controller = openScenario(name)
    expect([1, 2, 3].map(() => stepOf(settle(press(controller, "space"))))).toEqual(["1", "2", "3"])
    const [, all, lost] = /(\d+) acknowledged = .* (\d+) lost/.exec(textOf(controller)) ?? []
    expect(stepOf(press(controller, "left"))).not.toBe("3")
    expect(stepOf(press(controller, "right"))).toBe("3")
    expect(settle(press(controller, "space")).scene().card?.card.answer).toBe(`No: ${lost} of ${all} are lost.`)
    expect(textOf(settle(press(controller, "enter")))).toMatch(/ 0 lost.* Fix /s)
  })

  it("runs without the extension of its workload if that would change its card, until the user injects a fault", () => {
    const controller = settle(startScenario(name))
    expect(controller.session.run.input.operations).toEqual(controller.session.scenario.script(1).operations)
    expect(press(controller, "h").session.isExtended).toBe(true)
  })

  it("drops its steps after a fault, and its computed card then opens only on request", () => {
    const controller = settle(press(select(openScenario(name), "b1"), "x"))
    expect(controller.scene()).toMatchObject({ mode: "broken", card: undefined })
    expect(textOf(controller)).toContain("enter why")
    const { card } = press(controller, "enter").scene().card ?? {}
    const leader = controller.session.view.cast[controller.session.view.board.cluster.isLeader("b2") ? 1 : 2]?.id
    const texts = [...(card?.problem.lines ?? []), ...(card?.fix?.lines ?? [])].map(
      ({ label, text }) => `${label} ${text}`,
    )
    expect([card?.concept, card?.answer]).toEqual(["Message durability", ""])
    expect(card?.decidedAt).toBe(controller.session.at / 1_000_000)
    expect(texts.join("\n")).toMatch(new RegExp(`${leader} becomes .*Price Publishing takes`, "s"))
  })

  it("ends with the result of its fix if it starts with that design, and with its verdict under another", () => {
    const ending = (design: Record<string, string>) =>
      settle(startScenario("dynamo/last-write-wins", { design })).scene()
    const { change } = openScenario("dynamo/last-write-wins").narrator
    expect(ending(change ?? {}).board.caption?.label).toBe("Fix")
    const other = settle(startScenario("replication/failover", { design: { ack: "applied" } })).scene()
    expect(other.board.caption?.text).toBe("The script has ended, and no invariant is violated.")
  })

  it("that holds plays the change of a parameter on enter, and r starts it again", () => {
    const controller = openScenario("replication/failover")
    for (let steps = 0; steps < 4; steps++) settle(press(controller, "space"))
    expect(stepOf(settle(press(controller, "enter")))).toBe("Change")
    expect(textOf(controller)).toContain("election=700")
    expect(stepOf(settle(press(controller, "r", "space")))).toBe("1")
    expect(controller.session.design.election).not.toBe("700")
  })
})
