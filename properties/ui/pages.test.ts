/** What `e` tells: all about what is selected, whatever it is, and what the panel shows; in lines that the smallest screen has room for. */
import { describe, expect, it } from "vitest"
import type { Controller } from "../../src/ui/controller.ts"
import { everyPanel } from "../../src/ui/scene.ts"
import { press, scenes, sit, wait } from "./scenes.ts"

/** The page that is open, as text. */
const told = (controller: Controller): string => {
  const { overlay } = controller.scene()
  if (overlay?._tag !== "page") throw new Error("no page is open")
  return overlay.lines.map((line) => (typeof line === "string" ? line : line.words)).join("\n")
}

describe("e", () => {
  it("tells all about a node, and what befell it", () => {
    const about = told(press(sit("replication/lost-write"), "space", "s", "e"))
    expect(about).toContain("n1: replica in east")
    expect(about).toContain("slow disk n1 ×20 since 1.900 s: disk I/O takes longer")
  })

  it("follows what a client asked for last", () => {
    const about = told(press(wait(sit("replication/lost-write"), 20), "space", "left", "up", "e"))
    expect(about).toMatch(/events caused by w16: c1 received the response after 5\.1 ms\n/)
    expect(about).toMatch(/ 1\.900 +\+0\.0 +c1 +w16: write b\n/)
  })

  it("tells of the selected event what caused it, and follows its operation to the end", () => {
    const controller = press(sit("replication/lost-write"), "space", "2", "/", ..."applies", "enter", "up", "e")
    const about = told(controller)
    expect(about).toMatch(/^Event \d+ of \d+\n.* applies .*\n\ncaused by\n/)
    expect(about).toMatch(/▸ .* applies entry \d+\n/)
    const selected = controller.scene().rows(1)[0]
    expect(about).toContain(`${selected?.words}\n`)
  })

  it("tells of an invariant its description, how its verdict came about, and the report where it broke", () => {
    const controller = press(scenes["just broken"](), "space", "space", "3", "e")
    const about = told(controller)
    expect(about).toMatch(/^An acknowledged write is in the log/)
    expect(about).toMatch(
      / \d\.\d+ {2}✔ first checked \(\d+× so far\)\n +\d\.\d+ {2}✗ violated\n +c1 got an acknowledgement/,
    )
    expect(about).toContain("failure report\n✗ acknowledged-writes-survive")
    expect(about).toMatch(/ WHY +\d+/)
    const other = press(scenes["another design survived"](), "3", "e")
    expect(told(other)).toMatch(/ack=local {2}✗ violated at \d.*\n {2}ack=quorum {2}✔ holds/)
  })

  it("tells what every panel shows and what to try there, in the columns of a small screen", { tags: "slow" }, () => {
    for (const scene of ["the second system of a shop", "the opening"] as const) {
      const controller = scenes[scene]()
      for (const panel of everyPanel(controller.scene().own)) {
        while (controller.scene().focus !== panel) press(controller, "tab")
        const about = told(press(controller, "e"))
        expect(about).toMatch(/what this panel shows\n.{40,}[\s\S]*what to try\n {2}.{20,}/)
        const [, legend = ""] = about.split("what this panel shows")
        for (const line of legend.split("\n")) expect(line.length).toBeLessThanOrEqual(76)
        press(controller, "escape")
      }
    }
  })
})
