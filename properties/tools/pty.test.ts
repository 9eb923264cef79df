/** Tests the conversion of xterm's palette indexes to RGB. */
import { describe, expect, it } from "vitest"
import { paletteColour } from "./pty.ts"

describe("xterm's 256 colours", () => {
  it.each([
    [9, 0xff0000],
    [16, 0x000000],
    [21, 0x0000ff],
    [46, 0x00ff00],
    [110, 0x87afd7],
    [196, 0xff0000],
    [231, 0xffffff],
    [232, 0x080808],
    [255, 0xeeeeee],
  ])("%i is %i", (index, rgb) => {
    expect(paletteColour(index)).toBe(rgb)
  })
})
