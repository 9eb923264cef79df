/** Everything that a command prints passes through here, so secrets and control characters from outside never reach the terminal. */
import * as Console from "effect/Console"
import { asciiOnly } from "#simulator/run"
import { escapeControls, escapeLogCommands, mask, noteEnvironment, wantsColour, wrapOutput } from "#simulator/text"

/** Text with our own escape sequences, such as colours. Whatever it quotes must already be free of control characters. */
export class Styled {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

let isAscii = false

/** Applies `--ascii` to all later output, including notes, errors and the status line. */
export const setAscii = (ascii: boolean): void => {
  isAscii = ascii
}

/** Replaces the characters that `--ascii` rules out, if it is given. */
export const inCharset = (text: string): string => (isAscii ? asciiOnly([text]).join("") : text)

const toSafeText = (values: unknown): string =>
  inCharset(values instanceof Styled ? mask(values.text) : escapeControls(String(values)))

/**
 * A terminal would break a long line inside a word. A file or a pipe has no width, and JSON must stay valid. Wrapping comes first, because
 * it can move any word to the start of a line.
 */
const fitted = (text: string, { columns }: NodeJS.WriteStream): string =>
  escapeLogCommands(!columns || /^(\{"|\[\{)/.test(text) ? text : wrapOutput(text, columns))

/** A console that wraps lines to the terminal, after `toText` has converted each value. */
export const wrappingConsole = (console: Console.Console, toText: (value: unknown) => string): Console.Console => ({
  ...console,
  log: (...values) => console.log(...values.map((value) => fitted(toText(value), process.stdout))),
  error: (...values) => console.error(...values.map((value) => fitted(toText(value), process.stderr))),
})

/** A console that also escapes control characters in everything except `Styled` text. */
export const escapingConsole = (console: Console.Console): Console.Console =>
  wrappingConsole(console, (value) => {
    // The error of a file that fails to load may have a secret that the file has just added.
    noteEnvironment()
    return toSafeText(value)
  })

/** Prints lines of which some are styled. */
export const printLines = (lines: readonly (string | Styled)[]) =>
  Console.log(new Styled(lines.map(toSafeText).join("\n")))

/** Prints lines, coloured by `paint` if the terminal wants colours. */
export const printColoured = (lines: readonly string[], paint: (line: string) => string) =>
  printLines(wantsColour() ? lines.map((line) => new Styled(paint(escapeControls(line)))) : lines)
