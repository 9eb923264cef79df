/** Highlights the items that a sentence names. It reads only the text of marks, so it works on every board. */
import type { RunBoard } from "./fold.ts"
import type { Mark } from "./marks.ts"

/** A word. Hyphens are part of it, as in `us-east`. */
const word = /[a-z][a-z\d]*(?:-[a-z\d]+)*/gi

/** The form of an item's name: a key such as `x`, or a numbered item such as `w15` or `s1a`. */
const itemName = /^([x-z]|[a-z]+\d+[a-z]?)$/

/** Turns the parts of texts that `find` returns into chips. A part keeps its colour, unless it is grey. */
const withChips = (marks: readonly Mark[], find: (text: string) => readonly RegExpExecArray[]): readonly Mark[] =>
  marks.flatMap((mark): readonly Mark[] => {
    if (mark.kind !== "text" || mark.look === "chip") return [mark]
    const cuts = [0, ...find(mark.text).flatMap(({ index, 0: part }) => [index, index + part.length])]
    const colour = mark.colour === "dim" || mark.colour === "faint" ? "strong" : mark.colour
    return cuts.flatMap((from, nth): readonly Mark[] => {
      const text = mark.text.slice(from, cuts[nth + 1])
      const piece = { ...mark, x: mark.x + from, width: text.length, text }
      return text === "" ? [] : [nth % 2 === 0 ? piece : { ...piece, colour, look: "chip" }]
    })
  })

/** Returns the marks with a chip for each node, region, key or numbered item of `sentence`. */
export const withNamedMarked = (marks: readonly Mark[], sentence: string, board: RunBoard): readonly Mark[] => {
  const places = new Set([...board.cluster.members.values()].flatMap(({ id, region }) => [id, region]))
  // In a table of logs, an entry with a chip would look committed.
  const marksItems = board.model.columns.every(({ logs }) => logs === undefined)
  const names = new Set(sentence.match(word)?.filter((each) => places.has(each) || (marksItems && itemName.test(each))))
  return withChips(marks, (text) => [...text.matchAll(word)].filter(([name]) => names.has(name)))
}

/** Finds a phrase in a text, except where it is part of a longer word or number. */
export const findPhrase = (text: string, phrase: string): readonly RegExpExecArray[] => [
  ...text.matchAll(new RegExp(`(?<![\\w.+])${phrase.replace(/[$()*+.?[\\\]^{|}]/g, "\\$&")}(?!\\w|\\.\\d)`, "g")),
]

/** Returns the marks with a chip for each occurrence of `phrase`. */
export const withPhraseMarked = (marks: readonly Mark[], phrase: string | undefined): readonly Mark[] =>
  phrase === undefined ? marks : withChips(marks, (text) => findPhrase(text, phrase))
