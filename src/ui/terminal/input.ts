/**
 * Decodes terminal input into key names and mouse events. Keys that are typed quickly arrive in one chunk and are split here. Control
 * characters are removed from pastes, so a pasted newline or escape triggers nothing.
 */
import type { Key } from "ink"
import { overriding } from "./process.ts"

/** The names of the keys that Ink reports as flags. */
const named = [
  ["upArrow", "up"],
  ["downArrow", "down"],
  ["leftArrow", "left"],
  ["rightArrow", "right"],
  ["pageUp", "pageup"],
  ["pageDown", "pagedown"],
  ["home", "home"],
  ["end", "end"],
  ["tab", "tab"],
  ["return", "enter"],
  ["escape", "escape"],
  ["backspace", "backspace"],
  ["delete", "delete"],
] as const satisfies readonly (readonly [keyof Key, string])[]

/** The control characters of non-printing keys. The others are ctrl plus a letter, sent as the letter's position in the alphabet. */
const controls: Readonly<Record<string, string>> = {
  "\b": "backspace",
  "\t": "tab",
  "\n": "enter",
  "\r": "enter",
  "\u001b": "escape",
  "\u007f": "backspace",
}

const isControl = (character: string): boolean => character < " " || (character >= "\u007f" && character < "\u00a0")

const letterOf = (control: string): string => String.fromCharCode(control.charCodeAt(0) + 0x60)

const nameOf = (character: string): readonly string[] => {
  if (character === " ") return ["space"]
  if (!isControl(character)) return [character]
  const name =
    controls[character] ?? (character >= "\u0001" && character <= "\u001a" ? `ctrl+${letterOf(character)}` : "")
  return name === "" ? [] : [name]
}

/** Returns the keys in one chunk of input, in order: "a", "A", "space", "shift+left", "ctrl+c" and so on. */
export const keysOf = (input: string, key: Key): readonly string[] => {
  const name = named.find(([flag]) => key[flag])?.[1]
  const names = name === undefined ? Array.from(input).flatMap(nameOf) : [(key.shift ? "shift+" : "") + name]
  // Ink reports a double escape as alt+escape.
  if (key.meta && name === "escape") return [name, name]
  const held = (key.ctrl ? "ctrl+" : "") + (key.meta ? "alt+" : "")
  return names.map((each) => held + each)
}

/** Returns the key names of a paste's printable characters. */
export const pastedKeys = (paste: string): readonly string[] =>
  Array.from(paste)
    .filter((character) => !isControl(character))
    .flatMap(nameOf)

// Reports of the mouse and the background (OSC 11) are removed from the input before Ink can parse them as keys.

/** A mouse event, with the column and row of its cell (from 0). */
export interface MouseInput {
  readonly what: "press" | "drag" | "wheel up" | "wheel down"
  readonly x: number
  readonly y: number
}

/** Returns the escape sequence that turns reporting of buttons, drags and the wheel on or off. */
export const mouseMode = (isOn: boolean): string => {
  const end = isOn ? "h" : "l"
  return `\u001b[?1000${end}\u001b[?1002${end}\u001b[?1006${end}`
}

/** The escape sequence that requests a report of the background colour. */
export const askBackground = "\u001b]11;?\u0007"

// biome-ignore-start lint/suspicious/noControlCharactersInRegex: reports are escape sequences
const sgrMouseReport = /\u001b\[<(\d+);(\d+);(\d+)([Mm])/g
/** A terminal without mode 1006 sends the button, the column and the row as one byte each, plus 32. */
const byteMouseReport = /\u001b\[M(.{3})/gs
const backgroundReport = /\u001b\]11;rgba?:([\da-f/]+)(?:\u0007|\u001b\\)/gi
/** A slow connection may deliver a report in pieces. */
const unfinishedReport = /\u001b(?:\[<[\d;]*|\[M.{0,2}|\](?:1[\da-gr;:/]{0,28}\u001b?)?)$/i
// biome-ignore-end lint/suspicious/noControlCharactersInRegex: reports are escape sequences

const kinds: Readonly<Record<number, MouseInput["what"]>> = { 0: "press", 32: "drag", 64: "wheel up", 65: "wheel down" }

interface ReportListeners {
  readonly onMouse: (event: MouseInput) => void
  /** Receives the colour as 0xRRGGBB. */
  readonly onBackground: (rgb: number) => void
}

/** Wraps stdin, so that the terminal's reports go to the listeners instead of the reader. */
export const withoutReports = (stdin: NodeJS.ReadStream, { onMouse, onBackground }: ReportListeners) => {
  let held = ""
  const report = (button: number, column: number, row: number): void => {
    const what = kinds[button]
    if (what !== undefined) onMouse({ what, x: column - 1, y: row - 1 })
  }
  const read = (): string | null => {
    const chunk: unknown = stdin.read()
    if (chunk === null) return null
    const text = `${held}${chunk}`
      .replace(sgrMouseReport, (_, button: string, column: string, row: string, end: string) => {
        if (end === "M") report(Number(button), Number(column), Number(row))
        return ""
      })
      .replace(byteMouseReport, (_, bytes: string) => {
        const nth = (at: number) => bytes.charCodeAt(at) - 32
        // A position beyond 95 is not valid UTF-8, and was lost when the input was decoded.
        if (/^\p{ASCII}+$/u.test(bytes)) report(nth(0), nth(1), nth(2))
        return ""
      })
      .replace(backgroundReport, (_, colour: string) => {
        // Each channel has 1 to 4 hexadecimal digits.
        const bytes = colour.split("/", 3).map((digits) => digits.repeat(2).slice(0, 2))
        onBackground(Number.parseInt(bytes.join(""), 16))
        return ""
      })
    held = unfinishedReport.exec(text)?.[0] ?? ""
    return text.slice(0, text.length - held.length)
  }
  return overriding(stdin, { read })
}
