/**
 * Tests of the screenshots: text sits on its cells, font-dependent glyphs become shapes, and an animation shows the right frame at
 * every time.
 */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { Canvas } from "../../src/ui/terminal/canvas.ts"
import { glyphs, heights } from "../../src/ui/terminal/glyphs.ts"
import { type Style, style } from "../../src/ui/terminal/theme.ts"
import { shapeOf } from "../tools/screenshots/glyphs.ts"
import { renderSvg } from "../tools/screenshots/terminal.ts"

const still = (canvas: Canvas): string => renderSvg([{ canvas, millis: 0 }], "snowglobe")

const canvases = fc
  .array(
    fc.record({
      x: fc.integer({ min: 0, max: 18 }),
      y: fc.integer({ min: 0, max: 4 }),
      text: fc.string({
        unit: fc.constantFrom("a", "b", " ", "<", "&", ">", '"', "→", "é", "━", "✔", "█"),
        maxLength: 20,
      }),
      id: fc.constantFrom<Style>(
        "ok",
        "plain",
        style("bad", "bold"),
        style("mark", "inverse"),
        style("dim", "underline"),
      ),
    }),
    { maxLength: 8 },
  )
  .map((strokes) => {
    const canvas = new Canvas(20, 5)
    for (const { x, y, text, id } of strokes) canvas.text(x, y, text, id)
    return canvas
  })

const number = (found: string | undefined): number => Number(found ?? Number.NaN)

const unescaped = (text: string): string =>
  text.replaceAll("&lt;", "<").replaceAll("&gt;", ">").replaceAll("&quot;", '"').replaceAll("&amp;", "&")

/** Each text character in an SVG, with its column and row. */
const textIn = (svg: string): readonly string[] =>
  Array.from(svg.matchAll(/<text x="(\d+)" y="([\d.]+)" textLength="(\d+)">([^<]*)<\/text>/g)).flatMap(
    ([, x, y, length, text = ""]) => {
      const characters = Array.from(unescaped(text))
      expect(number(length)).toBe(9 * characters.length)
      return characters
        .map((character, index) => `${number(x) / 9 + index} ${(number(y) - 13.5) / 18} ${character}`)
        .filter((where) => !where.endsWith("  "))
    },
  )

describe("a still SVG", () => {
  it("has each character of the canvas once, at its cell, and no other text", async () => {
    await fc.assert(
      fc.property(canvases, (canvas) => {
        const expected = canvas
          .toString()
          .split("\n")
          .flatMap((row, y) => Array.from(row, (glyph, x) => ({ glyph, where: `${x} ${y} ${glyph}` })))
          .filter(({ glyph }) => glyph !== " " && shapeOf(glyph) === undefined)
          .map(({ where }) => where)
        expect(textIn(still(canvas)).toSorted()).toEqual(expected.toSorted())
      }),
    )
  })

  it("draws every terminal glyph as a shape, except those that all fonts have", () => {
    const drawn = [...Object.values(glyphs), ...heights, ..."╭╮╰╯│┌┐└┘├┤┬┴┼┏┓┗┛▀╌"].filter(
      (glyph) => shapeOf(glyph) === undefined,
    )
    expect(new Set(drawn)).toEqual(new Set(["…", "→", "↑"]))
  })

  it("draws a bar as one line, and a block from the bottom", () => {
    const canvas = new Canvas(8, 1)
    canvas.text(0, 0, "━━", "ok")
    canvas.text(2, 0, "──", "faint")
    canvas.text(4, 0, "▄▄")
    const svg = still(canvas)
    expect(svg).toContain('<path class="ok heavy" d="M0 9h18"/>')
    expect(svg).toContain('<path class="faint thin" d="M18 9h18"/>')
    expect(svg).toContain('<path class="plain fill" d="M36 9h18v9h-18z"/>')
  })

  it("splits text at 2 spaces or a change of style, but not at 1 space", () => {
    const canvas = new Canvas(12, 1)
    canvas.text(0, 0, "a b  c", "ok")
    canvas.text(6, 0, "d", "bad")
    const svg = still(canvas)
    expect(Array.from(svg.matchAll(/textLength="\d+">([^<]*)</g), ([, text]) => text)).toEqual(["a b", "c", "d"])
    expect(svg).toContain('<g class="bad"><text x="54" y="13.5" textLength="9">d</text></g>')
  })

  it("draws inverse text in the window's colour on a filled background", () => {
    const canvas = new Canvas(12, 1)
    canvas.text(1, 0, " a ", style("mark", "inverse", "bold"))
    canvas.put(6, 0, "b", style("mark", "inverse"))
    const svg = still(canvas)
    expect(svg).toContain('<path class="mark fill" d="M9 0h27v18h-27zM54 0h9v18h-9z"/>')
    expect(svg).toContain('<g class="on b"><text x="9" y="13.5" textLength="27"> a </text>')
  })

  it("supports light and dark themes, and has an escaped title for screen readers", () => {
    const svg = renderSvg([{ canvas: new Canvas(120, 40), millis: 0 }], "<snow & globe>")
    expect(svg).toContain('viewBox="0 0 1104 766"')
    expect(svg).toMatch(/--ground: #fbfcfe.*@media screen and \(prefers-color-scheme: dark\).*--ground: #0b1016/s)
    expect(svg).toContain("<title>&lt;snow &amp; globe&gt;</title>")
    expect(svg).not.toContain("<snow")
  })

  it("of a full screen is smaller than 200 KB", () => {
    const canvas = new Canvas(120, 40)
    for (let y = 0; y < 40; y++) {
      for (let x = 0; x < 120; x += 6) canvas.text(x, y, "word1", x % 12 === 0 ? "ok" : "bad")
    }
    canvas.fill({ x: 30, y: 5, width: 40, height: 20 }, "●", "faint")
    expect(still(canvas).length).toBeLessThan(200_000)
  })
})

/** The keyframe declaration that applies to a class at a time in milliseconds. */
const ruleAt = (svg: string, name: string, instant: number): string => {
  const [, whole] = new RegExp(`\\.${name}\\{[^}]*animation:${name} (\\d+)ms`).exec(svg) ?? []
  const [, turns = ""] = new RegExp(`@keyframes ${name}\\{((?:[^{}]*\\{[^}]*\\})*)\\}`).exec(svg) ?? []
  const steps = [...turns.matchAll(/([\d.]+)%\{([^}]*)\}/g)]
  return steps.findLast(([, share]) => (Number(share) * Number(whole)) / 100 <= instant + 0.5)?.[2] ?? ""
}

/** The texts that are visible at a time in milliseconds. */
const seenAt = (svg: string, instant: number): readonly string[] =>
  svg
    .replace(/<g class="(v\d+)">(.*?<\/g>)<\/g>/g, (_, name: string, inside: string) =>
      ruleAt(svg, name, instant) === "visibility:visible" ? inside : "",
    )
    .match(/(?<=textLength="\d+">)[^<]*/g) ?? []

describe("an animated SVG", () => {
  const frame = (text: string): Canvas => {
    const canvas = new Canvas(20, 2)
    canvas.text(0, 0, "stays", "ok")
    canvas.text(8, 0, text, "bad")
    return canvas
  }

  it("shows the right frame at every time, and draws unchanged text once", async () => {
    const frames = fc.array(
      fc.record({ text: fc.constantFrom("one", "two", "three", ""), millis: fc.integer({ min: 50, max: 900 }) }),
      { minLength: 1, maxLength: 12 },
    )
    await fc.assert(
      fc.property(frames, (specs) => {
        const svg = renderSvg(
          specs.map(({ text, millis }) => ({ canvas: frame(text), millis })),
          "film",
        )
        expect(svg.split(">stays<")).toHaveLength(2)
        let start = 0
        for (const { text, millis } of specs) {
          expect(seenAt(svg, start + millis / 2)).toEqual(["stays", ...(text === "" ? [] : [text])])
          start += millis
        }
      }),
    )
  })

  it("shows its last frame under reduced motion", () => {
    const svg = renderSvg(
      ["one", "two"].map((text) => ({ canvas: frame(text), millis: 100 })),
      "film",
    )
    expect(svg).toMatch(/\.v0\{visibility:hidden;.*\.v1\{visibility:visible;/s)
    expect(svg).toMatch(/@media \(prefers-reduced-motion: reduce\) \{\s+\[class\] \{\s+animation: none;\s+\}\s+\}/)
  })
})
