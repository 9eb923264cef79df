/** Suggests the name that a misspelled word probably means. */
import { quote } from "./controls.ts"

/**
 * The number of insertions, deletions, substitutions and transpositions that turn one word into another
 * (Damerau-Levenshtein). The common libraries count a transposition, the usual typo in a short name, as 2 edits.
 */
const editDistance = (from: string, to: string): number => {
  let before: number[] = []
  let above = Array.from({ length: to.length + 1 }, (_, column) => column)
  for (let row = 1; row <= from.length; row++) {
    const here = [row]
    for (let column = 1; column <= to.length; column++) {
      const same = from[row - 1] === to[column - 1]
      let min = Math.min(
        (above[column] as number) + 1,
        (here[column - 1] as number) + 1,
        (above[column - 1] as number) + (same ? 0 : 1),
      )
      if (row > 1 && column > 1 && from[row - 1] === to[column - 2] && from[row - 2] === to[column - 1]) {
        min = Math.min(min, (before[column - 2] as number) + 1)
      }
      here.push(min)
    }
    before = above
    above = here
  }
  return above[to.length] as number
}

/** The name that a misspelled word probably means; undefined if no name is similar. */
export const closestName = (word: string, names: readonly string[]): string | undefined => {
  if (word.length === 0 || word.length > 100) return undefined
  const lower = word.toLowerCase()
  const far = (name: string) => editDistance(lower, name.toLowerCase())
  const begun = names.find((name) => name.toLowerCase().startsWith(lower))
  if (begun !== undefined) return begun
  const near = names
    .map((name) => [far(name), name] as const)
    .filter(([edits, name]) => edits <= Math.max(1, Math.floor(Math.max(word.length, name.length) / 3)))
    .sort(([left], [right]) => left - right)[0]
  return near?.[1] ?? matchBySegment(lower, names)
}

/** Matches one segment of a name: `storm` may mean `replication/storm`. */
const matchBySegment = (word: string, names: readonly string[]): string | undefined =>
  names.find((name) =>
    name
      .toLowerCase()
      .split(/[/.]/)
      .some((half) => half.length > 1 && editDistance(word, half) <= Math.floor(half.length / 4)),
  )

/**
 * The error for an unknown name, such as `unknown fault kind 'crsh'; did you mean crash? valid values: latency, loss,
 * …`.
 */
export const formatUnknownName = (
  word: string,
  names: readonly string[],
  noun: string,
  where = "",
  suggestion = closestName(word, names),
): string => {
  const hint = suggestion === undefined ? "" : `did you mean ${suggestion}? `
  return `unknown ${noun} ${quote(word)}${where}; ${hint}${names.length === 0 ? "none is defined" : `valid values: ${names.join(", ")}`}`
}
