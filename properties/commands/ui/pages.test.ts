/** Tests of the detail pages that `e` opens. */
import { describe, expect, it } from "vitest"
import type { Controller } from "../../../src/ui/controls/controller.ts"
import { panelNames } from "../../../src/ui/scene.ts"
import { press, scenes, startScenario, wait } from "./scenes.ts"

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

describe("e", () => {
  it("describes a node and its faults", () => {
    const about = pageText(press(startScenario("replication/lost-write"), "space", "f", "s", "e"))
    expect(about).toContain("n1: replica in east")
    expect(about).toContain("slow disk n1 ×20 since 1.900 s: disk I/O takes longer")
  })

  it("traces a client's latest operation", () => {
    const about = pageText(press(wait(startScenario("replication/lost-write"), 20), "space", "left", "up", "e"))
    expect(about).toMatch(/events caused by w16: c1 received the response after 5\.1 ms\n/)
    expect(about).toMatch(/ 1\.900 +\+0\.0 +c1 +w16: write b\n/)
  })

  it("lists the selected event's causes, and traces its operation", () => {
    const controller = press(
      startScenario("replication/lost-write"),
      "space",
      "2",
      "/",
      ..."applies",
      "enter",
      "up",
      "e",
    )
    const about = pageText(controller)
    expect(about).toMatch(/^Event \d+ of \d+\n.* applies .*\n\ncaused by\n/)
    expect(about).toMatch(/▸ .* applies entry \d+\n/)
    const selected = controller.scene().rows(1)[0]
    expect(about).toContain(`${selected?.text}\n`)
  })

  it("shows an invariant's description, verdict history and failure report", () => {
    const controller = press(scenes["just broken"](), "space", "space", "3", "e")
    const about = pageText(controller)
    expect(about).toMatch(/^An acknowledged write is in the log/)
    expect(about).toMatch(
      / \d\.\d+ {2}✔ first checked \(\d+× so far\)\n +\d\.\d+ {2}✗ violated\n +c1 got an acknowledgement/,
    )
    expect(about).toContain("failure report\n✗ acknowledged-writes-survive")
    expect(about).toMatch(/ WHAT +1 c1 /)
    const other = press(scenes["another design survived"](), "3", "e")
    expect(pageText(other)).toMatch(
      /ack=local promote=latest {2}✗ violated at \d.*\n {2}ack=quorum promote=fenced {2}✔ holds/,
    )
  })

  it("shows a legend for every panel, within the width of a small terminal", { tags: "slow" }, () => {
    for (const scene of ["the second system of a shop", "the opening"] as const) {
      const controller = scenes[scene]()
      for (const panel of panelNames) {
        controller.selection.show(panel)
        const about = pageText(press(controller, "e"))
        expect(about).toMatch(/what this panel shows\n.{40,}[\s\S]*what to try\n {2}.{20,}/)
        const [, legend = ""] = about.split("what this panel shows")
        for (const line of legend.split("\n")) expect(line.length).toBeLessThanOrEqual(76)
        press(controller, "escape")
      }
    }
  })
})
