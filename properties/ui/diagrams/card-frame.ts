/** Renders a card, and finds what is missing from it. Ink cuts text silently, so each sentence is looked up in the frame. */
import type { Card } from "#simulator/run"
import { CardPage } from "../../../src/ui/components/card.tsx"
import { layOutCard, type SideName, sideGap } from "../../../src/ui/diagrams/card.ts"
import { paintView } from "../../../src/ui/diagrams/paint.ts"
import { Sheet } from "../../../src/ui/diagrams/sheet.ts"
import type { ColourLevel } from "../../../src/ui/terminal/ansi.ts"
import { Canvas } from "../../../src/ui/terminal/canvas.ts"
import { canvasOf } from "../../tools/ink-frame.ts"

const missingIn = (canvas: Canvas, texts: readonly string[]): readonly string[] => {
  const shown = canvas.toString().replace(/\s/g, "")
  return texts.filter((text) => !shown.includes(text.replace(/\s/g, "")))
}

/** `rows` includes the row of keys. By design, a screen with one side may drop the question and the second view. */
export const cardFrameOf = (
  card: Card,
  columns: number,
  rows: number,
  level: ColourLevel = "none",
  side: SideName = "problem",
) => {
  const size = { width: columns, height: rows - 1 }
  const canvas = canvasOf(CardPage, { card, side, ...size }, level)
  const { shown, width, peers, isLarge, asked, ...layout } = layOutCard(size, card, side)
  const omitted = [...missingIn(canvas, [card.concept, card.hook, ...(layout.questionRows > 0 ? asked : [])])]
  for (const [column, { heading, setting, lines, views }] of shown.entries()) {
    const own = canvas.within({ ...size, x: 1 + column * (width + sideGap), y: 0, width })
    omitted.push(...missingIn(own, [heading, setting, ...lines.flatMap(({ label, text }) => [label, text])]))
    for (const [nth, view] of views.entries()) {
      const height = layout.rows[nth]
      if (height !== undefined) paintView(new Sheet(Canvas.withColours(width, height, level), omitted), view, peers)
      else if (isLarge) omitted.push(`the second view (${view.kind})`)
    }
  }
  return { canvas, omitted: [...new Set(omitted)], text: `${canvas}\n` }
}
