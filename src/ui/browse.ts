/** The state of the trace panel: its filter, its scroll position and its cached rows. */
import type { Describable } from "#run"
import { Filter } from "./filter.ts"
import { Listing } from "./controls/trace-list.ts"

export class Browse extends Filter {
  /** Whether to show all entries instead of only the key events. */
  every = false
  /** The number of rows scrolled back. */
  scroll = 0
  #listing: Listing | undefined

  /** Returns the row list for the current filter. `only` restricts it to the given entries. */
  list(run: Describable, index: number, only: ReadonlySet<number> | undefined): Listing {
    const wanted = { filter: this.filter, every: this.every, only }
    if (this.#listing?.suits(run, wanted) !== true) this.#listing = new Listing(run, wanted, index)
    return this.#listing
  }

  /** Whether the filter is still scanning a long trace. */
  get searching(): boolean {
    return this.filter !== "" && this.#listing?.whole === false
  }

  override type(key: string): void {
    this.scroll = 0
    super.type(key)
  }

  scrollBy(rows: number): void {
    this.scroll = Math.max(0, this.scroll + rows)
  }
}
