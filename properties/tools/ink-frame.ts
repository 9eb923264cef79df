/** Renders a component without a terminal, and reads Ink's output back into cells with their colour roles. */
import chalk from "chalk"
import { Box, renderToString } from "ink"
import { createElement, type FunctionComponent } from "react"
import { ThemeContext } from "../../src/ui/hooks/use-theme.ts"
import type { ColourLevel, Palette } from "../../src/ui/terminal/ansi.ts"
import { Canvas, columnsOf, type Size } from "../../src/ui/terminal/canvas.ts"
import { type Attribute, backgroundOf, has, on, style, tokenOf } from "../../src/ui/terminal/theme.ts"
import { withSharedCaches } from "./ink-caches.ts"

// Ink styles text with chalk, which emits nothing unless stdout is a terminal.
chalk.level = 3

/** The SGR parameters that set each attribute, and the parameter that each reset undoes. */
const attributes = { bold: 1, underline: 4, inverse: 7 } as const
const resets: Readonly<Record<number, number>> = { 22: 1, 24: 4, 27: 7, 39: 38, 49: 48 }
const names = Object.keys(attributes) as Attribute[]

/** Each role travels through Ink as its number in the 256-colour palette, because several roles have the same colour. */
const numbered: Omit<Palette, "level"> = {
  textProps: (role) => ({ color: role === "plain" ? "" : `ansi256(${style(role)})`, bold: false, dimColor: false }),
  sgr: (id) => {
    const colours = id === 0 ? [] : [38, 5, style(tokenOf(id)), 48, 5, style(backgroundOf(id))]
    return `\u001b[${[0, ...colours, ...names.flatMap((name) => (has(id, name) ? attributes[name] : []))].join(";")}m`
  },
}

/** Throws if the component exceeds the size in its props. */
export const canvasOf = <Props extends object>(
  component: FunctionComponent<Props>,
  props: NoInfer<Props> & Size,
  level: ColourLevel = "truecolor",
): Canvas => {
  const { width, height } = props
  const canvas = Canvas.withColours(width, height, level)
  const element = createElement(Box, { flexDirection: "column" }, createElement(component, props))
  const root = createElement(ThemeContext, { value: { ...numbered, level } }, element)
  const lines = withSharedCaches(() => renderToString(root, { columns: width })).split("\n")
  if (lines.length > height) throw new Error(`The frame has ${lines.length} rows instead of ${height}.`)
  for (const [y, line] of lines.entries()) {
    const active = new Map<number, number>()
    let x = 0
    for (const piece of `0m${line}`.split("\u001b[")) {
      const [code = 0, , value = 0] = piece.slice(0, piece.indexOf("m")).split(";").map(Number)
      const text = piece.slice(piece.indexOf("m") + 1)
      if (code === 0) active.clear()
      active.set(code, value).delete(resets[code] ?? 0)
      const ink = style(tokenOf(active.get(38) ?? 0), ...names.filter((name) => active.has(attributes[name])))
      canvas.text(x, y, text, on(ink, tokenOf(active.get(48) ?? 0)))
      x += columnsOf(text)
    }
    if (x > width) throw new Error(`Row ${y} has ${x} columns instead of ${width}:\n${canvas}`)
  }
  return canvas
}
