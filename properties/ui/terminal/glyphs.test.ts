/** Tests that every glyph of the UI is one column wide, and that ASCII fallbacks keep states distinct. */
import xterm from "@xterm/headless"
import stringWidth from "string-width"
import { describe, expect, it } from "vitest"
import { widthOf } from "#simulator/text"
import { asciiOf, codeOf, glyphs, heights } from "../../../src/ui/terminal/glyphs.ts"

const ascii = (glyph: string): string => String.fromCodePoint(asciiOf(codeOf(glyph)))
const hasFallback = (code: number): boolean => asciiOf(code) !== codeOf("?")
const entering = Array.from({ length: 0x11000 }, (_, each) => each).filter(hasFallback)

describe("the glyphs with a fallback", () => {
  it("take one column each", async () => {
    const terminal = new xterm.Terminal({ cols: entering.length + 1, rows: 1, allowProposedApi: true })
    await new Promise<void>((resolve) => terminal.write(String.fromCodePoint(...entering), resolve))
    expect(entering.length).toBeGreaterThan(150)
    expect(terminal.buffer.active.cursorX).toBe(entering.length)
    const line = terminal.buffer.active.getLine(0)
    expect(entering.filter((each, column) => line?.getCell(column)?.getCode() !== each)).toEqual([])
  })

  it("take one column each in Ink's layout", () => {
    expect(entering.filter((each) => stringWidth(String.fromCodePoint(each)) !== 1)).toEqual([])
  })

  it("include the UI's glyphs", () => {
    const own = [...Object.values(glyphs), ...heights, ..."╭╮╰╯│─━┃×±−µ≤"]
    expect(own.filter((glyph) => glyph !== "?" && !hasFallback(codeOf(glyph)))).toEqual([])
  })
})

it("a text has the same width in a layout as in Ink", () => {
  const all = Array.from({ length: 0x2800 }, (_, each) => String.fromCodePoint(each)).filter((each) =>
    /\P{C}/u.test(each),
  )
  expect(all.filter((each) => !/[\u2028\u2029]/.test(each) && widthOf(each) !== stringWidth(each))).toEqual([])
})

describe("in ASCII", () => {
  it("every cell is printable", () => {
    expect(entering.map(asciiOf).filter((each) => each < 0x20 || each > 0x7e)).toEqual([])
  })

  it("states keep different marks", () => {
    const states = [glyphs.alive, glyphs.idle, glyphs.down, glyphs.holds, glyphs.unknown, glyphs.cursor, glyphs.paused]
    expect(new Set(states.map(ascii)).size).toBe(states.length)
  })

  it("timeline marks differ from each other and from the bars", () => {
    const marks = [glyphs.fault, glyphs.cure, glyphs.violated, glyphs.now, ...heights]
    expect(new Set(marks.map(ascii)).size).toBe(marks.length)
  })

  it("borders and bars keep their shape, and accented letters become ?", () => {
    expect(Array.from("╭─╮│╰╯━─▸→é", ascii).join("")).toBe("+-+|++=->>?")
  })
})
