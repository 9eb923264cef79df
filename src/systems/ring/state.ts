/**
 * What a shard holds: its rows and its map, as its log has them, so every replica of it has the same, and a restarted one has it
 * again. What a request may do is decided here, in the order of the log: an update that comes
 * behind the entry that gave its key away is refused, however long it waited.
 */
import { isBefore } from "#consistency"
import { type Place, type RingDesign, timing } from "./design.ts"
import { isPlain } from "./keys.ts"
import { firstMap, isNewer, ownershipOf, type ShardMap, shardApart, wayOf } from "./map.ts"
import type { Read } from "./protocol.ts"
import { type Change, changed, type Row, unwritten, type Version } from "./row.ts"

/** An entry of a shard's log. */
export type Command =
  | { readonly _tag: "adopt"; readonly map: ShardMap }
  | {
      readonly _tag: "update"
      readonly key: string
      readonly epoch: number
      readonly source: string
      readonly nth: number
      readonly change: Change
    }
  | {
      readonly _tag: "rows"
      readonly epoch: number
      readonly rows: readonly { readonly key: string; readonly row: Row }[]
    }
  | { readonly _tag: "drop"; readonly epoch: number }
  | { readonly _tag: "convert"; readonly format: number }

/** What became of a command. */
export type Result =
  | { readonly _tag: "done"; readonly version: Version }
  | { readonly _tag: "refused"; readonly reason: string }
  | { readonly _tag: "misrouted" }

/** What a shard can say to a request for a key, routed by a map of some epoch. */
export type Standing = "serve" | "retry later" | "wrong shard"

/** Who wants to hear of what the log did. */
export interface Watcher {
  readonly adopted: (map: ShardMap) => void
  readonly holds: (key: string, row: Row) => void
  readonly dropped: (epoch: number, keys: readonly string[]) => void
  readonly migrated: (format: number, left: number) => void
}

const misrouted: Result = { _tag: "misrouted" }

export class ShardState {
  readonly rows = new Map<string, Row>()
  readonly #shard: string
  readonly #design: RingDesign
  readonly #first: ShardMap
  /** Whether it is the shard of celebrities, and has to believe whoever says that somebody is one. */
  readonly #isForCelebrities: boolean
  readonly #watcher: Watcher
  /** By request, in this epoch: one of an earlier epoch can only be misrouted. */
  readonly #results = new Map<string, Result>()
  map: ShardMap
  /** The format in which it writes. */
  format = 1
  /** How many batches of rows it has converted. */
  conversions = 0

  constructor(shard: string, { design, parameters }: Pick<Place, "design" | "parameters">, watcher: Watcher) {
    this.#shard = shard
    this.#design = design
    this.#watcher = watcher
    this.#first = firstMap(parameters)
    this.#isForCelebrities = design.route === "router-list" && shard === shardApart(parameters)
    this.map = this.#first
  }

  reset(): void {
    this.rows.clear()
    this.#results.clear()
    this.map = this.#first
    this.format = 1
    this.conversions = 0
  }

  apply(command: Command, request: string): void {
    switch (command._tag) {
      case "adopt":
        this.#adopt(command.map)
        return
      case "update":
        this.#results.set(request, this.#update(command))
        return
      case "rows":
        if (command.epoch !== this.map.epoch) return
        for (const { key, row } of command.rows) this.#take(key, row)
        this.#results.set(request, { _tag: "done", version: unwritten })
        return
      case "drop":
        this.#drop(command.epoch)
        return
      case "convert":
        this.#convert(command.format)
    }
  }

  #adopt(map: ShardMap): void {
    if (!isNewer(map, this.map)) return
    if (map.epoch > this.map.epoch) this.#results.clear()
    this.map = map
    this.#watcher.adopted(map)
  }

  #update({ key, epoch, source, nth, change }: Command & { readonly _tag: "update" }): Result {
    if (this.standing(key, epoch) !== "serve") return misrouted
    const row = this.rows.get(key)
    const last = row?.seen[source]
    if (last !== undefined && last.nth >= nth) return { _tag: "done", version: last.version }
    const content = changed(row?.content, change)
    if (typeof content === "string") return { _tag: "refused", reason: content }
    const version = { epoch: this.map.epoch, lsn: (row?.version.lsn ?? 0) + 1 }
    this.#hold(key, { version, format: this.format, seen: { ...row?.seen, [source]: { nth, version } }, content })
    return { _tag: "done", version }
  }

  /** Takes a row from whoever gives it away; an older version never replaces a newer one. */
  #take(key: string, row: Row): void {
    const held = this.rows.get(key)
    const isOlder = held !== undefined && !isBefore(held.version, row.version)
    if (!isOlder || this.#design.reshard === "unversioned") this.#hold(key, row)
  }

  #hold(key: string, row: Row): void {
    this.rows.set(key, row)
    this.#watcher.holds(key, row)
  }

  #drop(epoch: number): void {
    if (epoch !== this.map.epoch) return
    const gone = [...this.rows.keys()].filter((key) => this.#ownership(key).newOwner !== this.#shard)
    for (const key of gone) this.rows.delete(key)
    this.#watcher.dropped(epoch, gone)
  }

  /** Writes some more of its rows in a format; whatever is written from now on is in it at once. */
  #convert(format: number): void {
    this.conversions++
    this.format = Math.max(this.format, format)
    for (const key of this.#behind(format).slice(0, timing.conversion)) {
      this.rows.set(key, { ...(this.rows.get(key) as Row), format })
    }
    this.#watcher.migrated(this.format, this.behind(format))
  }

  #behind(format: number): readonly string[] {
    return [...this.rows].flatMap(([key, row]) => (row.format < format ? [key] : []))
  }

  /** How many rows are in an older format. */
  behind(format: number): number {
    return this.#behind(format).length
  }

  #ownership(key: string) {
    return ownershipOf(wayOf(this.#design), this.map, key)
  }

  result(request: string): Result {
    return this.#results.get(request) ?? misrouted
  }

  /** Whether it carries out what it is asked, by whichever map that came. */
  trusts(key: string): boolean {
    return this.#design.check === "cached" || (this.#isForCelebrities && isPlain(key))
  }

  /** What to say to a request for a key, routed by the map of an epoch. */
  standing(key: string, epoch: number): Standing {
    if (this.trusts(key)) return "serve"
    if (epoch > this.map.epoch) return "retry later"
    const { owner, newOwner } = this.#ownership(key)
    const isAway = this.#design.reshard === "offline" && newOwner !== this.#shard
    if (epoch === this.map.epoch && owner === this.#shard) return isAway ? "retry later" : "serve"
    return epoch === this.map.epoch && newOwner === this.#shard ? "retry later" : "wrong shard"
  }

  /** Whether this shard is the one that answers for a key, by its own map. */
  owns(key: string): boolean {
    return this.#ownership(key).owner === this.#shard
  }

  /** What to say to a request for all keys at once. */
  standingForAll(epoch: number): Standing {
    if (this.#design.check === "cached") return "serve"
    if (epoch > this.map.epoch || (epoch === this.map.epoch && this.map.phase === "sealed")) return "retry later"
    return epoch === this.map.epoch ? "serve" : "wrong shard"
  }

  /** Its own plain keys behind one, in order. */
  list(after: string): readonly Read[] {
    const listed: Read[] = []
    for (const [key, { version, content }] of this.rows) {
      if (key > after && isPlain(key) && (this.owns(key) || this.#design.check === "cached"))
        listed.push({ key, version, text: content._tag === "text" ? content.text : null })
    }
    return listed.sort((a, b) => (a.key < b.key ? -1 : 1))
  }

  /** Who is to have a key that this shard holds and will not, or no longer does, own. */
  newOwner(key: string): string | undefined {
    const { newOwner } = this.#ownership(key)
    return newOwner === this.#shard ? undefined : newOwner
  }

  /** Which of these rows are not here, or older. */
  lacks(held: readonly { readonly key: string; readonly version: Version }[]): readonly string[] {
    const isMissing = (key: string, version: Version): boolean => {
      const own = this.rows.get(key)
      if (own === undefined) return true
      // Without versions nobody can tell old from new: that something is there has to do.
      return this.#design.reshard !== "unversioned" && isBefore(own.version, version)
    }
    return held.filter(({ key, version }) => isMissing(key, version)).map(({ key }) => key)
  }
}
