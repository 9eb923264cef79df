/**
 * Why an invariant broke, without what changes from run to run: two mistakes behind one invariant are told apart by it. Names, numbers and
 * the grammar that hangs on numbers are left out of the explanation; a place in a file stays, for a mistake in a program has one.
 */
import type { InvariantResult, RunResult } from "#run"

const words = /[\p{L}\p{N}_]+(?:[./:#-]+[\p{L}\p{N}_]+)*/gu
const place = /:\d+:\d+$/
const grammar = new Set(["and", "are", "had", "has", "have", "is", "was", "were"])

/** Every text in plain data, but for the names of its fields and of its kind. */
const textsIn = (value: unknown): readonly string[] => {
  if (typeof value === "string") return [value]
  if (typeof value !== "object" || value === null) return []
  return Object.entries(value).flatMap(([key, each]) => (key === "_tag" ? [] : textsIn(each)))
}

/** Empty where the invariant knows only one. */
export const reasonOf = ({ input, world }: RunResult, { violation }: InvariantResult): string => {
  if (violation?.reason === undefined) return ""
  const names = new Set(textsIn([world.nodes, input.operations]).flatMap((text) => text.match(words) ?? []))
  const isTold = (word: string) =>
    place.test(word) || !(word.length === 1 || /\p{N}/u.test(word) || names.has(word) || grammar.has(word))
  return (violation.reason.match(words) ?? [])
    .filter(isTold)
    .map((word) => word.replace(/s$/, ""))
    .join(" ")
}
