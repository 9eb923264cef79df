/** Highlights the items that a sentence names. It reads only the text of marks, so it works on every board. */

import { escape as escapeRegExp } from "effect/RegExp"
import type { Colour } from "#simulator/kit"
import { widthOf } from "#simulator/text"
import type { RunBoard } from "../observe/fold.ts"
import { proseWith } from "../observe/names.ts"
import type { ClickTarget, Mark } from "./marks.ts"

/** A word. Hyphens are part of it, as in `us-east`. */
const word = /[a-z][a-z\d]*(?:-[a-z\d]+)*/gi

/** The form of an item's name: a key such as `x`, or a numbered item such as `w15` or `s1a`. */
const itemName = /^([x-z]|[a-z]+\d+[a-z]?)$/

type TextMark = Extract<Mark, { readonly kind: "text" }>

/** Splits a text around some of its parts, which become chips. By default, a chip keeps its colour, unless that is grey. */
const splitAt = (mark: TextMark, matches: readonly RegExpExecArray[], own = mark.colour): readonly TextMark[] => {
  const colour = own === "dim" || own === "faint" ? "strong" : own
  const slice = (from: number, to: number): TextMark => ({
    ...mark,
    x: mark.x + widthOf(mark.text.slice(0, from)),
    width: widthOf(mark.text.slice(from, to)),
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
const withChips = (
  marks: readonly Mark[],
  find: (text: string) => readonly RegExpExecArray[],
  colour?: Colour,
): readonly Mark[] =>
  marks.flatMap((mark): readonly Mark[] =>
    mark.kind === "text" && mark.look !== "chip" ? splitAt(mark, find(mark.text), colour) : [mark],
  )

/** The first request in a sentence that the board can follow. */
export const requestIn = (sentence: string, board: RunBoard): string | undefined =>
  sentence.match(word)?.find((each) => board.journeyOf(each) !== undefined)

/** Damage is red. The badge of any other trouble is amber, with a word in capitals or a sign. */
const showsFault = ({ colour, text }: TextMark): boolean =>
  colour === "bad" || (colour === "warn" && /[A-Z]{3}|[!‖]$/.test(text))

/** Only a fault stays as bright as the subject of a step. */
const quietened = (mark: Mark): Mark =>
  mark.kind === "text" && mark.look === "chip" && !showsFault(mark) ? { ...mark, look: "bold" } : mark

/** Leaves chips only to faults, and to the request of `sentence` or else to each of its nodes, regions, keys and numbered items. */
export const withNamedMarked = (marks: readonly Mark[], sentence: string, board: RunBoard): readonly Mark[] => {
  const places = new Set([...board.cluster.members.values()].flatMap(({ id, region }) => [id, region]))
  const subject = requestIn(sentence, board) ?? proseWith(board.names, sentence)
  const names = new Set(subject.match(word)?.filter((each) => places.has(each) || itemName.test(each)))
  // In a table of logs, a chip in the colour of its entry would look committed.
  const colour = board.model.columns.some(({ logs }) => logs !== undefined) ? "strong" : undefined
  return withChips(marks.map(quietened), (text) => [...text.matchAll(word)].filter(([name]) => names.has(name)), colour)
}

/** The targets for the nodes and regions that a sentence names by their ids. A node without a target has that of its box. */
export const targetsNamedIn = (
  sentence: string,
  { model, cluster }: RunBoard,
  targets: readonly ClickTarget[],
): readonly string[] => {
  const groups = model.columns.flatMap(({ boxes = [] }) => boxes.map(cluster.nodesOf))
  const hasTarget = (id: string) => targets.some(({ node }) => node === id)
  return (sentence.match(word) ?? []).flatMap(
    (id) => [id, ...(groups.find((each) => each.includes(id)) ?? [])].find(hasTarget) ?? [],
  )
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
