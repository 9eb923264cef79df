/** The CSS that gives pages and SVG marks the colours of the terminal UI. */
import { type Theme, themes } from "#ui/terminal"
import { cssRule, mediaRule } from "../styles/rules.ts"

const hex = (rgb: number): string => `#${rgb.toString(16).padStart(6, "0")}`

/** A variable for each colour of a theme, such as `--ok`. `--ground` is the background. */
const variablesOf = ({ background, foreground, colours }: Theme): string => {
  const palette = { ground: background, plain: foreground, strong: foreground, ...colours }
  const variables = Object.entries(palette).map(([token, rgb]) => [`--${token}`, hex(rgb)])
  return cssRule(":root", Object.fromEntries(variables))
}

/** A class for each token, such as `.ok`, which sets the colour of an element. */
const classes = ["plain", "strong", ...Object.keys(themes.light.colours)].map((token) =>
  cssRule(`.${token}`, { color: `var(--${token})` }),
)

/** The colour variables and classes. With variables, one file suits light and dark screens. Print uses the light theme. */
export const colours = [
  variablesOf(themes.light),
  mediaRule("screen and (prefers-color-scheme: dark)", variablesOf(themes.dark)),
  ...classes,
].join("")
