/** Helpers that format the lines of a page to fit the smallest terminal. */
import { wrapHard } from "#simulator/text"
import type { StyledLine } from "../scene.ts"

/** The width of a page in an 80-column terminal. */
export const pageWidth = 76

export const heading = (text: string): StyledLine => ({ text, look: "mark" })

/** Wraps text to the page width, with an indent. */
export const prose = (text: string, indent = 0): readonly string[] =>
  wrapHard(text, pageWidth - indent).map((line) => `${" ".repeat(indent)}${line}`)
