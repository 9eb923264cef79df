/** Text search: the input field of a filter, and the fuzzy ranking of menu rows. */
import type { MenuItem } from "../scene.ts"

/** Whether `letters` is a subsequence of the text. */
const isSubsequence = (text: string, letters: string): boolean => {
  let at = 0
  for (const letter of letters) {
    at = text.indexOf(letter, at) + 1
    if (at === 0) return false
  }
  return true
}

/** Ranks a row, best first: label prefix, label substring, description substring, label subsequence. Infinity means no match. */
const rankOf = ({ label, description }: MenuItem, query: string): number => {
  const name = label.toLowerCase()
  if (name.startsWith(query)) return 0
  if (name.includes(query)) return 1
  if (description.toLowerCase().includes(query)) return 2
  return isSubsequence(name, query.replaceAll(" ", "")) ? 3 : Number.POSITIVE_INFINITY
}

/** Returns the matching rows, best first. An empty query returns all rows, including headings. */
export const search = <Item extends MenuItem>(rows: readonly Item[], typed: string): readonly Item[] => {
  const query = typed.trim().toLowerCase()
  if (query === "") return rows
  return rows
    .filter(({ isHeading }) => isHeading !== true)
    .map((row) => ({ row, rank: rankOf(row, query) }))
    .filter(({ rank }) => rank < Number.POSITIVE_INFINITY)
    .sort((a, b) => a.rank - b.rank)
    .map(({ row }) => row)
}

const maxFilterLength = 60

/** The input field of a filter. */
export class Filter {
  filter = ""
  /** Whether the filter has the keyboard. */
  typing = false

  /** Handles a key while the user is typing. */
  type(key: string): void {
    if (key === "enter") this.typing = false
    else if (key === "escape") {
      this.typing = false
      this.filter = ""
    } else if (key === "backspace") this.filter = [...this.filter].slice(0, -1).join("")
    else if (key === "space") this.filter += " "
    else if ([...key].length === 1 && this.filter.length < maxFilterLength) this.filter += key
  }
}
