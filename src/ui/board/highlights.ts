/** Highlights the items that a sentence names. It reads only the text of marks, so it works on every board. */

import { escape as escapeRegExp } from "effect/RegExp"
import type { RunBoard } from "./fold.ts"
import type { Mark } from "./marks.ts"

/** A word. Hyphens are part of it, as in `us-east`. */
const word = /[a-z][a-z\d]*(?:-[a-z\d]+)*/gi

/** The form of an item's name: a key such as `x`, or a numbered item such as `w15` or `s1a`. */
const itemName = /^([x-z]|[a-z]+\d+[a-z]?)$/

type TextMark = Extract<Mark, { readonly kind: "text" }>

/** Splits a text around some of its parts, which become chips. A chip keeps its colour, unless that is grey. */
const splitAt = (mark: TextMark, matches: readonly RegExpExecArray[]): readonly TextMark[] => {
  const colour = mark.colour === "dim" || mark.colour === "faint" ? "strong" : mark.colour
  const slice = (from: number, to: number): TextMark => ({
    ...mark,
    x: mark.x + from,
    width: to - from,
    text: mark.text.slice(from, to),
  })
  const pieces: TextMark[] = []
  let done = 0
  for (const match of matches) {
    const end = match.index + match[0].length
    pieces.push(slice(done, match.index), { ...slice(match.index, end), colour, look: "chip" })
    done = end
  }
  pieces.push(slice(done, mark.text.length))
  return pieces.filter(({ text }) => text !== "")
}

/** Turns the parts of texts that `find` returns into chips. */
const withChips = (marks: readonly Mark[], find: (text: string) => readonly RegExpExecArray[]): readonly Mark[] =>
  marks.flatMap((mark): readonly Mark[] =>
    mark.kind === "text" && mark.look !== "chip" ? splitAt(mark, find(mark.text)) : [mark],
  )

/** Returns the marks with a chip for each node, region, key or numbered item of `sentence`. */
export const withNamedMarked = (marks: readonly Mark[], sentence: string, board: RunBoard): readonly Mark[] => {
  const places = new Set([...board.cluster.members.values()].flatMap(({ id, region }) => [id, region]))
  // In a table of logs, an entry with a chip would look committed.
  const marksItems = board.model.columns.every(({ logs }) => logs === undefined)
  const names = new Set(sentence.match(word)?.filter((each) => places.has(each) || (marksItems && itemName.test(each))))
  return withChips(marks, (text) => [...text.matchAll(word)].filter(([name]) => names.has(name)))
}

/** Finds a phrase in a text, except where it is part of a longer word or number. */
export const findPhrase = (text: string, phrase: string): readonly RegExpExecArray[] => {
  // The phrase "3" is not in "w3", "1.3", "+3", "30" or "3.5".
  const pattern = new RegExp(`(?<![\\w.+])${escapeRegExp(phrase)}(?!\\w|\\.\\d)`, "g")
  return [...text.matchAll(pattern)]
}

/** Returns the marks with a chip for each occurrence of `phrase`. */
export const withPhraseMarked = (marks: readonly Mark[], phrase: string | undefined): readonly Mark[] =>
  phrase === undefined ? marks : withChips(marks, (text) => findPhrase(text, phrase))
