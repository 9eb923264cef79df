/** Text search: the input field of a filter, and the ranking of menu rows. */
import type { MenuItem } from "../../scene.ts"

/** A row may also have a name on the command line. */
type Searchable = MenuItem & { readonly name?: string }

/** Ranks a row, best first: label prefix, label substring, every word anywhere in the row. A row that does not match has no rank. */
const rankOf = ({ label, description, name = "" }: Searchable, query: string): number | undefined => {
  const title = label.toLowerCase()
  if (title.startsWith(query)) return 0
  if (title.includes(query)) return 1
  const text = `${label} ${name} ${description}`.toLowerCase()
  return query.split(" ").every((word) => text.includes(word)) ? 2 : undefined
}

/** Returns the matching rows, best first. An empty query returns all rows, including headings. */
export const search = <Item extends Searchable>(rows: readonly Item[], typed: string): readonly Item[] => {
  const query = typed.trim().toLowerCase()
  if (query === "") return rows
  return rows
    .filter(({ isHeading }) => isHeading !== true)
    .flatMap((row) => {
      const rank = rankOf(row, query)
      return rank === undefined ? [] : { row, rank }
    })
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
