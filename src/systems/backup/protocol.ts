/** What the database logs, what is kept of it in the archive, and who asks whom for it. */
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

/** A transfer writes two rows, and has happened once its commit is in the log. */
export const Change = Schema.Struct({
  ...Row.fields,
  /** By the clock of the primary, but never earlier than the change before. */
  time: Schema.Finite,
})
export type Change = typeof Change.Type

/** The write-ahead log of the primary. */
export const Log = journal("/log", Change)

/** Part of a log, and the timeline that it belongs to: one begins whenever the primary has lost something, as in PostgreSQL. */
export const Segment = Schema.Struct({
  timeline: Schema.Int,
  /** How many changes stand before it. */
  from: Schema.Int,
  changes: Schema.Array(Change),
})
export type Segment = typeof Segment.Type

/** What the archive keeps: a segment of the log, or a base backup, which has all changes up to some instant. */
export const Backup = Schema.Struct({
  ...Segment.fields,
  /** When a base backup was begun; null for a segment. */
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
  /** The rows as they were some hours ago, or as late as possible for 0; `time` is that instant. */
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
/** Begins a base backup. */
export const Source = RpcGroup.make(backup)
export const Archive = RpcGroup.make(
  Rpc.make("put", { payload: Backup.fields }),
  /** All that is whole of the latest timeline, and how many changes of it were ever stored. */
  Rpc.make("read", {
    success: Schema.Struct({ timeline: Schema.Int, end: Schema.Int, backups: Schema.Array(Backup) }),
  }),
)

export const archive = client(Archive, "archive", { timeout: 3 * minute })

/** Tries again every minute until it works. */
export const patiently = <A, E, R>(attempt: Effect.Effect<A, E, R>) =>
  Effect.orDie(Effect.retry(attempt, Schedule.spaced(minute)))

/** The primary serves from now on, and has so many changes. */
export const Opened = Schema.TaggedStruct("Opened", { changes: Schema.Int })
/** A base backup begins, and ends once the archive has it. */
export const Began = Schema.TaggedStruct("Began", { backup: Schema.Int })
export const Ended = Schema.TaggedStruct("Ended", { backup: Schema.Int })
/** Somebody wanted what the archive does not have: its log ends so many hours earlier. */
export const Missed = Schema.TaggedStruct("Missed", { hours: Schema.Finite })
