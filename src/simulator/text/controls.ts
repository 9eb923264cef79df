/**
 * Escapes control characters, so that text from tokens, files and loaded systems cannot send commands to a terminal or to CI. All text
 * for people passes through here, so its secrets are masked too.
 */
import { mask, maskPasswords } from "./secrets.ts"

/** C0, DEL, C1, lone surrogates, the Unicode line separators, and the characters that change the direction of text. */
const controls = /[\p{Cc}\p{Cs}\p{Bidi_Control}\u2028\u2029]/gu

const symbolOf = (char: string): string => {
  if (char === "\n") return "⏎"
  const code = char.charCodeAt(0)
  if (code < 0x20) return String.fromCharCode(0x2400 + code)
  return code === 0x7f ? "␡" : "�"
}

/**
 * Prepares one line for layout: each control character becomes a symbol that is one column wide.
 *
 * @example printable("a\n\u001b[2J") // "a⏎␛[2J"
 */
export const printable = (line: string): string => mask(line).replace(controls, symbolOf)

const jsonEscapeOf = (char: string): string => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`

/** The first character of `::error::` at the start of a line, or of `##[error]` or `##vso[` anywhere. CI servers execute these. */
const logCommands = /:(?<=^\s*:)(?=:[a-z].*::)|#(?=#\w*\[)/gim

/** Disarms the commands that a CI server would find in a log. JSON still parses to the same value. */
export const escapeLogCommands = (text: string): string => text.replace(logCommands, jsonEscapeOf)

/**
 * Prepares finished output: each control character except the line feed becomes its JSON escape, and so does the start of a command to a
 * CI server. Output of `JSON.stringify` therefore still parses to the same value.
 *
 * @example escapeControls("a\n\u009b") // "a\n\\u009b"
 */
export const escapeControls = (text: string): string =>
  escapeLogCommands(mask(text).replace(controls, (char) => (char === "\n" ? char : jsonEscapeOf(char))))

/** Quotes untrusted text for a one-line message: replaces control characters and passwords, and truncates it to 80 characters. */
export const quote = (text: string): string => {
  const flat = maskPasswords(text).replace(/[\p{C}\p{Z}]+/gu, " ")
  return `'${flat.length > 80 ? `${flat.slice(0, 79)}…` : flat}'`
}
