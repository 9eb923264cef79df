/**
 * The brokers' replicated state machine: the partitions and their consumer group. All entries of a key are in one
 * partition, in append order. When a consumer joins or leaves, the group rebalances and its generation increases,
 * which makes stale consumers detectable.
 */
import type * as Effect from "effect/Effect"
import type { recorder } from "#kit"
import type { Place } from "./design.ts"
import { type Batch, Committed, Placed, Rebalanced } from "./protocol.ts"

export type Command =
  | { readonly _tag: "append"; readonly id: string; readonly key: number }
  | { readonly _tag: "join" | "leave"; readonly reader: string }
  | { readonly _tag: "commit"; readonly generation: number; readonly partition: number; readonly offset: number }

type Design = Pick<Place["design"], "fence" | "reset">

/** The maximum number of entries in a batch. */
const batch = 3

export class Partitions {
  readonly #record: Effect.Success<typeof recorder>
  readonly #design: Design
  /** The entries and the committed offset of each partition. */
  readonly #logs: string[][]
  readonly #committed: number[]
  readonly #known = new Set<string>()
  readonly readers = new Set<string>()
  generation = 0

  constructor(count: number, design: Design, record: Effect.Success<typeof recorder>) {
    this.#logs = Array.from({ length: count }, () => [])
    this.#committed = this.#logs.map(() => 0)
    this.#design = design
    this.#record = record
  }

  apply(command: Command): void {
    if (command._tag === "append") this.#append(command.id, command.key % this.#logs.length)
    else if (command._tag === "commit") this.#commit(command.generation, command.partition, command.offset)
    else this.#rebalance(command._tag, command.reader)
  }

  #append(entry: string, partition: number): void {
    const log = this.#logs[partition]
    if (log === undefined || this.#known.has(entry)) return
    this.#known.add(entry)
    this.#record(Placed, { entry, partition, offset: log.push(entry) - 1 })
  }

  #commit(generation: number, partition: number, offset: number): void {
    if (this.#design.fence === "generation" && generation !== this.generation) return
    this.#committed[partition] = offset
    this.#record(Committed, { partition, offset })
  }

  #rebalance(how: "join" | "leave", reader: string): void {
    if (this.readers.has(reader) === (how === "join")) return
    if (how === "join") this.readers.add(reader)
    else this.readers.delete(reader)
    this.generation++
    if (this.#design.reset === "latest")
      for (const [partition, log] of this.#logs.entries()) this.#committed[partition] ||= log.length
    this.#record(Rebalanced, { generation: this.generation, readers: [...this.readers] })
  }

  /** The entries of a partition from its committed offset on. */
  backlog(partition: number): readonly string[] {
    return this.#logs[partition]?.slice(this.#committed[partition]) ?? []
  }

  /** The next batch for a consumer, from the first of its partitions that has a backlog. */
  next(reader: string): Batch | undefined {
    const place = [...this.readers].indexOf(reader)
    if (place < 0) return undefined
    for (let partition = place; partition < this.#logs.length; partition += this.readers.size) {
      const offset = this.#committed[partition] ?? 0
      const entries = this.#logs[partition]?.slice(offset, offset + batch) ?? []
      if (entries.length > 0) return { partition, offset, entries }
    }
    return undefined
  }
}
