/** The CSS that gives SVG marks the colours and the font of the terminal UI. */
import { type Theme, themes } from "#ui/terminal"

const hex = (rgb: number): string => `#${rgb.toString(16).padStart(6, "0")}`

const variables = ({ background, foreground, colours }: Theme): string =>
  Object.entries({ ground: background, plain: foreground, strong: foreground, ...colours })
    .map(([token, colour]) => `--${token}:${hex(colour)}`)
    .join(";")

const classes = ["plain", "strong", ...Object.keys(themes.light.colours)]
  .map((token) => `.${token}{color:var(--${token})}`)
  .join("")

const strokes = { thin: 1, heavy: 2.4, sign: 1.7, speck: 2 }

/** The colour variables and classes, named after the theme's tokens. Print uses the light theme. */
export const colours = `:root{color-scheme:light dark;${variables(themes.light)}}@media screen and (prefers-color-scheme:dark){:root{${variables(themes.dark)}}}${classes}.on{color:var(--ground)}`

/** The font and stroke rules for SVG marks. Colours are CSS variables, so one file suits light themes, dark themes and print. */
export const svgRules = `svg{font:15px ui-monospace,"JetBrains Mono","SF Mono",Menlo,Consolas,"DejaVu Sans Mono",monospace}svg text{fill:currentColor;white-space:pre}svg path{fill:none;stroke:currentColor;stroke-linecap:round;stroke-linejoin:round}svg .fill{fill:currentColor;stroke:none}${Object.entries(
  strokes,
)
  .map(([name, width]) => `.${name}{stroke-width:${width}px}`)
  .join("")}.b{font-weight:700}.u{text-decoration:underline}`
