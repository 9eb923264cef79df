/** Text layout: word wrap, headings, plurals and lists. */
import { cut, padEnd, widthOf } from "#text"

export { cut }

/** Wraps text at spaces to `width` columns. A word that is longer than a line stays whole. */
export const wrap = (words: string, width: number): readonly string[] => {
  const lines: string[] = []
  for (const word of words.split(" ")) {
    const line = lines.at(-1)
    if (line !== undefined && widthOf(line) + 1 + widthOf(word) <= width) lines[lines.length - 1] = `${line} ${word}`
    else lines.push(word)
  }
  return lines
}

/** Wraps text beside a heading that is `left` columns wide. An optional limit truncates the number of lines. */
export const beside = (heading: string, words: string, width: number, left: number, most?: number): string[] => {
  const all = wrap(words, width - left).map((line) => cut(line, width - left))
  const shown =
    most === undefined || all.length <= most ? all : [...all.slice(0, most - 1), cutLast(all, most, width - left)]
  return shown.map((line, nth) => `${padEnd(nth === 0 ? heading : "", left)}${line}`.trimEnd())
}

const cutLast = (lines: readonly string[], most: number, room: number): string =>
  cut(`${lines[most - 1]} …`, room).replace(/ ?…$/, "…")

export const plural = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? "" : "s"}`

/** `a`, `a and b`, `a, b and c`. */
export const listed = (words: readonly string[]): string =>
  words.length < 2 ? words.join("") : `${words.slice(0, -1).join(", ")} and ${words.at(-1)}`

/** The maximum number of names that `few` lists in full. */
const mostNames = 12

/** Joins names with spaces. A long list becomes its first 3 names and a count. */
export const few = (names: readonly string[]): string =>
  names.length <= mostNames ? names.join(" ") : `${names.slice(0, 3).join(" ")} and ${names.length - 3} more`
