/** A slide with a title and text, which appears in parts: bullets one by one, and code page by page. */
import type { ListingLine } from "#lessons/explain"
import { wrapHard } from "#simulator/text"
import { pageLineOf } from "../pages/source.ts"
import type { PageLine } from "../scene.ts"
import type { Size } from "../terminal/canvas.ts"

export type TextContent = { readonly title: string } & (
  | { readonly _tag: "list"; readonly bullets: readonly string[] }
  | {
      readonly _tag: "code"
      /** The lines for a width in columns. */
      readonly listing: (width: number) => readonly ListingLine[]
      /** The listing is empty until this has resolved. */
      readonly loaded?: Promise<void>
    }
)

export interface TextScene {
  readonly title: readonly string[]
  readonly lines: readonly PageLine[]
  /** The columns to the left of the text. */
  readonly margin: number
}

/** The longest line of text, in columns. */
const maxColumns = 112
/** The rows around the title, and those of the key bar. */
const frameRows = 3

/** The pages of a list. Each adds a bullet, and drops the oldest ones if there is no room for it. */
const listPages = (bullets: readonly string[], { width, height }: Size): readonly (readonly PageLine[])[] => {
  const items = bullets.map((text) => wrapHard(text, width - 2).map((row, nth) => `${nth === 0 ? "•" : " "} ${row}`))
  const gap = items.flat().length + items.length - 1 <= height ? [""] : []
  return items.map((_, nth) => {
    const shown = items.slice(0, nth + 1)
    while (shown.length > 1 && shown.flat().length > height) shown.shift()
    return shown.flatMap((rows, place) => [
      ...(place === 0 ? [] : gap),
      ...rows.map((text): PageLine => ({ text, look: place === shown.length - 1 ? "strong" : "plain" })),
    ])
  })
}

const isBlank = (line: ListingLine): boolean => line.every(([style, text]) => style === "faint" || text.trim() === "")

/** The pages of a listing. A page ends before a heading if it can, and otherwise at a blank line. */
const codePages = (listing: readonly ListingLine[], height: number): readonly (readonly PageLine[])[] => {
  const start = listing.findIndex((line) => !isBlank(line))
  if (start < 0) return []
  const rest = listing.slice(start)
  if (rest.length <= height) return [rest.map(pageLineOf)]
  const candidates = rest.slice(0, height + 1)
  const ends = [candidates.findLastIndex(([first]) => first?.[0] === "heading"), candidates.findLastIndex(isBlank)]
  const end = ends.find((each) => each > height / 3) ?? height
  return [rest.slice(0, end).map(pageLineOf), ...codePages(rest.slice(end), height)]
}

export class TextSlide {
  readonly #content: TextContent
  #size: Size
  #page = 0

  constructor(content: TextContent, size: Size) {
    this.#content = content
    this.#size = size
  }

  resize(width: number, height: number): void {
    this.#size = { width, height }
  }

  get #columns(): number {
    return Math.min(this.#size.width - 4, maxColumns)
  }

  get #title(): readonly string[] {
    return wrapHard(this.#content.title, this.#columns)
  }

  get #pages(): readonly (readonly PageLine[])[] {
    const content = this.#content
    const room = { width: this.#columns, height: Math.max(1, this.#size.height - this.#title.length - frameRows) }
    return content._tag === "list"
      ? listPages(content.bullets, room)
      : codePages(content.listing(room.width), room.height)
  }

  /** Shows the next part. Returns false if there is none. */
  advance(): boolean {
    if (this.#page >= this.#pages.length - 1) return false
    this.#page++
    return true
  }

  scene(): TextScene {
    const pages = this.#pages
    // A larger terminal needs fewer pages.
    const lines = pages[this.#page] ?? pages.at(-1) ?? []
    return { title: this.#title, lines, margin: (this.#size.width - this.#columns) >> 1 }
  }
}
