/** Text layout: word wrap and headings. */
import { commandPattern } from "./command.ts"
import { cellsOf, cut, padEnd, styledWidthOf, widthOf } from "./width.ts"

/** Joins items with a separator into lines of at most `width` columns. An item that is longer than a line stays whole. */
export const fillLines = (items: readonly string[], separator: string, width: number, measure = widthOf): string[] => {
  const lines: string[] = []
  for (const item of items) {
    const line = lines.at(-1)
    const longer = `${line}${separator}${item}`
    if (line !== undefined && measure(longer) <= width) lines[lines.length - 1] = longer
    else lines.push(item)
  }
  return lines
}

/** Chinese and Japanese have no spaces, so a line may end after any character that no closing punctuation follows. */
const ideographicBreak =
  /(?<=[\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}，！？：；])(?![\p{M}\p{Po}\p{Pe}\p{Pf}ー])(?<!\p{Ps})/u

/** Joins words into lines. One that is longer than a line stays whole, unless its script has no spaces. */
export const wrapWords = (words: readonly string[], width: number): string[] =>
  fillLines(
    words.flatMap((word) => (widthOf(word) <= width ? word : fillLines(word.split(ideographicBreak), "", width))),
    " ",
    width,
  )

/** Wraps text at spaces to `width` columns, as `wrapWords` does. */
export const wrap = (text: string, width: number): readonly string[] => wrapWords(text.split(" "), width)

/** Like `wrap`, but splits a word that is longer than a line. Unlike in `wrap-ansi`, that word starts a line. Empty text has no lines. */
export const wrapHard = (text: string, width: number): readonly string[] => {
  const fitting = (unit: string) => (widthOf(unit) <= width ? unit : cellsOf(unit).filter(Boolean))
  const piecesOf = (word: string) =>
    widthOf(word) <= width ? word : fillLines(word.split(ideographicBreak).flatMap(fitting), "", width)
  return fillLines(text.match(/\S+|(?<= ) /gu)?.flatMap((word) => piecesOf(word.trim())) ?? [], " ", width)
}

/** A command of Snowglobe up to the punctuation at which its sentence continues, a word, or the empty word between two spaces. */
const commandOrWord = /[^ ]*(?:npx |pnpm )?snowglobe [a-z-](?:\\'|'[^']*'|.)*?(?:[;,.](?= )|$)|[^ ]+|(?<= )(?= )/g

/** Spaces inside an argument of a command are no gap. */
const commandOrGap = new RegExp(`${commandPattern}| {2,}`, "g")

const wrapLine = (line: string, width: number): string => {
  if (styledWidthOf(line) <= width) return line
  const gaps = [...line.matchAll(commandOrGap)].filter(([text]) => text.startsWith(" "))
  const starts = gaps.map((gap) => line.slice(0, gap.index + gap[0].length))
  const heading = starts.findLast((each) => styledWidthOf(each) <= width / 2) ?? ""
  const left = styledWidthOf(heading)
  const words = line.slice(heading.length).match(commandOrWord) ?? []
  return heading + fillLines(words, " ", width - left, styledWidthOf).join(`\n${" ".repeat(left)}`)
}

/** Wraps finished output at spaces. Text after an indentation or a gap keeps its column, and a command stays whole, so that it can be copied. */
export const wrapOutput = (text: string, width: number): string => text.replace(/.+/g, (line) => wrapLine(line, width))

/** Wraps text beside a heading that is `left` columns wide. An optional limit truncates the number of lines. */
export const beside = (heading: string, text: string, width: number, left: number, max?: number): string[] => {
  const all = wrap(text, width - left).map((line) => cut(line, width - left))
  const shown =
    max === undefined || all.length <= max ? all : [...all.slice(0, max - 1), cutLast(all, max, width - left)]
  return shown.map((line, nth) => `${padEnd(nth === 0 ? heading : "", left)}${line}`.trimEnd())
}

const cutLast = (lines: readonly string[], max: number, room: number): string =>
  cut(`${lines[max - 1]} …`, room).replace(/ ?…$/, "…")
