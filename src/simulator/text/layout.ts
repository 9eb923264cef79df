/** Text layout: word wrap, headings, plurals and lists. */
import { cut, padEnd, widthOf } from "./width.ts"

/** Joins items with a separator into lines of at most `width` columns. An item that is longer than a line stays whole. */
export const fillLines = (items: readonly string[], separator: string, width: number): string[] => {
  const lines: string[] = []
  for (const item of items) {
    const line = lines.at(-1)
    const longer = `${line}${separator}${item}`
    if (line !== undefined && widthOf(longer) <= width) lines[lines.length - 1] = longer
    else lines.push(item)
  }
  return lines
}

/** Wraps text at spaces to `width` columns. A word that is longer than a line stays whole. */
export const wrap = (text: string, width: number): readonly string[] => fillLines(text.split(" "), " ", width)

/** Like `wrap`, but splits a word that is longer than a line. Empty text has no lines. */
export const wrapHard = (text: string, width: number): readonly string[] => {
  const pieces = new RegExp(`\\S{1,${Math.max(1, width)}}|(?<= ) `, "gu")
  return fillLines(text.match(pieces)?.map((piece) => piece.trim()) ?? [], " ", width)
}

/** Wraps text beside a heading that is `left` columns wide. An optional limit truncates the number of lines. */
export const beside = (heading: string, text: string, width: number, left: number, max?: number): string[] => {
  const all = wrap(text, width - left).map((line) => cut(line, width - left))
  const shown =
    max === undefined || all.length <= max ? all : [...all.slice(0, max - 1), cutLast(all, max, width - left)]
  return shown.map((line, nth) => `${padEnd(nth === 0 ? heading : "", left)}${line}`.trimEnd())
}

const cutLast = (lines: readonly string[], max: number, room: number): string =>
  cut(`${lines[max - 1]} …`, room).replace(/ ?…$/, "…")

/** Formats a count with its noun: `1 node`, `2 nodes`. `format` formats the number. */
export const plural = (count: number, noun: string, format: (count: number) => string = String): string =>
  `${format(count)} ${noun}${count === 1 ? "" : "s"}`

/** Joins items as an English list: `a`, `a and b`, `a, b and c`. */
export const listed = (text: readonly string[]): string =>
  text.length < 2 ? text.join("") : `${text.slice(0, -1).join(", ")} and ${text.at(-1)}`

/** The maximum number of names that `firstFew` lists in full. */
const maxNames = 12

/** Joins names with spaces. A long list becomes its first 3 names and a count. */
export const firstFew = (names: readonly string[]): string =>
  names.length <= maxNames ? names.join(" ") : `${names.slice(0, 3).join(" ")} and ${names.length - 3} more`
