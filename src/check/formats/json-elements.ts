// Splits streamed JSON into the elements of its top-level array, or into consecutive objects that may span several
// lines.
import { Malformed, quote } from "./malformed.ts"

interface JsonElement {
  readonly line: number
  readonly content: string
}

/** The maximum length of an element, in characters. */
const maxElementLength = 64 * 1024 * 1024

const isBlank = (code: number): boolean => code <= 32 || code === 44

export class JsonElements {
  #text = ""
  #at = 0
  /** The offset and line at which the current element starts. The offset is -1 between elements. */
  #begin = -1
  #beginLine = 1
  #depth = 0
  #isInText = false
  #isEscaped = false
  #line = 1
  readonly #isArray: boolean
  /** Whether the opening and the closing bracket of the array were seen. */
  #isOpen = false
  #isClosed = false
  #isOver = false

  /** @param isArray whether an array encloses the elements. */
  constructor(isArray: boolean) {
    this.#isArray = isArray
    this.#isOpen = !isArray
  }

  push(piece: string): void {
    const from = this.#begin === -1 ? this.#at : this.#begin
    this.#text = this.#text.slice(from) + piece
    this.#at -= from
    if (this.#begin !== -1) this.#begin = 0
    if (this.#at > maxElementLength) throw new Malformed(this.#beginLine, `this event has more than ${maxElementLength} characters`)
  }

  end(): void {
    this.#isOver = true
  }

  /** The next complete element, or undefined if more input is needed. */
  next(): JsonElement | undefined {
    const text = this.#text
    for (; this.#at < text.length; this.#at++) {
      const code = text.charCodeAt(this.#at)
      if (code === 10) this.#line++
      if (this.#begin === -1) {
        if (isBlank(code)) continue
        if (this.#isClosed)
          throw new Malformed(this.#line, `${quote(text.slice(this.#at))} follows the end of the list`)
        if (!this.#isOpen) this.#isOpen = true
        else if (code === 93 && this.#isArray) this.#isClosed = true
        else if (code === 93 || code === 125) {
          throw new Malformed(this.#line, `a ${quote(String.fromCharCode(code))} closes nothing here`)
        } else {
          this.#begin = this.#at
          this.#beginLine = this.#line
          this.#at--
        }
        continue
      }
      if (this.#isInText) {
        if (this.#isEscaped) this.#isEscaped = false
        else if (code === 92) this.#isEscaped = true
        else if (code === 34) this.#isInText = false
      } else if (code === 34) this.#isInText = true
      else if (code === 91 || code === 123) this.#depth++
      else if (code === 93 || code === 125) {
        if (this.#depth === 0) return this.#element(this.#at)
        this.#depth--
        if (this.#depth === 0) return this.#element(this.#at + 1)
      } else if (this.#depth === 0 && isBlank(code)) return this.#element(this.#at)
    }
    if (this.#isOver && !this.#isClosed && (this.#isArray || this.#begin !== -1)) {
      const rest = this.#begin === -1 ? "" : `, in ${quote(text.slice(this.#begin))}`
      throw new Malformed(this.#begin === -1 ? this.#line : this.#beginLine, `the file is cut short${rest}`)
    }
    return undefined
  }

  #element(end: number): JsonElement {
    const content = this.#text.slice(this.#begin, end)
    this.#begin = -1
    this.#at = end
    return { line: this.#beginLine, content }
  }
}
