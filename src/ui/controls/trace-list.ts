/**
 * The filtered rows of the trace panel. Matches are cached and only new entries are scanned, so the cost per frame does not grow with
 * the run. The list covers only entries that are still in memory, because recovering older ones needs a rerun.
 */
import { type Describable, entryDescriber, isNotable } from "#run"
import { type Entry, Kind } from "#sim"
import { wayOf } from "../node-names.ts"
import type { TraceRow } from "../scene.ts"
import { Filter } from "./search.ts"

/** The criteria that select rows. */
export interface Wanted {
  /** A case-insensitive substring of the row. A leading `!` negates it. If empty, only key events match. */
  readonly filter: string
  /** Whether an empty filter matches all entries instead of only the key events. */
  readonly every: boolean
  /** Restricts the rows to these entries, such as the causal chain of a violation. */
  readonly only: ReadonlySet<number> | undefined
}

/** The maximum number of entries to scan per frame. */
const patience = 20_000

const told = new Set<number>([Kind.call, Kind.return, Kind.drop, Kind.refuse, Kind.defect])
const quiet = new Set<number>([Kind.write, Kind.sync, Kind.send, Kind.hold, Kind.duplicate, Kind.log])
const grave = new Set<number>([Kind.crash, Kind.fault, Kind.damage, Kind.stopped, Kind.defect])
const relief = new Set<number>([Kind.heal, Kind.boot, Kind.resume, Kind.calm])

const toneOf = (entry: Entry, notable: boolean): TraceRow["tone"] => {
  const { kind, value } = entry
  if (grave.has(kind)) return "bad"
  if (relief.has(kind)) return "ok"
  if (kind === Kind.drop || kind === Kind.refuse || kind === Kind.hold) return "warn"
  if (kind === Kind.return) {
    return (value as { readonly outcome: { readonly _tag: string } }).outcome._tag === "ok" ? "plain" : "warn"
  }
  if (kind === Kind.fact) return notable ? "info" : "plain"
  return quiet.has(kind) ? "dim" : "plain"
}

/** Formats the node of an entry, or the sender and receiver of a message. */
export const whoOf = (run: Describable, { kind, node, peer, cause }: Entry): string => {
  const who = (index: number) => run.world.nodes[index] ?? { id: "world", part: "" }
  if (kind === Kind.send) return wayOf(who(node), who(peer))
  if (kind === Kind.deliver) return wayOf(who(peer), who(node))
  if (kind === Kind.drop || kind === Kind.hold || kind === Kind.duplicate) {
    const sent = run.trace.entry(cause)
    return wayOf(who(sent.node), who(sent.peer))
  }
  return who(node).id
}

export class Listing {
  readonly #run: Describable
  readonly #wanted: Wanted
  readonly #notable: (entry: Entry) => boolean
  readonly #say: (entry: Entry) => string
  /** The scanned range of entries is `low` to `high`. `matches` holds its matching entries in order. */
  #low: number
  #high: number
  /** The oldest entry that may be scanned. */
  #first = 0
  #matches: number[] = []
  /** The last rows returned. They are valid for one input only, because a fault's description includes its duration. */
  #shown: { readonly input: Describable["input"] | undefined; readonly rows: readonly TraceRow[] } = {
    input: undefined,
    rows: [],
  }

  constructor(run: Describable, wanted: Wanted, index: number) {
    this.#run = run
    this.#wanted = wanted
    this.#notable = isNotable(run)
    this.#say = entryDescriber(run)
    this.#low = index
    this.#high = index
  }

  /** Whether this list was created for the same run and criteria. */
  suits(run: Describable, { filter, every, only }: Wanted): boolean {
    const { filter: had, every: all, only: chosen } = this.#wanted
    return this.#run === run && filter === had && every === all && only === chosen
  }

  /** Returns matching rows among the first `index` entries, newest first, after skipping `skip`. Entries in `lit` are highlighted. */
  rows(index: number, most: number, skip: number, lit: ReadonlySet<number>): readonly TraceRow[] {
    this.#cover(index, most + skip)
    const end = this.#end(index)
    const chosen = this.#matches.slice(Math.max(0, end - skip - most), Math.max(0, end - skip))
    const { input } = this.#run
    const known = this.#shown.input === input ? this.#shown.rows : []
    const rows = chosen.map(
      (index) =>
        known.find(({ entry, lit: wasLit }) => entry.index === index && wasLit === lit.has(index)) ??
        this.#row(this.#run.trace.entry(index), lit.has(index)),
    )
    this.#shown = { input, rows }
    return rows.toReversed()
  }

  /** Returns the number of matches found so far among the first `index` entries. */
  count(index: number): number {
    this.#cover(index, 0)
    return this.#end(index)
  }

  /** Whether the scan has reached the oldest entry. */
  get whole(): boolean {
    return this.#low === this.#first
  }

  /** Counts the cached matches before `index`, by binary search. */
  #end(index: number): number {
    let low = 0
    let high = this.#matches.length
    while (low < high) {
      const middle = (low + high) >> 1
      if ((this.#matches[middle] as number) < index) low = middle + 1
      else high = middle
    }
    return low
  }

  /** Returns the first matching entry from `index` up to, but not including, `end`. */
  after(index: number, end: number): number | undefined {
    // Limit the scan if the entries were dropped, because they have to be recomputed.
    const last = this.#run.trace.keeps(index) ? end : Math.min(end, index + patience)
    for (let entry = index; entry < last; entry++) if (this.#matchesEntry(entry)) return entry
    return undefined
  }

  /** Describes an entry. */
  say(entry: Entry): string {
    return this.#say(entry)
  }

  #cover(index: number, most: number): void {
    let left = patience
    if (index < this.#low || index - this.#high > patience) {
      this.#low = index
      this.#high = index
      this.#matches = []
    }
    this.#first = this.#wanted.only === undefined ? this.#run.trace.keptBefore(index) : 0
    if (this.#low < this.#first) {
      this.#matches = this.#matches.slice(this.#end(this.#first))
      this.#low = this.#first
      this.#high = Math.max(this.#high, this.#first)
    }
    for (; this.#high < index; this.#high++) if (this.#matchesEntry(this.#high)) this.#matches.push(this.#high)
    const earlier: number[] = []
    // With a filter, scan the whole trace eventually, so that the match count is complete.
    const enough = this.#wanted.filter === "" ? most - this.#end(index) : Number.POSITIVE_INFINITY
    while (this.#low > this.#first && earlier.length < enough && left-- > 0) {
      this.#low--
      if (this.#matchesEntry(this.#low)) earlier.push(this.#low)
    }
    if (earlier.length > 0) this.#matches = [...earlier.reverse(), ...this.#matches]
  }

  #matchesEntry(index: number): boolean {
    const { filter, every, only } = this.#wanted
    if (only !== undefined) return only.has(index)
    const entry = this.#run.trace.entry(index)
    if (filter === "") return every || told.has(entry.kind) || this.#notable(entry)
    const inverse = filter.startsWith("!")
    const sought = (inverse ? filter.slice(1) : filter).toLowerCase()
    return `${whoOf(this.#run, entry)} ${this.#say(entry)}`.toLowerCase().includes(sought) !== inverse
  }

  #row(entry: Entry, lit: boolean): TraceRow {
    return {
      entry,
      who: whoOf(this.#run, entry),
      words: this.#say(entry),
      tone: toneOf(entry, this.#notable(entry)),
      lit,
    }
  }
}

/** The state of the trace panel: its filter, its scroll position and its cached rows. */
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
