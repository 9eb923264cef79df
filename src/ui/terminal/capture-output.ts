/**
 * Keeps other output from drawing over the UI. Ink may only switch terminal modes (alternate screen, cursor, bracketed paste), and
 * console output is buffered until the UI exits.
 */

import { mouseMode } from "./mouse.ts"

const escapeCharacter = "\u001b"

/** Matches an allowed mode switch, after its escape character. */
const mode = /^\[\?(?:1049|25|2004)[hl]/

const modesIn = (text: string): string =>
  text
    .split(escapeCharacter)
    .map((sequence) => mode.exec(sequence)?.[0])
    .filter((found) => found !== undefined)
    // Mouse reporting is on exactly while the alternate screen is.
    .map(
      (found) =>
        `${found === "[?1049l" ? mouseMode(false) : ""}${escapeCharacter}${found}${found === "[?1049h" ? mouseMode(true) : ""}`,
    )
    .join("")

/** Wraps stdout for Ink, so that only mode switches are written. */
export const modesOnly = (stdout: NodeJS.WriteStream): NodeJS.WriteStream => {
  const write = (text: string, ...rest: readonly unknown[]): boolean => {
    const done = rest.findLast((each) => typeof each === "function")
    return stdout.write(modesIn(text), () => done?.())
  }
  return new Proxy(stdout, {
    get: (target, property) => {
      if (property === "write") return write
      const value: unknown = Reflect.get(target, property, target)
      return typeof value === "function" ? value.bind(target) : value
    },
  })
}
