/** Paints the slides of a talk: headings in block letters, and lesson steps with their text across the top of the screen. */
import { hint, type TutorLine } from "#lessons"
import { wrapHard } from "#text"
import { paintHints } from "../panels/bars.ts"
import { Canvas, columnsOf } from "../terminal/canvas.ts"
import { type Style, style } from "../terminal/theme.ts"
import { blockLetters } from "./block-letters.ts"
import type { Guide } from "./guide.ts"
import { isOption, paintGuide, paintLines, paintRun, paintTitle } from "./paint.ts"

/** A title slide or a section slide. */
export interface Heading {
  readonly _tag: "title" | "section"
  readonly title: string
  readonly subtitle: string
}

/** The longest line of text on a slide, in columns. */
const maxTextColumns = 108
/** From this height, the text of a step has blank rows between its parts. */
const minRoomyRows = 32

/** Paints centred rows from row `top`, and returns the row below them. */
const paintCentred = (canvas: Canvas, top: number, rows: readonly string[], look: Style): number => {
  for (const [nth, row] of rows.entries())
    canvas.text(Math.floor((canvas.width - columnsOf(row)) / 2), top + nth, row, look)
  return top + rows.length
}

/** Wraps text into rows of similar length, so that no single word is left on the last one. */
const balanced = (text: string, width: number): readonly string[] => {
  const { length } = wrapHard(text, width)
  let narrowest = width
  while (length > 1 && wrapHard(text, narrowest - 1).length === length) narrowest--
  return wrapHard(text, narrowest)
}

/** Paints a heading. A section slide also lists all `sections` of the talk, and marks its own. */
export const paintHeading = (canvas: Canvas, heading: Heading, sections: readonly Heading[]): void => {
  const { width, height } = canvas
  const subtitle = balanced(heading.subtitle, Math.min(width - 8, maxTextColumns))
  const room = { width: width - 4, height: height - 8 - subtitle.length }
  const title = blockLetters(heading.title, room) ?? wrapHard(heading.title, room.width)
  const top = Math.floor((height - title.length - subtitle.length - 4) / 2)
  const below = paintCentred(canvas, top, title, style(heading._tag === "title" ? "leader" : "accent", "bold"))
  paintCentred(canvas, below + 2, subtitle, "strong")
  if (heading._tag === "section") {
    const fits = columnsOf(sections.map((each) => each.title).join("   ")) + 2 <= width
    const labels = sections.map((each, nth) => ` ${fits ? each.title : nth + 1} `)
    let x = Math.floor((width - columnsOf(labels.join(" "))) / 2)
    for (const [nth, label] of labels.entries())
      x += 1 + canvas.text(x, height - 3, label, sections[nth] === heading ? style("accent", "inverse") : "dim")
  }
  paintHints(canvas.within({ x: 0, y: height - 1, width, height: 1 }), [hint("space", "continue"), hint("q", "quit")])
}

/** Paints the options of a question side by side, or else one below the other. Returns the row below them. */
const paintOptions = (canvas: Canvas, top: number, options: readonly TutorLine[]): number => {
  const widths = options.map(({ text }) => columnsOf(text) + 4)
  const space = 6
  const total = widths.reduce((sum, each) => sum + each + space, -space)
  const isOneRow = total <= canvas.width
  let x = Math.max(0, Math.floor((canvas.width - (isOneRow ? total : Math.max(...widths))) / 2))
  for (const [nth, { lead, text }] of options.entries()) {
    const y = isOneRow ? top : top + nth
    canvas.text(x, y, ` ${lead} `, style("mark", "inverse", "bold"))
    canvas.text(x + 4, y, text, "strong")
    if (isOneRow) x += (widths[nth] ?? 0) + space
  }
  return top + (isOneRow ? 1 : options.length)
}

/** Paints the text of a step, and returns its number of rows. A question is centred, and other text is set as in a lesson. */
const paintText = (canvas: Canvas, lines: readonly TutorLine[], isQuestion: boolean, isRoomy: boolean): number => {
  if (!isQuestion) return paintLines(canvas, lines, isRoomy)
  let y = 0
  for (const { text, look = "plain" } of lines.filter((line) => !isOption(line))) {
    if (text === "") y += isRoomy ? 1 : 0
    else y = paintCentred(canvas, y, balanced(text, canvas.width), look === "strong" ? style("leader", "bold") : look)
  }
  return paintOptions(canvas, y, lines.filter(isOption))
}

/** Paints a lesson step. Its text is above the run, where the back rows of an audience can see it. */
export const paintStep = (canvas: Canvas, guide: Guide): void => {
  const { width, height } = canvas
  guide.resize(width, height)
  const lesson = guide.scene()
  const { step, lines, hints, scene } = lesson
  if (step === "summary" || scene.overlay !== undefined) {
    paintGuide(canvas, guide)
    return
  }
  const isRoomy = height >= minRoomyRows
  const columns = Math.min(width - 4, maxTextColumns)
  const paint = (target: Canvas): number => paintText(target, lines, step === "predict", isRoomy)
  const rows = paint(new Canvas(columns, 1))
  // The box keeps its height while only the cluster is shown, so that the nodes rarely move. A card needs every spare row.
  const inner = Math.max(rows + (isRoomy ? 2 : 0), scene.card !== undefined ? 0 : isRoomy ? 7 : 6)
  const stage = { x: 0, y: inner + 3, width, height: height - inner - 4 }
  paintTitle(canvas, lesson)
  canvas.box({ x: 0, y: 1, width, height: inner + 2 }, { style: "focus" })
  const [x, y] = [Math.floor((width - columns) / 2), 2 + Math.floor((inner - rows) / 2)]
  paint(canvas.within({ x, y, width: columns, height: rows }))
  paintRun(canvas.within(stage), scene)
  canvas.within({ x: 0, y: height - 1, width, height: 1 }).paintCached(paintHints, hints)
}
