/** The RPCs of the controller, the brokers, the consumer group and the database, and what these nodes store. */
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { journal, NotLeader, table } from "#simulator/kit"

const partition = Schema.Int
/** A position in a partition, from 0. */
const offset = Schema.Int
/** The leader epoch, which increases with every election in a partition. */
const epoch = Schema.Int
const generation = Schema.Int
const Strings = Schema.Array(Schema.String)

// The controller

/** What the controller has decided about a partition. */
export const PartitionState = Schema.Struct({
  partition,
  leader: Schema.NullOr(Schema.String),
  epoch,
  /** The in-sync replicas (ISR), including the leader. Each has every committed entry. */
  isr: Strings,
  /** The replicas that left the ISR when it became too small to commit. They too have every committed entry. */
  eligible: Strings,
  /** It increases with every change. */
  version: Schema.Int,
})
export type PartitionState = typeof PartitionState.Type
export const PartitionStates = table("/states", PartitionState, partition)

/** A leader's request to replace the ISR of the state with this version. */
const Proposal = Schema.Struct({ partition, version: Schema.Int, isr: Strings })
export type Proposal = typeof Proposal.Type

export const States = Schema.Array(PartitionState)

export const ControllerApi = RpcGroup.make(
  /** Announces a restart. `hasLostEntries` is true if the broker's disk is damaged or new. */
  Rpc.make("register", { payload: { hasLostEntries: Schema.Boolean }, success: States }),
  Rpc.make("heartbeat", { payload: { proposals: Schema.Array(Proposal) }, success: States }),
)

// The brokers

const GroupCommand = Schema.Union([
  Schema.Struct({ _tag: Schema.Literals(["join", "leave"]), consumer: Schema.String }),
  Schema.TaggedStruct("commit", { generation, partition, offset }),
])
export type GroupCommand = typeof GroupCommand.Type

/** An entry, with the epoch of the leader that appended it. `id` is both a producer's value and its idempotency key. */
const Entry = Schema.Struct({ epoch, id: Schema.String, command: Schema.optionalKey(GroupCommand) })
export type Entry = typeof Entry.Type

/** A write to a broker's disk. It replaces a log's entries from `offset` on, and checkpoints its high watermark. */
export const LogWrite = Schema.Struct({ partition, offset, entries: Schema.Array(Entry), highWatermark: offset })
export type LogWrite = typeof LogWrite.Type
export const LogWrites = journal("/log", LogWrite)

/** The partition has fewer in-sync replicas than `min.insync.replicas`. */
export class NotEnoughReplicas extends Schema.TaggedError<NotEnoughReplicas>()("NotEnoughReplicas", {}) {}

/** The position of an acknowledged entry, and the epoch of the leader that acknowledged it. */
export const Position = Schema.Struct({ partition, offset, epoch })
export type Position = typeof Position.Type

/** The offset after the last entry of an epoch. */
export const EpochEnd = Schema.Struct({ epoch, end: offset })
export type EpochEnd = typeof EpochEnd.Type

export const Fetched = Schema.Struct({ entries: Schema.Array(Entry), highWatermark: offset })
export type Fetched = typeof Fetched.Type

/** The requests to a partition's leader. A follower's requests name its epoch, and fail in any other. */
export const BrokerApi = RpcGroup.make(
  Rpc.make("produce", {
    payload: { partition, id: Schema.String },
    success: Position,
    error: Schema.Union([NotLeader, NotEnoughReplicas]),
  }),
  /** Kafka's OffsetsForLeaderEpoch. `lastEpoch` is the epoch of the follower's last entry. */
  Rpc.make("endOfEpoch", { payload: { partition, epoch, lastEpoch: epoch }, success: EpochEnd, error: NotLeader }),
  /** A follower's long poll, which waits for up to `maxWait` ms. */
  Rpc.make("fetch", { payload: { partition, epoch, offset, maxWait: Schema.Int }, success: Fetched, error: NotLeader }),
  /** A consumer's long poll for committed entries. */
  Rpc.make("consume", { payload: { partition, offset }, success: Strings, error: NotLeader }),
  /** A linearizable read of all committed entries from `offset` on. */
  Rpc.make("backlog", { payload: { partition, offset }, success: Strings, error: NotLeader }),
)

// The consumer group

/** The group has rebalanced, so the consumer must rejoin. */
export class IllegalGeneration extends Schema.TaggedError<IllegalGeneration>()("IllegalGeneration", {}) {}
const GroupError = Schema.Union([NotLeader, NotEnoughReplicas, IllegalGeneration])
export type GroupError = typeof GroupError.Type

/** A consumer's partitions in a generation, each with its committed offset if it has one. */
export const Assignment = Schema.Struct({
  generation,
  partitions: Schema.Array(Schema.Struct({ partition, committed: Schema.NullOr(offset) })),
})
export type Assignment = typeof Assignment.Type

/** The requests to the group coordinator. */
export const GroupApi = RpcGroup.make(
  Rpc.make("join", { success: Assignment, error: GroupError }),
  /** The heartbeat of an idle consumer. */
  Rpc.make("keepAlive", { payload: { generation }, error: GroupError }),
  /** Marks all entries before `offset` as processed. */
  Rpc.make("commit", { payload: { generation, partition, offset }, error: GroupError }),
  Rpc.make("committedOffset", { payload: { partition }, success: offset, error: NotLeader }),
)

// The database

/** The effect of an entry, with the generation of the consumer that processed it. */
export const EffectRow = Schema.Struct({ entry: Schema.String, partition, offset, generation })
export type EffectRow = typeof EffectRow.Type
export const Effects = journal("/effects", EffectRow)

/** The write is rejected because a later generation has written to the partition. */
export class Fenced extends Schema.TaggedError<Fenced>()("Fenced", {}) {}

export const DatabaseApi = RpcGroup.make(
  Rpc.make("write", { payload: EffectRow.fields, error: Fenced }),
  /** Returns the entries that have an effect, in the order in which they were processed. An entry may occur twice. */
  Rpc.make("processed", { payload: { partition }, success: Strings }),
)

// The clients

const key = Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: 4 }))

/** The calls of clients. A key belongs to the partition with its number, modulo the number of partitions. */
export const ProducerApi = RpcGroup.make(
  Rpc.make("append", { payload: { key }, success: Position }),
  /** Returns the key's partition: the entries that consumers have processed, then those that are still waiting. */
  Rpc.make("read", { payload: { key }, success: Strings }),
)
