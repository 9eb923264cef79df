/** Tests of the header, headline and footer, which shorten their contents to fit. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { footer, header, headline } from "../../../../src/ui/panels/bars.ts"
import type { Scene } from "../../../../src/ui/scene.ts"
import type { DesignRunLabel } from "../../../../src/ui/session/earlier-runs.ts"
import { asciiOf } from "../../../../src/ui/terminal/glyphs.ts"
import { scenes } from "../scenes.ts"
import { paint, rowsOf, tokenAt, tokenOfText, withView } from "./paint.ts"

const opening = scenes["the opening"]().scene()
const lineOf = (panel: typeof header, scene: Scene, width: number): string =>
  rowsOf(paint(panel, scene, width, 1))[0] ?? ""

const designRun = (label: string, verdict: DesignRunLabel["verdict"], current = false): DesignRunLabel => ({
  label,
  brief: "1 choice",
  verdict,
  violatedAt: verdict === "violated" ? 2_865_760 : undefined,
  current,
})

const designRuns = [
  designRun("ack=local", "violated"),
  designRun("ack=memory", "unknown"),
  designRun("ack=quorum", "holds", true),
]
const widths = fc.integer({ min: 80, max: 250 })
const modes = ["live", "paused", "past", "replay", "working", "over"] as const

describe("the header", () => {
  it("shows the scenario and each design's verdict", () => {
    expect(lineOf(header, { ...opening, designRuns }, 140)).toBe(
      " SNOWGLOBE  ‖ PAUSED   replication/lost-write · seed 1 · 3 nodes 2 clients · 1×" +
        "          ack=local ✗ at 2.9 s │ ack=memory … │ ack=quorum ✔",
    )
  })

  it("drops details of the run first, then earlier designs, as the width shrinks", () => {
    const at = (width: number) => lineOf(header, { ...opening, designRuns }, width).replace(/ {2,}/g, "  ")
    expect(at(128)).toMatch(/lost-write · seed 1 · 1× {2}ack=local ✗ at 2\.9 s │/)
    expect(at(111)).toMatch(/lost-write · 1× {2}ack=local ✗ at 2\.9 s │/)
    expect(at(97)).toMatch(/lost-write · 1× {2}ack=local ✗ │ ack=memory … │ ack=quorum ✔$/)
    expect(at(88)).toMatch(/lost-write · 1× {2}ack=memory … │ ack=quorum ✔$/)
  })

  it("always fits the mode and the current design's verdict", async () => {
    const label = fc.constantFrom(
      "ack=local",
      "ack=quorum promote=latest",
      "default design",
      "backlog=unbounded read=any",
    )
    const verdict = fc.constantFrom("violated" as const, "holds" as const, "unknown" as const)
    const some = fc.array(fc.tuple(label, verdict), { minLength: 1, maxLength: 6 })
    await fc.assert(
      fc.property(some, widths, fc.constantFrom(...modes), fc.nat(3_600_000_000), (tried, width, mode, head) => {
        const shown = tried.map(([each, how], nth) => designRun(each, how, nth === tried.length - 1))
        // With a longer scenario name, 80 columns would only fit the brief form of the longest label.
        const scene = { ...opening, scenario: "replication/backlog", designRuns: shown, mode }
        const line = lineOf(header, { ...scene, head: opening.view.at + head }, width)
        const [last, how] = tried.at(-1) ?? ["", "unknown"]
        const glyph = { violated: "✗", holds: "✔", unknown: "…" }[how]
        expect(line).toMatch(new RegExp(`  (.* │ )?${last} ${glyph}( at 2\\.9 s)?$`))
        expect(line.length).toBeLessThan(width)
        expect(line).toMatch(/ [●‖▸…■] [A-Z]+/)
      }),
    )
  })

  it("distinguishes modes by colour and by glyph, even in ASCII", () => {
    const chips = modes.map((mode) => {
      const canvas = paint(header, { ...opening, mode }, 120, 1)
      return { glyph: rowsOf(canvas)[0]?.[12] ?? "", token: tokenAt(canvas, 12, 0) }
    })
    expect(chips.map(({ token }) => token)).toEqual(["ok", "warn", "info", "info", "accent", "dim"])
    const glyphs = chips.map(({ glyph }) => asciiOf(glyph.codePointAt(0) as number))
    // "past" and "paused" share a glyph, and differ in their text.
    expect(new Set(glyphs).size).toBe(5)
  })

  it("shows the rewind distance, the rerun's progress, the speed and a low frame rate", () => {
    const line = (more: Partial<Scene>) => lineOf(header, { ...opening, ...more }, 160)
    expect(line({ mode: "past", head: opening.view.at + 7_300_000 })).toContain("‖ PAST −7.3s ")
    expect(line({ mode: "working", progress: { share: 0.639, why: "" } })).toContain("… WORKING 63 % ")
    expect(line({ mode: "working", progress: { share: 0.05, why: "" } })).toContain("… WORKING  5 % ")
    expect(line({ speed: 64 })).toContain(" · 64×")
    expect(line({ reducedFps: 14.6 })).toContain(" · 15 fps")
    expect(line({})).not.toContain("fps")
  })

  it("colours each verdict", () => {
    const canvas = paint(header, { ...opening, designRuns }, 140, 1)
    expect(["✗ at", "… │", "✔"].map((text) => tokenOfText(canvas, text))).toEqual(["bad", "dim", "ok"])
    expect(["ack=local", "ack=quorum"].map((text) => tokenOfText(canvas, text))).toEqual(["dim", "strong"])
  })
})

describe("the headline", () => {
  const activeFaults = scenes["five nodes in a storm"]().scene().view.activeFaults

  it("shows the status and the question", () => {
    const canvas = paint(headline, opening, 120, 1)
    expect(rowsOf(canvas)[0]).toBe(" Acknowledged writes: 15. Press x. Can a crash lose saved writes?")
    expect(tokenOfText(canvas, "Press x")).toBe("accent")
    expect(tokenOfText(canvas, "Acknowledged")).toBe("plain")
  })

  it("shows the active faults by name or by count, depending on the width", () => {
    const line = (count: number, width: number) =>
      lineOf(headline, withView({ ...opening, question: "" }, { activeFaults: activeFaults.slice(0, count) }), width)
    expect(line(2, 120)).toMatch(/ {2}▲ isolate n2 · slow disk n1 ×20$/)
    expect(line(4, 120)).toMatch(/15\. +▲ isolate n2 · .* · latency n1→n3 \+80 ms$|▲ 4 active faults$/)
    expect(line(9, 200)).toMatch(/ {2}▲ 9 active faults$/)
    expect(line(1, 80)).toMatch(/ {2}▲ isolate n2$/)
    expect(line(0, 80)).toMatch(/15\.$/)
    expect(lineOf(headline, withView(opening, { activeFaults }), 80)).toMatch(/writes\? +▲ 9$/)
  })

  it("shows that faults have stopped", () => {
    expect(lineOf(headline, withView(opening, { activeFaults, faultsStopped: true }), 120)).toMatch(
      / {2}○ faults have stopped$/,
    )
  })
})

describe("the footer", () => {
  it("shows as many keys as fit, most useful first, and always help and quit", async () => {
    await fc.assert(
      fc.property(widths, (width) => {
        const line = lineOf(footer, opening, width)
        expect(line).toMatch(/^ space play {2}x crash {2}d designs .*\? help {2}q quit$/)
        expect(line.length).toBe(width - 1)
        const shown = line.trim().split(/ {2,}/)
        const all = opening.hints.map(({ keys, label }) => `${keys} ${label}`)
        for (const each of shown) expect(all).toContain(each)
      }),
    )
  })

  it("highlights keys and dims their labels", () => {
    const canvas = paint(footer, opening, 100, 1)
    expect(tokenOfText(canvas, "space")).toBe("mark")
    expect(tokenOfText(canvas, "play")).toBe("dim")
  })

  it("shows only the scene's hints", () => {
    expect(lineOf(footer, { ...opening, hints: [{ keys: "esc", label: "close" }] }, 80)).toBe(" esc close")
  })
})
