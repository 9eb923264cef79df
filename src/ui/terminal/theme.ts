/**
 * The UI's colours. Panels name a cell's meaning (a token), and the theme maps it to a colour. A style packs a token and attributes
 * into 16 bits. `plain` and `strong` use the terminal's default colour, so they work on any background.
 */

const tokens = [
  "plain", // the terminal's default colour
  "strong", // primary text: titles, names
  "dim", // secondary text: units, headings, badges
  "faint", // barely visible: bar tracks, the future, gaps
  "border",
  "focus", // the border of the focused panel
  "accent", // neutral emphasis
  "leader", // the primary or owner
  "ok",
  "warn",
  "bad",
  "info", // derived or past state: read models, rewinding
  "mark", // interactive elements: keys, panel numbers, the cursor
  "coast", // a map's coastlines
  "land", // a map's interior
  "hue1", // eight categorical colours
  "hue2",
  "hue3",
  "hue4",
  "hue5",
  "hue6",
  "hue7",
  "hue8",
  "calm1", // the game's healthy hours, by increasing load
  "calm2",
  "calm3",
  "calm4",
] as const

/** The semantic colour of a cell. */
export type Token = (typeof tokens)[number]

/** A packed style: the token in the low byte, and one bit per attribute above it. */
export type StyleId = number

/** A token or a packed style. All painting functions accept both. */
export type Style = Token | StyleId

export type Attribute = keyof typeof attributeBits

const attributeBits = { bold: 0x100, inverse: 0x200, underline: 0x400 } as const

const tokenIds = Object.fromEntries(tokens.map((token, id) => [token, id])) as Readonly<Record<Token, number>>

/** Packs a token with attributes. */
export const style = (token: Token, ...attributes: readonly Attribute[]): StyleId =>
  attributes.reduce((id, attribute) => id | attributeBits[attribute], tokenIds[token])

export const styleId = (of: Style): StyleId => (typeof of === "number" ? of : tokenIds[of])

export const tokenOf = (id: StyleId): Token => tokens[id & 0xff] ?? "plain"

export const has = (id: StyleId, attribute: Attribute): boolean => (id & attributeBits[attribute]) !== 0

/** Whether a style is visible on a blank cell. */
export const showsOnBlank = (id: StyleId): boolean => has(id, "inverse") || has(id, "underline")

/** Returns one of the eight categorical colours, cyclically. */
export const hue = (ordinal: number): Token => `hue${((ordinal % 8) + 1) as 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8}`

/** The tokens that use the terminal's default colour. */
type DefaultColourToken = "plain" | "strong"

/** Colours as 0xRRGGBB. Only exported images use `background` and `foreground`. */
export interface Theme {
  readonly background: number
  readonly foreground: number
  readonly colours: Readonly<Record<Exclude<Token, DefaultColourToken>, number>>
}

/** Returns a token's colour, or undefined for the terminal's default. */
export const colourOf = (token: Token, theme: Theme): number | undefined =>
  token === "plain" || token === "strong" ? undefined : theme.colours[token]

export type ThemeName = keyof typeof themes

export const themes = {
  dark: {
    background: 0x0b1016,
    foreground: 0xcbd5e1,
    colours: {
      dim: 0x7f8da3,
      faint: 0x333d4b,
      border: 0x3b4656,
      focus: 0x38bdf8,
      accent: 0x38bdf8,
      leader: 0x38bdf8,
      ok: 0x4ade80,
      warn: 0xfbbf24,
      bad: 0xf87171,
      info: 0xc084fc,
      mark: 0xfbbf24,
      coast: 0x557a8f,
      land: 0x2f3f4c,
      hue1: 0x38bdf8,
      hue2: 0xa3e635,
      hue3: 0xc084fc,
      hue4: 0xfb923c,
      hue5: 0x2dd4bf,
      hue6: 0xf472b6,
      hue7: 0xfde047,
      hue8: 0x818cf8,
      calm1: 0x12352c,
      calm2: 0x1b5540,
      calm3: 0x267955,
      calm4: 0x2f9e6b,
    },
  },
  light: {
    background: 0xfbfcfe,
    foreground: 0x1e293b,
    colours: {
      dim: 0x5b6678,
      faint: 0xcbd5e1,
      border: 0xa9b4c2,
      focus: 0x0369a1,
      accent: 0x0369a1,
      leader: 0x0369a1,
      ok: 0x15803d,
      warn: 0xa15c07,
      bad: 0xb91c1c,
      info: 0x7e22ce,
      mark: 0xa15c07,
      coast: 0x7d9bae,
      land: 0xbccad6,
      hue1: 0x0369a1,
      hue2: 0x4d7c0f,
      hue3: 0x7e22ce,
      hue4: 0xc2410c,
      hue5: 0x0f766e,
      hue6: 0xbe185d,
      hue7: 0x854d0e,
      hue8: 0x4338ca,
      calm1: 0xb9dfcc,
      calm2: 0x98d1b4,
      calm3: 0x74be9a,
      calm4: 0x4aa97e,
    },
  },
} as const satisfies Readonly<Record<string, Theme>>
