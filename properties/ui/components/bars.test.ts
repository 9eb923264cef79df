/** Tests of the header, the timeline and the keys, which shorten their contents to fit. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { Bar } from "../../../src/ui/components/bar.tsx"
import { Header } from "../../../src/ui/components/header.tsx"
import { KeyBar } from "../../../src/ui/components/key-bar.tsx"
import { Timeline } from "../../../src/ui/components/timeline.tsx"
import type { Scene } from "../../../src/ui/scene.ts"
import { canvasOf } from "../../tools/ink-frame.ts"
import { press, scenes } from "../scenes.ts"
import { paint, tokenAt, tokenOfText } from "./paint.ts"

const [opening, broken] = [scenes["the opening"]().scene(), scenes["just broken"]().scene()]
const lineOf = (component: typeof Header, scene: Scene, width: number): string =>
  paint(component, scene, width, 1).toString()
const widths = fc.integer({ min: 80, max: 250 })

describe("the header", () => {
  const designRuns = [
    { label: "ack=local", verdict: "violated", violatedAt: 1, current: false },
    { label: "ack=quorum promote=fenced", verdict: "holds", violatedAt: undefined, current: true },
  ] as const

  it("leaves out the earlier design first, and then shortens the verdict", () => {
    const at = (width: number) => lineOf(Header, { ...opening, designRuns }, width).replace(/ +/g, " ")
    expect(at(120)).toBe(
      " SNOWGLOBE replication/lost-write ack=quorum promote=fenced (before: ack=local ✗) ✔ holds so far",
    )
    expect(at(80)).toMatch(/lost-write ack=quorum promote=fenced ✔ (holds )?so far$/)
  })

  it.each(["live", "over"] as const)("has no check mark above a tally of lost data, while the run is %s", (mode) => {
    expect(lineOf(Header, { ...broken, statuses: opening.statuses, mode }, 120)).toMatch(
      /\? \d+ lost, but no violation/,
    )
  })

  it("shows the verdict at the displayed time, at any width and with any name", async () => {
    await fc.assert(
      fc.property(widths, fc.integer({ min: 1, max: 50 }), (width, length) => {
        const scenario = "s".repeat(length)
        expect(lineOf(Header, { ...broken, scenario }, width)).toMatch(/s .* ✗ (acknowledged-writes-survive|violated)/)
      }),
    )
    expect(tokenOfText(paint(Header, broken, 120, 1), "✗")).toBe("bad")
    expect(lineOf(Header, press(scenes["just broken"](), "left").scene(), 120)).toContain("✔ holds so far")
    const conclusion = { outcome: "holds", clause: "", headline: "✔ 9 invariants hold", details: [] } as const
    expect(lineOf(Header, { ...opening, mode: "over", conclusion }, 120)).toContain("✔ 9 invariants hold")
  })
})

it("the timeline marks the fault, has the colour of the tally, and maps its columns to times", () => {
  const canvas = paint(Timeline, broken, 120, 1)
  const [fault = 0, now = 0] = ["▲", "●"].map((glyph) => canvas.toString().indexOf(glyph))
  expect(Math.abs(((fault - 0.5) / 102) * broken.horizon - 1_900_000)).toBeLessThan(70_000)
  expect([2, now - 1, now + 1].map((x) => tokenAt(canvas, x, 0))).toEqual(["ok", "warn", "faint"])
  expect(lineOf(Timeline, { ...broken, speed: 1 / 8 }, 80)).toMatch(/ 1\/8× ‖ 2\.87 s$/)
})

it("the footer shows as many keys as fit, and always those of the first minute", async () => {
  await fc.assert(
    fc.property(widths, (width) => {
      const line = canvasOf(KeyBar, { hints: opening.hints, width, height: 1 }).toString()
      expect(line).toMatch(/^ space play .*x crash .*d designs .*\? help {2}q quit$/)
      expect(line.length).toBe(width - 1)
      const all = opening.hints.map(({ keys, label }) => `${keys} ${label}`)
      for (const each of line.trim().split(/ {2,}/)) expect(all).toContain(each)
    }),
  )
})

it("a bar fills its width, and gives each part that is not 0 at least one cell", async () => {
  await fc.assert(
    fc.property(fc.nat(500), fc.nat(500), (ok, bad) => {
      const shares = [
        [ok / 1000, "ok"],
        [bad / 1000, "bad"],
      ] as const
      const bar = canvasOf(Bar, { width: 20, height: 1, glyph: "■", shares }, "none").toString()
      expect(bar).toMatch(new RegExp(`^(?=.{20}$)${ok > 0 ? "█+" : ""}${bad > 0 ? "✗+" : ""}·*$`))
      expect(Math.abs(bar.replaceAll("·", "").length - (ok + bad) / 50)).toBeLessThan(2)
    }),
  )
})
