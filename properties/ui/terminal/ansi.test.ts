/** Tests of colour detection, palette conversion, theme contrast and the encoding of styles. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { type ColourLevel, colourLevel, paletteOf, themeOf, to16, to256 } from "../../../src/ui/terminal/ansi.ts"
import { hue, on, style, type Theme, type ThemeName, themes } from "../../../src/ui/terminal/theme.ts"
import { paletteColour } from "../../tools/pty.ts"
import { contrast } from "./contrast.ts"

const themeNames = Object.keys(themes) as readonly ThemeName[]
const levels = ["none", "16", "256", "truecolor"] as const satisfies readonly ColourLevel[]
const rgbs = fc.integer({ min: 0, max: 0xffffff })

const channels = (rgb: number): readonly number[] => [rgb >> 16, (rgb >> 8) & 0xff, rgb & 0xff]

const distance = (a: number, b: number): number =>
  channels(a).reduce((sum, channel, index) => sum + (channel - (channels(b)[index] ?? 0)) ** 2, 0)

describe("the colour depth", () => {
  const tty = { TERM: "xterm-256color" }
  it.each<readonly [ColourLevel, string, Readonly<Record<string, string>>, boolean, number]>([
    ["none", "NO_COLOR is set", { NO_COLOR: "1", COLORTERM: "truecolor", ...tty }, true, 24],
    ["truecolor", "NO_COLOR is empty, and so ignored", { NO_COLOR: "", COLORTERM: "truecolor" }, true, 24],
    ["none", "NO_COLOR contradicts FORCE_COLOR", { NO_COLOR: "1", FORCE_COLOR: "3" }, true, 24],
    ["none", "FORCE_COLOR is 0", { FORCE_COLOR: "0", COLORTERM: "truecolor" }, true, 24],
    ["none", "FORCE_COLOR is false", { FORCE_COLOR: "false" }, true, 24],
    ["16", "FORCE_COLOR is 1", { FORCE_COLOR: "1" }, false, 1],
    ["16", "FORCE_COLOR is empty", { FORCE_COLOR: "" }, false, 1],
    ["16", "FORCE_COLOR is true", { FORCE_COLOR: "true" }, false, 1],
    ["256", "FORCE_COLOR is 2", { FORCE_COLOR: "2" }, false, 1],
    ["truecolor", "FORCE_COLOR is 3", { FORCE_COLOR: "3", TERM: "dumb" }, false, 1],
    ["none", "there is no terminal", { COLORTERM: "truecolor" }, false, 24],
    ["none", "the terminal is dumb", { TERM: "dumb", COLORTERM: "truecolor" }, true, 24],
    ["truecolor", "COLORTERM says truecolor", { COLORTERM: "truecolor", ...tty }, true, 4],
    ["truecolor", "COLORTERM says 24bit", { COLORTERM: "24bit" }, true, 4],
    ["truecolor", "TERM ends in -direct", { TERM: "xterm-direct" }, true, 4],
    ["truecolor", "Node reports 24 bits", { TERM: "xterm" }, true, 24],
    ["256", "Node reports 8 bits", { TERM: "xterm" }, true, 8],
    ["256", "TERM says 256", tty, true, 4],
    ["16", "COLORTERM says something else", { TERM: "xterm", COLORTERM: "yes" }, true, 4],
    ["none", "Node reports 1 bit", { TERM: "vt100" }, true, 1],
  ])("is %s if %s", (level, _, env, isTTY, depth) => {
    expect(colourLevel(env, isTTY, () => depth)).toBe(level)
  })
})

it("Node's colour detection is skipped if the environment decides", () => {
  const mustNotBeCalled = (): never => {
    throw new Error("asked")
  }
  for (const env of [{ NO_COLOR: "1", FORCE_COLOR: "1" }, { FORCE_COLOR: "1" }, { COLORTERM: "truecolor" }]) {
    expect(() => colourLevel(env, true, mustNotBeCalled)).not.toThrow()
  }
})

describe("palette conversion", () => {
  it("to 256 colours picks the nearest cube colour or grey", async () => {
    const nearest = (rgb: number): number =>
      Math.min(...Array.from({ length: 240 }, (_, index) => distance(rgb, paletteColour(16 + index))))
    await fc.assert(
      fc.property(rgbs, (rgb) => {
        expect(distance(rgb, paletteColour(to256(rgb)))).toBe(nearest(rgb))
      }),
    )
  })

  it("to 256 colours preserves palette colours", () => {
    for (let index = 16; index < 256; index++) {
      expect(paletteColour(to256(paletteColour(index)))).toBe(paletteColour(index))
    }
  })

  it("to 16 colours keeps the hue, and maps every grey to bright black", () => {
    expect([0xff0000, 0xffff00, 0x00ff00, 0x00ffff, 0x0000ff, 0xff00ff].map(to16)).toEqual([91, 93, 92, 96, 94, 95])
    expect([0x800000, 0x808000, 0x008000, 0x008080, 0x000080, 0x800080].map(to16)).toEqual([31, 33, 32, 36, 34, 35])
    expect([0x000000, 0x444444, 0x7f8da3, 0xffffff].map(to16)).toEqual([90, 90, 90, 90])
    expect([0xff0040, 0xff00a0].map(to16)).toEqual([91, 95])
  })
})

describe.each(themeNames)("the %s theme", (theme) => {
  const { background, foreground, colours }: Theme = themes[theme]

  it("has enough contrast between each colour and the background", () => {
    const lines = ["faint", "border"]
    for (const [token, colour] of [...Object.entries(colours), ["plain", foreground] as const]) {
      // The tests of the views check the text on these backgrounds.
      if (/^(band|panel|note)$|Fill/.test(token)) continue
      for (const shown of [colour, paletteColour(to256(colour))])
        for (const behind of [background, theme === "dark" ? 0x000000 : 0xffffff])
          expect.soft(contrast(shown, behind), token).toBeGreaterThanOrEqual(lines.includes(token) ? 1.4 : 4.5)
    }
  })

  it.each(["16", "256", "truecolor"] as const)("distinguishes states in %s colours", (level) => {
    const { textProps } = paletteOf({ theme, level })
    const states = ["plain", "ok", "warn", "bad", "info", "accent", "dim"] as const
    const looks = states.map((role) => textProps(role).color)
    expect(new Set(looks).size).toBe(states.length)
  })

  it("has eight different hues", () => {
    const hues = Array.from({ length: 16 }, (_, ordinal) => hue(ordinal))
    expect(new Set(hues.map((token) => colours[token as "hue1"])).size).toBe(8)
    expect(hues.slice(8)).toEqual(hues.slice(0, 8))
  })
})

it.each<readonly [ThemeName, Readonly<Record<string, string>>, number | undefined]>([
  ["dark", {}, undefined],
  ["light", {}, 0xfdf6e3],
  ["dark", {}, 0x0000ff],
  ["light", { COLORFGBG: "0;default;15" }, undefined],
  ["dark", { COLORFGBG: "15;0" }, undefined],
  ["dark", { COLORFGBG: "0;15" }, 0x002b36],
  ["dark", { SNOWGLOBE_THEME: "dark" }, 0xffffff],
  ["light", { SNOWGLOBE_THEME: "light" }, 0],
])("the theme is %s with %j and the background %s", (theme, env, background) => {
  expect(themeOf(env, background)).toBe(theme)
})

describe("a palette", () => {
  it("shows backgrounds only with 256 colours or more, and never behind the terminal's own foreground", () => {
    const sequences = levels.map((level) => paletteOf({ theme: "dark", level }).sgr(on(0, "badFill")).slice(2))
    expect(sequences).toEqual(["0m", "0m", "0;38;5;188;48;5;88m", "0;38;2;203;213;225;48;2;150;47;47m"])
  })

  it("uses faint and bold instead of colours on a monochrome terminal", () => {
    const { sgr } = paletteOf({ theme: "dark", level: "none" })
    const roles = ["plain", "ok", "dim", "border", "focus", "bad"] as const
    expect(roles.map((role) => sgr(style(role)).slice(2))).toEqual(["0m", "0m", "0;2m", "0;2m", "0;1m", "0;1m"])
  })
})
