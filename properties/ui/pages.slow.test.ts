/** Tests of the detail pages of events and invariants. */
import { describe, expect, it } from "vitest"
import type { Controller } from "../../src/ui/controls/controller.ts"
import { press, scenes, textOf, turnTo } from "./scenes.ts"

/** Returns the open page as text. */
const pageText = (controller: Controller): string => {
  const { overlay } = controller.scene()
  if (overlay?._tag !== "page") throw new Error("no page is open")
  return overlay.lines
    .map((line) =>
      typeof line === "string"
        ? line
        : [line]
            .flat()
            .map(({ text }) => text)
            .join(""),
    )
    .join("\n")
}

describe("enter", () => {
  it("lists the selected event's causes, and traces its operation", () => {
    const controller = press(turnTo(scenes["the opening"](), "trace"), "/", ..."applies", "enter", "up", "enter")
    const about = pageText(controller)
    expect(about).toMatch(/^.* applies .*\n\ncaused by\n/)
    expect(about).toMatch(/▸ .* applies entry \d+\n/)
    expect(about).toContain(`${controller.scene().rows(1)[0]?.text}\n`)
  })

  it("shows an invariant's description, verdict history and failure report", () => {
    const about = pageText(press(turnTo(scenes["just broken"](), "invariants"), "enter"))
    expect(about).toMatch(/^An acknowledged write is in the log/)
    expect(about).toMatch(
      / \d\.\d+ {2}✔ first checked \(\d+× so far\)\n +\d\.\d+ {2}✗ violated\n +write \S+ was acknowledged/,
    )
    expect(about).toContain("failure report\n✗ acknowledged-writes-survive")
    expect(about).toMatch(/ WHAT +1 c1 /)
    const other = press(turnTo(scenes["another design survived"](), "invariants"), "enter")
    expect(pageText(other)).toMatch(
      /ack=local promote=latest {2}✗ violated at \d.*\n {2}ack=quorum promote=fenced {2}✔ holds/,
    )
  })
})

it("v draws the request of the selected event", () => {
  const controller = press(turnTo(scenes["the opening"](), "trace"), "/", ..."w15: saved", "enter", "v")
  expect(textOf(controller)).toMatch(/ c1 +n1\n.*w15: write a.*├─.*▸.*◂─.*saved as entry 16/s)
  expect(press(controller, "escape").scene().page).toBe("trace")
})
