/**
 * Encodes styles and glyphs for a terminal, given its theme, colour depth and ASCII mode. Each style change uses the shortest SGR
 * (select graphic rendition, ECMA-48) sequence.
 */
import { type ColourLevel, to16, to256 } from "./colour.ts"
import { asciiOf } from "./glyphs.ts"
import { colourOf, has, type StyleId, type ThemeName, type Token, themes, tokenOf } from "./theme.ts"

/** The terminal's capabilities and the user's theme. */
export interface TerminalOptions {
  readonly theme: ThemeName
  readonly level: ColourLevel
  readonly ascii: boolean
}

export interface AnsiEncoder {
  /** Returns the escape sequence that switches between two styles, or "" if they look the same. */
  readonly change: (from: StyleId, to: StyleId) => string
  /** Returns the text for a cell's code point. */
  readonly glyph: (code: number) => string
}

/** A style, resolved to terminal attributes. */
export interface CellAttributes {
  /** The SGR parameter of the foreground colour. */
  readonly colour: string
  readonly bold: boolean
  readonly faint: boolean
  readonly underline: boolean
  readonly inverse: boolean
}

/** Tokens that are always bold. */
const boldTokens: readonly Token[] = ["strong", "leader", "mark"]

/** Tokens that become faint or bold on a monochrome terminal. */
const faintWithoutColour: readonly Token[] = ["dim", "faint", "border"]
const boldWithoutColour: readonly Token[] = ["focus", "bad"]

const parameterOf = (rgb: number | undefined, level: ColourLevel): string => {
  if (rgb === undefined || level === "none") return "39"
  if (level === "16") return String(to16(rgb))
  if (level === "256") return `38;5;${to256(rgb)}`
  return `38;2;${rgb >> 16};${(rgb >> 8) & 0xff};${rgb & 0xff}`
}

/** Resolves a style to terminal attributes. */
export const attributesOf = (style: StyleId, look: TerminalOptions): CellAttributes => {
  const token = tokenOf(style)
  const colourless = look.level === "none"
  return {
    colour: parameterOf(colourOf(token, themes[look.theme]), look.level),
    bold: has(style, "bold") || boldTokens.includes(token) || (colourless && boldWithoutColour.includes(token)),
    faint: colourless && faintWithoutColour.includes(token),
    underline: has(style, "underline"),
    inverse: has(style, "inverse"),
  }
}

const none: CellAttributes = { colour: "39", bold: false, faint: false, underline: false, inverse: false }

/** Returns the SGR parameters that switch between two sets of attributes without a reset. */
const parameters = (from: CellAttributes, to: CellAttributes): readonly string[] => {
  // Parameter 22 clears both bold and faint, so the one that remains must be set again.
  const lighter = (from.bold && !to.bold) || (from.faint && !to.faint)
  const was = lighter ? { ...from, bold: false, faint: false } : from
  return [
    ...(lighter ? ["22"] : []),
    ...(to.bold && !was.bold ? ["1"] : []),
    ...(to.faint && !was.faint ? ["2"] : []),
    ...(to.underline === from.underline ? [] : [to.underline ? "4" : "24"]),
    ...(to.inverse === from.inverse ? [] : [to.inverse ? "7" : "27"]),
    ...(to.colour === from.colour ? [] : [to.colour]),
  ]
}

const changeOf = (from: CellAttributes, to: CellAttributes): string => {
  const onward = parameters(from, to)
  if (onward.length === 0) return ""
  const afresh = parameters(none, to)
  const restart = afresh.length === 0 ? "" : ["0", ...afresh].join(";")
  const direct = onward.join(";")
  return `\u001b[${direct.length < restart.length ? direct : restart}m`
}

export const ansiEncoder = (look: TerminalOptions): AnsiEncoder => {
  const changes = new Map<number, string>()
  return {
    change: (from, to) => {
      if (from === to) return ""
      const pair = from * 0x10000 + to
      const known = changes.get(pair)
      if (known !== undefined) return known
      const change = changeOf(attributesOf(from, look), attributesOf(to, look))
      changes.set(pair, change)
      return change
    },
    glyph: (code) => String.fromCharCode(look.ascii ? asciiOf(code) : code),
  }
}
