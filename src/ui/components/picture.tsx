/** The only bridge from the canvas to Ink. */
import { Box, Transform } from "ink"
import { useTheme } from "../hooks/use-theme.ts"
import type { Palette } from "../terminal/ansi.ts"
import { Canvas, type Size } from "../terminal/canvas.ts"
import { glyphOf } from "../terminal/glyphs.ts"

const rowOf = ({ width, codes, styles }: Canvas, y: number, { sgr }: Palette): string => {
  let [text, style] = ["", 0]
  for (let at = y * width; at < (y + 1) * width; at++) {
    if (styles[at] !== style) {
      style = styles[at] as number
      text += sgr(style)
    }
    text += glyphOf(codes[at] as number)
  }
  return style === 0 ? text.trimEnd() : text + sgr(0)
}

/** A drawing that boxes and text cannot express: wires, a ring, a chart. It is opaque, so it goes before anything that lies on it. */
export const Picture = ({ width, height, paint }: Size & { readonly paint: (canvas: Canvas) => void }) => {
  const palette = useTheme()
  if (width < 1 || height < 1) return null
  const canvas = Canvas.withColours(width, height, palette.level)
  paint(canvas)
  // Ink sanitizes and measures the children of `Text`, but not the result of a transform. That halves the cost.
  return (
    <Box width={width} height={height} flexShrink={0}>
      <Transform transform={(_, y) => rowOf(canvas, y, palette)}>{` ${"\n".repeat(height - 1)}`}</Transform>
    </Box>
  )
}
