/** Checks how a scenario opens in the terminal UI. */
import { expect } from "vitest"
import { inPart, type Scenario } from "#run"
import { scenarios } from "#scenarios"
import { Controller } from "../../../src/ui/controls/controller.ts"
import { Session } from "../../../src/ui/session/session.ts"
import { isThorough } from "../../support/thorough/scale.ts"
import { frameOf } from "../../tools/headless.ts"
import { finishCard, lasts } from "./scenes.ts"

/** The time limit for the outcome, in wall milliseconds. */
const timeoutMillis = 60_000
const frame = 33

/**
 * Checks that a scenario opens paused on a question, with no violation and with the question's subject selected. With `isRunToEnd`, it also
 * checks that doing what the opening suggests gives the declared outcome within a minute, and ends on the scenario's own card.
 */
export const expectOpening = (scenario: Scenario, isRunToEnd: boolean): void => {
  const { name, opening, expects, about } = scenario
  // A session generates all its calls when it opens, so a short one opens faster.
  const session = new Session(scenario, isThorough ? {} : { lasts })
  const controller = new Controller({ session, scenarios })
  const { mode, question, violations } = controller.scene()
  expect([mode, violations]).toEqual(["paused", []])
  expect(question).toMatch(/^.{10,75}\?$/)
  for (const [columns, rows] of [
    [80, 24],
    [120, 40],
  ] as const)
    expect(frameOf(controller, columns, rows).toString()).toContain(question)
  if (!name.endsWith("/storm")) expect(question).toBe(opening?.question)
  if (opening?.selects !== undefined) {
    const { target } = controller.faultActions
    const selected = target?._tag === "link" ? [target.from, target.to] : [target?.id]
    expect(selected.join("->")).toBe(opening.selects)
    for (const id of selected) expect(question).toContain(id)
  }
  if (!isRunToEnd || (expects === "holds" && scenario.card === undefined)) return

  controller.press(/Press (.)\./.exec(question)?.[1] ?? "space")
  for (let waited = 0; waited < timeoutMillis && session.playing; waited += frame) controller.frame(frame)
  const { violation: broken } = controller.scene()
  if (expects === "holds") {
    expect(session.violations).toEqual([])
    expect(session.head).toBe(session.dryRunInput.calmAt)
  } else {
    expect(about).toContain(broken?.name)
    const { violation } = session.run.invariants.find((each) => inPart(each.part, each.name) === broken?.name) ?? {}
    expect(violation?.steps?.length).toBeGreaterThanOrEqual(3)
    // The invariant's sentence wraps in its box, which may have nodes on its left.
    const rows = frameOf(controller, 80, 24).toString().split("\n")
    const left = Math.max(0, ...rows.map((row) => row.indexOf("▲ Violated")))
    const inBox = rows.map((row) => row.slice(left).split("│")[0])
    expect(inBox.join(" ").replace(/\s+/g, " ")).toContain(broken?.description)
  }
  const { card } = finishCard(controller).scene().card ?? {}
  expect(card?.problem.tone === "bad").toBe(expects === "violated")
  if (scenario.card !== undefined) expect([card?.hook, card?.answer === ""]).toEqual([scenario.card.hook, false])
}
