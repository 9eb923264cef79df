/**
 * A report cut to what a slide can hold: the picture, the reasons, and what would have saved it. What had to hold, which design
 * broke it and how it is repaired is said by whoever shows the slide.
 */

import { asciiOnly } from "#run"
import { printable } from "#text"
import { ordinaryWidth } from "./analysis/space-time-diagram.ts"
import { leastDetail, painted, type ReportOptions, Teller } from "./format.ts"
import type { Report } from "./report.ts"

const ordinaryHeight = 21
/** The head of the picture, its legend, and the note on what is left out. */
const around = 3

/** Four reasons: in full if the picture has room beside them, else a line for each. */
const detailLevels = [2, 1].map((lines) => ({ ...leastDetail, reasons: 4, lines }))

export const formatSlide = (report: Report, options: Omit<ReportOptions, "version"> = {}): readonly string[] => {
  const { width = ordinaryWidth, height = ordinaryHeight, ascii, colour } = options
  const { nearest, diagram } = report
  const slides = detailLevels.map((detail) => {
    const teller = new Teller(report, width, detail)
    const passes = nearest === undefined ? [] : teller.section("NEAREST", `The run passes if ${nearest.change}.`, 1)
    const below = ["", ...teller.why(), ...passes]
    const room = height - around - below.length
    return { room, lines: () => [...teller.diagram(room), ...below] }
  })
  const lines = (slides.find(({ room }) => room >= diagram.rows.length) ?? slides.at(-1))?.lines().map(printable) ?? []
  const drawn = ascii === true ? asciiOnly(lines) : lines
  return colour === true ? drawn.map(painted) : drawn
}
