/** Tests of the invariants panel: order, counts and descriptions. */
import { describe, expect, it } from "vitest"
import { Invariants } from "../../../src/ui/components/invariants.tsx"
import type { Scene } from "../../../src/ui/scene.ts"
import type { InvariantStatus } from "../../../src/ui/session/session.ts"
import { scenes } from "../scenes.ts"
import { paint, rowsOf, tokenOfText } from "./paint.ts"

const statusOf = (
  name: string,
  state: InvariantStatus["state"],
  more: Partial<InvariantStatus> = {},
): InvariantStatus => ({
  name,
  kind: "always",
  description: `What ${name} invariants.`,
  state,
  reason: undefined,
  untolerated: undefined,
  violatedAt: state === "broken" ? 2_865_760 : undefined,
  testedAt: state === "untested" ? undefined : 1_000_000,
  exercised: state === "holds" ? 1284 : 0,
  isAbout: false,
  ...more,
})

const scene: Scene = {
  ...scenes["the opening"]().scene(),
  statuses: [
    statusOf("mango", "broken", { reason: "n1 lost it" }),
    statusOf("lemon", "broken"),
    statusOf("zebra", "holds"),
    statusOf("apple", "untested", { reason: "w16 has not returned" }),
    statusOf("berry", "holds"),
  ],
}

const lines = (width: number, height: number): readonly string[] =>
  rowsOf(paint(Invariants, scene, width, height))
    .slice(1, -1)
    .map((row) => row.slice(1, -1).trim())

describe("the invariants", () => {
  it("are listed in the scene's order, with a status and a note", () => {
    expect(lines(40, 9).filter((line) => line !== "")).toEqual([
      expect.stringMatching(/^▸✗ mango +at 2\.866 s$/),
      "n1 lost it",
      expect.stringMatching(/^✗ lemon +at 2\.866 s$/),
      expect.stringMatching(/^✔ zebra +1,284×$/),
      expect.stringMatching(/^… apple +not checked yet$/),
      expect.stringMatching(/^✔ berry +1,284×$/),
    ])
  })

  it("are counted in the badge in red if one is violated", () => {
    const canvas = paint(Invariants, scene, 70, 12)
    expect(rowsOf(canvas)[0]).toContain("2 violated, 2 hold, 1 not checked yet")
    expect(tokenOfText(canvas, "2 violated")).toBe("bad")
    const whole = paint(Invariants, { ...scene, statuses: [statusOf("zebra", "holds")] }, 40, 12)
    expect(rowsOf(whole)[0]).toContain("1 hold")
    expect(tokenOfText(whole, "1 hold")).toBe("dim")
  })

  it("show their description, violation or pending condition if all fit, and else that of the selected one", () => {
    expect(lines(60, 12)).toEqual([
      expect.stringMatching(/^▸✗ mango/),
      "n1 lost it",
      expect.stringMatching(/^✗ lemon/),
      "What lemon invariants.",
      expect.stringMatching(/^✔ zebra/),
      "What zebra invariants.",
      expect.stringMatching(/^… apple/),
      "w16 has not returned",
      expect.stringMatching(/^✔ berry/),
      "What berry invariants.",
    ])
    expect(lines(60, 11).join("\n")).not.toContain("invariants")
  })

  it("drop their note before truncating their name", () => {
    const long = { ...scene, statuses: [statusOf("acknowledged-writes-survive", "broken")] }
    const row = rowsOf(paint(Invariants, long, 33, 9))[1] ?? ""
    expect(row).toBe("│▸✗ acknowledged-writes-survive │")
    expect(tokenOfText(paint(Invariants, long, 33, 9), "acknowledged")).toBe("bad")
  })
})
