/** Tests of the header, the timeline and the keys, which shorten their contents to fit. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { header, paintHints, timeAt, timeline } from "../../../../src/ui/panels/bars.ts"
import type { Panel } from "../../../../src/ui/panels/panel.ts"
import type { Scene } from "../../../../src/ui/scene.ts"
import { press, scenes } from "../scenes.ts"
import { paint, tokenAt, tokenOfText } from "./paint.ts"

const [opening, broken] = [scenes["the opening"]().scene(), scenes["just broken"]().scene()]
const lineOf = (panel: Panel, scene: Scene, width: number): string => paint(panel, scene, width, 1).toString()
const widths = fc.integer({ min: 80, max: 250 })

describe("the header", () => {
  const designRuns = [
    { label: "ack=local", verdict: "violated", violatedAt: 1, current: false },
    { label: "ack=quorum promote=fenced", verdict: "holds", violatedAt: undefined, current: true },
  ] as const

  it("leaves out the earlier design first, and then shortens the verdict", () => {
    const at = (width: number) => lineOf(header, { ...opening, designRuns }, width).replace(/ +/g, " ")
    expect(at(120)).toBe(
      " SNOWGLOBE replication/lost-write ack=quorum promote=fenced (before: ack=local ✗) ✔ holds so far",
    )
    expect(at(80)).toMatch(/lost-write ack=quorum promote=fenced ✔ (holds )?so far$/)
  })

  it("shows the verdict at the displayed time, at any width and with any name", async () => {
    await fc.assert(
      fc.property(widths, fc.integer({ min: 1, max: 50 }), (width, length) => {
        const scenario = "s".repeat(length)
        expect(lineOf(header, { ...broken, scenario }, width)).toMatch(/s .* ✗ (acknowledged-writes-survive|violated)/)
      }),
    )
    expect(tokenOfText(paint(header, broken, 120, 1), "✗")).toBe("bad")
    expect(lineOf(header, press(scenes["just broken"](), "left").scene(), 120)).toContain("✔ holds so far")
    expect(lineOf(header, { ...opening, mode: "over" }, 120)).toContain("✔ invariants hold")
  })
})

it("the timeline marks the fault, has the colour of the tally, and maps its columns to times", () => {
  const canvas = paint(timeline, broken, 120, 1)
  const [fault = 0, now = 0] = ["▲", "●"].map((glyph) => canvas.toString().indexOf(glyph))
  expect(Math.abs(timeAt(broken, 120, fault) - 1_900_000)).toBeLessThan(70_000)
  expect([2, now - 1, now + 1].map((x) => tokenAt(canvas, x, 0))).toEqual(["ok", "warn", "faint"])
  expect(lineOf(timeline, { ...broken, speed: 1 / 8 }, 80)).toMatch(/ 1\/8× ‖ 2\.87 s$/)
})

it("the footer shows as many keys as fit, and always those of the first minute", async () => {
  const footer: Panel = (canvas, { hints }) => paintHints(canvas, hints)
  await fc.assert(
    fc.property(widths, (width) => {
      const line = lineOf(footer, opening, width)
      expect(line).toMatch(/^ space play .*x crash .*d designs .*\? help {2}q quit$/)
      expect(line.length).toBe(width - 1)
      const all = opening.hints.map(({ keys, label }) => `${keys} ${label}`)
      for (const each of line.trim().split(/ {2,}/)) expect(all).toContain(each)
    }),
  )
})
