// Splits streamed text into lines, which are numbered from 1 and have no line terminator.
import { Malformed } from "./malformed.ts"

export interface TextLine {
  readonly line: number
  readonly content: string
}

/** The maximum length of a line, in characters. */
const maxLineLength = 64 * 1024 * 1024

export class Lines {
  #text = ""
  #at = 0
  #line = 0
  #isOver = false
  /** The number of buffered characters needed before the next scan for a line end. */
  #needed = 0

  push(piece: string): void {
    this.#text = this.#at === this.#text.length ? piece : this.#text.slice(this.#at) + piece
    this.#at = 0
  }

  end(): void {
    this.#isOver = true
    this.#needed = 0
  }

  /** The next complete line, or undefined if more input is needed. */
  next(): TextLine | undefined {
    const text = this.#text
    const begin = this.#at
    if (begin === text.length || text.length - begin < this.#needed) return undefined
    const found = text.indexOf("\n", begin)
    if ((found === -1 ? text.length : found) - begin > maxLineLength) {
      throw new Malformed(this.#line + 1, `this line has more than ${maxLineLength} characters, and no more are read`)
    }
    this.#needed = found === -1 ? Math.min(maxLineLength + 1, 2 * (text.length - begin)) : 0
    if (found === -1 && !this.#isOver) return undefined
    const end = found === -1 ? text.length : found
    this.#at = found === -1 ? end : end + 1
    return { line: ++this.#line, content: text.slice(begin, text[end - 1] === "\r" ? end - 1 : end) }
  }
}
