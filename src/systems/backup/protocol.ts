/** The log records, backups, RPCs and facts of the backup system. */
import * as Effect from "effect/Effect"
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schedule from "effect/Schedule"
import * as Schema from "effect/Schema"
import { client, journal } from "#kit"
import { minute } from "./design.ts"

/** A transaction is numbered by its position in the log, which is used again after a loss. `transfer` is the id of the client's call. */
const Row = Schema.Struct({
  transaction: Schema.Int,
  transfer: Schema.String,
  what: Schema.Literals(["out", "in", "commit"]),
})
export type Row = typeof Row.Type

export const sayRow = ({ transaction, transfer, what }: Row): string => `"${transaction} ${what}" of ${transfer}`

/** A log record. A transfer writes two rows, and takes effect when its commit record is in the log. */
export const Change = Schema.Struct({
  ...Row.fields,
  /** The primary's wall-clock time in milliseconds, adjusted so that it never decreases. */
  time: Schema.Finite,
})
export type Change = typeof Change.Type

/** The write-ahead log of the primary. */
export const Log = journal("/log", Change)

/** A part of the log and its timeline. As in PostgreSQL, a new timeline starts whenever the primary has lost data. */
export const Segment = Schema.Struct({
  timeline: Schema.Int,
  /** The number of changes that precede the segment. */
  from: Schema.Int,
  changes: Schema.Array(Change),
})
export type Segment = typeof Segment.Type

/** An archived file: a log segment, or a base backup with all changes up to some point in time. */
export const Backup = Schema.Struct({
  ...Segment.fields,
  /** The start time of a base backup; null for a log segment. */
  begun: Schema.NullOr(Schema.Finite),
})
export type Backup = typeof Backup.Type

const transfer = Rpc.make("transfer", { success: Schema.Int })
const backup = Rpc.make("backup")

export class NotInArchive extends Schema.TaggedError<NotInArchive>()("NotInArchive", { reason: Schema.String }) {
  override get message() {
    return this.reason
  }
}

export const Ledger = RpcGroup.make(
  transfer,
  /** Returns the rows as of `hoursAgo` hours ago, or the latest restorable rows for 0. `time` is the restore point. */
  Rpc.make("restore", {
    payload: { hoursAgo: Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: 24 })) },
    success: Schema.Struct({ time: Schema.Finite, rows: Schema.Array(Row) }),
    error: NotInArchive,
  }),
)
export const Primary = RpcGroup.make(
  transfer,
  backup,
  /** Returns the changes after the first `from`, or the whole log if it has diverged. `time` identifies the caller's last change. */
  Rpc.make("since", { payload: { timeline: Schema.Int, from: Schema.Int, time: Schema.Finite }, success: Segment }),
)
/** The RPC that starts a base backup. */
export const Source = RpcGroup.make(backup)
export const Archive = RpcGroup.make(
  Rpc.make("put", { payload: Backup.fields }),
  /** Returns the intact backups of the latest timeline, and how many of its changes were ever archived. */
  Rpc.make("read", {
    success: Schema.Struct({ timeline: Schema.Int, end: Schema.Int, backups: Schema.Array(Backup) }),
  }),
)

export const archive = client(Archive, "archive", { timeout: 3 * minute })

/** Retries `attempt` every minute until it succeeds. */
export const patiently = <A, E, R>(attempt: Effect.Effect<A, E, R>) =>
  Effect.orDie(Effect.retry(attempt, Schedule.spaced(minute)))

/** The primary starts serving, with this many changes in its log. */
export const Opened = Schema.TaggedStruct("Opened", { changes: Schema.Int })
/** A base backup starts. It ends when the archive has stored it. */
export const Began = Schema.TaggedStruct("Began", { backup: Schema.Int })
export const Ended = Schema.TaggedStruct("Ended", { backup: Schema.Int })
/** A restore failed because the archived log ends this many hours before the target time. */
export const Missed = Schema.TaggedStruct("Missed", { hours: Schema.Finite })
