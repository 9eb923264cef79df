/** Colours by meaning. A component names a role, and the terminal's theme and colour depth decide what Ink gets. */
import { createContext, use } from "react"
import { type Palette, paletteOf } from "../terminal/ansi.ts"
import type { ColourRole } from "../terminal/theme.ts"

export const ThemeContext = createContext(paletteOf({ theme: "dark", level: "truecolor" }))

export const useTheme = (): Palette => use(ThemeContext)

/** The props that give the border of a `Box` the colour of a role. */
export const useBorder = (tone: ColourRole) => {
  const { color, dimColor } = useTheme().textProps(tone)
  return { borderColor: color, borderDimColor: dimColor }
}
