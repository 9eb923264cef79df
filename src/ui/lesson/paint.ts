/** Paints a lesson: its run or its card, with the text next to it or, on a small terminal, below it. */

import { blankLine, formatStepName, type TutorLine } from "#lessons"
import { describeFault } from "#run"
import { plural, wrapHard } from "#text"
import { paintHints } from "../panels/bars.ts"
import { firstThatFits } from "../panels/format.ts"
import { paintOverlay } from "../panels/overlays.ts"
import type { Scene } from "../scene.ts"
import { bodyOf, paintBody, paintCardSide } from "../screen.ts"
import { Canvas, columnsOf, type Rect } from "../terminal/canvas.ts"
import { glyphs } from "../terminal/glyphs.ts"
import { style } from "../terminal/theme.ts"
import { paintProblem } from "../views/card.ts"

import type { Guide, LessonScene } from "./guide.ts"

/** The minimum width for placing the text next to the board, in columns. */
const minWideColumns = 110
/** The width of the text next to the board, and its height below it. */
const textWidth = 42
const textHeight = 9
/** The width of a page that has only text. */
const maxTextColumns = 90

interface LessonLayout {
  readonly isWide: boolean
  readonly stage: Rect
  readonly text: Rect
}

/** `textRows` includes the rule above the text, and applies to a narrow screen. */
const layoutOf = ({ width, height }: Canvas, textRows: number): LessonLayout => {
  const [top, bottom] = [2, height - 2]
  if (width >= minWideColumns)
    return {
      isWide: true,
      stage: { x: 0, y: top, width: width - textWidth - 2, height: bottom - top },
      text: { x: width - textWidth, y: top, width: textWidth - 1, height: bottom - top },
    }
  return {
    isWide: false,
    stage: { x: 0, y: 1, width, height: bottom - textRows },
    text: { x: 1, y: bottom - textRows + 2, width: width - 2, height: textRows - 1 },
  }
}

/** Whether a line is a multiple-choice option. */
export const isOption = ({ lead = "" }: TutorLine): boolean => /^[a-z]$/.test(lead)

/** Paints options in as few rows as possible. */
const paintOptions = (canvas: Canvas, top: number, options: readonly TutorLine[]): number => {
  let [x, y] = [0, top]
  for (const { lead = "", text, look } of options) {
    const width = columnsOf(text) + 3
    if (x > 0 && x + width > canvas.width) [x, y] = [0, y + 1]
    canvas.text(x, y, lead, "mark")
    x += 8 + canvas.text(x + 3, y, text, look)
  }
  return y + 1
}

/** Returns the width of the widest line prefix before the next gap. */
const prefixWidth = (lines: readonly TutorLine[]): number => {
  const end = lines.indexOf(blankLine)
  return Math.max(0, ...lines.slice(0, end < 0 ? lines.length : end).map(({ lead = "" }) => columnsOf(lead) + 2))
}

/** Wraps text, and keeps each number on the line of its unit. A private-use character stands in for the space between them. */
const wrapWithUnits = (text: string, width: number): readonly string[] =>
  wrapHard(text.replace(/(?<=\d) (?=m?s\b|%)/g, "\ue000"), width).map((line) => line.replaceAll("\ue000", " "))

/** Returns the number of rows that the lines take, which may be more than the canvas has. */
export const paintLines = (canvas: Canvas, lines: readonly TutorLine[], isWide: boolean): number => {
  const options = isWide ? [] : lines.filter(isOption)
  const others = lines.filter((line) => !options.includes(line))
  let y = 0
  let left = 0
  for (const [nth, { lead, text, look = "plain", isInline }] of others.entries()) {
    // Align the text of all prefixed lines between two gaps.
    if (nth === 0 || others[nth - 1] === blankLine) left = prefixWidth(others.slice(nth))
    if (text === "") {
      if (isWide) y++
      continue
    }
    if (isInline === true && lead !== undefined) {
      const top = y
      for (const line of wrapWithUnits(`${lead} ${text}`, canvas.width)) canvas.text(0, y++, line, look)
      canvas.text(0, top, lead, "mark")
      continue
    }
    const x = lead === undefined ? 0 : left
    if (lead !== undefined) canvas.text(0, y, lead, look === "plain" ? "mark" : look)
    for (const line of wrapWithUnits(text, canvas.width - x)) canvas.text(x, y++, line, look)
  }
  return options.length === 0 ? y : paintOptions(canvas, y, options)
}

/** Returns the number of rows that lines need below a picture. */
const rowsOf = (lines: readonly TutorLine[], width: number): number => paintLines(new Canvas(width, 1), lines, false)

/**
 * Paints the run. After a violation, that is the problem side of its card. A default card does not replace a view, because
 * its sequence diagram cannot show an imbalance or an overload.
 */
export const paintRun = (canvas: Canvas, scene: Scene): void => {
  const { width, height } = canvas
  const { card } = scene.card ?? {}
  if (card !== undefined && (card.question !== "" || scene.page !== "view")) {
    canvas.within({ x: 1, y: 0, width: width - 2, height }).paintCached(paintProblem, card)
    return
  }
  paintBody(canvas, scene)
}

export const paintTitle = (canvas: Canvas, { step, title, scene, summary }: LessonScene): void => {
  const chip = canvas.text(0, 0, ` ${formatStepName(step)} `, style("accent", "inverse", "bold"))
  const taken = chip + 1 + canvas.text(chip + 1, 0, title, "strong")
  if (summary !== undefined) return
  const faults = scene.view.activeFaults.map(({ fault }) => `${glyphs.fault} ${describeFault(fault)}`)
  const room = canvas.width - taken - 3
  const count = faults.length === 0 ? "" : `${glyphs.fault} ${plural(faults.length, "fault")}`
  canvas.right(canvas.width - 1, 0, firstThatFits([faults.join("  "), count, ""], room), "bad")
}

/** The last step shows the whole card above its text. */
const paintSummary = (canvas: Canvas, lines: readonly TutorLine[], summary: NonNullable<Scene["card"]>): void => {
  const { width, height } = canvas
  const rows = rowsOf(lines, width - 2)
  // A card leaves its last row blank.
  canvas.within({ x: 0, y: 1, width, height: height - 1 - rows }).paintCached(paintCardSide, summary)
  paintLines(canvas.within({ x: 1, y: height - 1 - rows, width: width - 2, height: rows }), lines, false)
}

export const paintGuide = (canvas: Canvas, guide: Guide): void => {
  const { width, height } = canvas
  guide.resize(width, height)
  const lesson = guide.scene()
  const { lines, hints, scene, summary } = lesson
  paintTitle(canvas, lesson)
  if (scene.overlay !== undefined) paintOverlay(canvas.within(bodyOf(canvas)), scene.overlay)
  else if (lesson.isTextOnly) {
    const columns = Math.min(width - 4, maxTextColumns)
    paintLines(
      canvas.within({ x: Math.floor((width - columns) / 2), y: 3, width: columns, height: height - 4 }),
      lines,
      true,
    )
  } else if (summary === undefined) {
    // A card needs every row that the text leaves. The board shrinks only if it must, so that its boxes rarely move.
    const needed = rowsOf(lines, width - 2) + 1
    const places = layoutOf(canvas, scene.card === undefined ? Math.max(textHeight, needed) : needed)
    paintRun(canvas.within(places.stage), scene)
    const { x, y, height: rows } = places.text
    if (places.isWide) canvas.fill({ x: x - 2, y, width: 1, height: rows }, "│", "border")
    else canvas.fill({ x: 0, y: y - 1, width, height: 1 }, "─", "border")
    paintLines(canvas.within(places.text), lines, places.isWide)
  } else paintSummary(canvas, lines, summary)
  canvas.within({ x: 0, y: height - 1, width, height: 1 }).paintCached(paintHints, hints)
}
