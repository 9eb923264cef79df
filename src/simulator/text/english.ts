/** Plurals and lists in English. */

/** Formats a count with its noun, which must have a regular plural: `1 node`, `2 nodes`, `2 entries`. */
export const plural = (count: number, noun: string): string =>
  `${count} ${count === 1 ? noun : `${noun.replace(/(?<=[^aeiou])y$/, "ie")}s`}`

/** Joins items as an English list: `a`, `a and b`, `a, b and c`. */
export const listed = (text: readonly string[]): string =>
  text.length < 2 ? text.join("") : `${text.slice(0, -1).join(", ")} and ${text.at(-1)}`

/** The maximum number of names that `firstFew` lists in full. */
const maxNames = 12

/** Joins names with spaces. A long list becomes its first 3 names and a count. */
export const firstFew = (names: readonly string[]): string =>
  names.length <= maxNames ? names.join(" ") : `${names.slice(0, 3).join(" ")} and ${names.length - 3} more`

/** Converts a tag such as `NotLeader` to `not leader`. */
export const formatTag = (tag: string): string =>
  /^[A-Z][a-z]/.test(tag) ? tag.replace(/(?<=[a-z])(?=[A-Z])/g, " ").toLowerCase() : tag
