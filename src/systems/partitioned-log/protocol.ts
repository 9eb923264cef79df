/** What brokers and the database are asked, and what they have done. */

import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { formatEntry } from "#consistency"
import { journal, type Labels, labels, NotLeader, says } from "#kit"
import { sayLog } from "#systems/replication"

const partition = Schema.Int
const offset = Schema.Int
const generation = Schema.Int

/** The partitions have been shared out anew: whoever hears this joins again. */
export class IllegalGeneration extends Schema.TaggedError<IllegalGeneration>()("IllegalGeneration", {}) {}
const errors = Schema.Union([NotLeader, IllegalGeneration])

/** What a reader gets: entries of a partition, the first of them at this offset. */
export const Batch = Schema.Struct({ partition, offset, entries: Schema.Array(Schema.String) })
export type Batch = typeof Batch.Type

/** Where the brokers' log holds what a producer wrote. */
const Appended = Schema.Struct({ wrote: Schema.Struct({ epoch: Schema.Int, lsn: Schema.Int }) })

const key = Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: 4 }))
const Entries = Schema.Array(Schema.String)

/** The calls of clients. A key belongs to the partition with its number, modulo the number of partitions. */
export const Producer = RpcGroup.make(
  Rpc.make("append", { payload: { key }, success: Appended }),
  /** Returns the key's partition: the entries that consumers have processed, then those that are still waiting. */
  Rpc.make("read", { payload: { key }, success: Entries }),
)

export const Broker = RpcGroup.make(
  /** `id` names the entry: appended again, it is there once. */
  Rpc.make("append", { payload: { id: Schema.String, key: Schema.Int }, success: Appended, error: NotLeader }),
  /** A reader joins those who share the partitions. */
  Rpc.make("join", { success: generation, error: NotLeader }),
  /** Waits a moment for entries, and answers null where none came. */
  Rpc.make("fetch", { payload: { generation }, success: Schema.NullOr(Batch), error: errors }),
  /** Everything before this offset is done. */
  Rpc.make("commit", { payload: { generation, partition, offset }, error: errors }),
  /** Returns the entries from the committed offset on. */
  Rpc.make("backlog", { payload: { partition }, success: Entries, error: NotLeader }),
)

/** The effect of an entry, and the generation of whoever has read it. */
const Effect = Schema.Struct({ entry: Schema.String, partition, offset, generation })
export const Effects = journal("/effects", Effect)

/** A later generation has written in that partition. */
export class Fenced extends Schema.TaggedError<Fenced>()("Fenced", {}) {}

export const Database = RpcGroup.make(
  Rpc.make("write", { payload: { entry: Schema.String, partition, offset, generation }, error: Fenced }),
  /** Returns the entries that have an effect, in the order in which they were processed. An entry may occur twice. */
  Rpc.make("processed", { payload: { partition }, success: Entries }),
)

/** A broker has put an entry into a partition. */
export const Placed = Schema.TaggedStruct("Placed", { entry: Schema.String, partition, offset })
/** The partitions were shared out among these readers. */
export const Rebalanced = Schema.TaggedStruct("Rebalanced", { generation, readers: Schema.Array(Schema.String) })
export const Committed = Schema.TaggedStruct("Committed", { partition, offset })

const saved = ({ wrote }: typeof Appended.Type): string => `saved as ${formatEntry(wrote)}`

export const words: readonly Labels[] = [
  labels(
    Producer,
    { append: ({ key }) => `append to key ${key}`, read: ({ key }) => `read the partition of key ${key}` },
    { append: saved },
  ),
  labels(Broker, {
    append: ({ id }) => `append ${id}`,
    fetch: ({ generation }) => `any new entries? generation ${generation}`,
    commit: ({ partition, offset }) => `commit partition ${partition} up to offset ${offset}`,
  }),
  labels(Database, {
    write: ({ entry, partition, offset }) => `write ${entry} of partition ${partition}, offset ${offset}`,
  }),
  says(Appended, saved),
  says(Batch, ({ partition, offset, entries }) => `partition ${partition} from offset ${offset}: ${entries.join(" ")}`),
  says(Effect, ({ entry }) => entry),
  says(Placed, ({ entry, partition, offset }) => `appends ${entry} to partition ${partition} at offset ${offset}`),
  says(
    Rebalanced,
    ({ generation, readers }) =>
      `assigns the partitions to ${readers.join(" ") || "no reader"}, generation ${generation}`,
  ),
  says(Committed, ({ partition, offset }) => `commits partition ${partition} up to offset ${offset}`),
  sayLog,
]
