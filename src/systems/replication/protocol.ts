/** The messages between the nodes of a replicated log, and between a client and a node. */
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { formatEntry } from "#consistency"
import { below, LogEntry as Entry, isOneOf, type Labels, labels } from "#kit"
import { type Fact, isFact } from "./facts.ts"

const Lsn = Schema.Int
const Epoch = Schema.Int

/** A client asks the primary to append; the request's id makes a retry harmless. */
export const Write = Schema.TaggedStruct("Write", {
  request: Schema.String,
  key: Schema.String,
  value: Schema.String,
  /** Marks a deliberate retry after `Busy`, so that the primary can distinguish it from a duplicate of the rejected message. */
  afterBusy: Schema.optionalKey(Schema.Literal(true)),
})
export const Written = Schema.TaggedStruct("Written", { epoch: Epoch, lsn: Lsn })

/** A client asks for a key; the node must have applied `token`, and be what `as` says. */
export const Read = Schema.TaggedStruct("Read", {
  key: Schema.String,
  token: Lsn,
  as: Schema.Literals(["any", "primary", "confirmed", "leased"]),
})
/** The value, and the entry that wrote it; LSN 0 for a key that was never written. */
export const Value = Schema.TaggedStruct("Value", {
  value: Schema.NullOr(Schema.String),
  epoch: Epoch,
  lsn: Lsn,
})

/** Not here; perhaps there. */
export const NotPrimary = Schema.TaggedStruct("NotPrimary", { hint: Schema.String })
/** Too much is waiting to be applied. */
export const Busy = Schema.TaggedStruct("Busy", {})
/** This node has not yet applied what was asked for. */
export const Behind = Schema.TaggedStruct("Behind", { applied: Lsn })

/** The primary sends entries that follow `prevLsn`; without entries it is a heartbeat. */
export const AppendEntries = Schema.TaggedStruct("AppendEntries", {
  epoch: Epoch,
  prevLsn: Lsn,
  prevEpoch: Epoch,
  entries: Schema.Array(Entry),
  /** Up to here entries are permanent. */
  commit: Lsn,
  /** The primary's last entry. */
  last: Lsn,
  /** Which round of confirmation this belongs to. */
  round: Schema.Int,
  /** Repeats the nonce that the follower sent last. */
  nonce: Schema.Int,
  /** Whether an answer is wanted even if there is nothing new. */
  heartbeat: Schema.Boolean,
})

/** A follower holds the primary's log on disk up to `lsn`; or it does not fit and `lsn` is where to try next. */
export const AppendEntriesReply = Schema.TaggedStruct("AppendEntriesReply", {
  epoch: Epoch,
  fits: Schema.Boolean,
  lsn: Lsn,
  applied: Lsn,
  /** Permanent entries that it does not show yet. */
  waiting: Schema.Int,
  round: Schema.Int,
  /** It has lost its disk and must not count towards a majority. */
  rebuilding: Schema.Boolean,
  /** Drawn when a lost disk begins to be rebuilt; 0 otherwise. */
  nonce: Schema.Int,
})

/** A candidate, whose log ends here, asks for a vote. */
export const RequestVote = Schema.TaggedStruct("RequestVote", { epoch: Epoch, lastLsn: Lsn, lastEpoch: Epoch })
export const Vote = Schema.TaggedStruct("Vote", { epoch: Epoch, granted: Schema.Boolean })

/** Asked by a node that would promote itself, or that lost its disk. */
export const GetStatus = Schema.TaggedStruct("GetStatus", {})
export const Status = Schema.TaggedStruct("Status", {
  epoch: Epoch,
  last: Lsn,
  primary: Schema.Boolean,
  rebuilding: Schema.Boolean,
})

const requests = [Write, Read] as const
const replies = [Written, Value, NotPrimary, Busy, Behind] as const
const peerMessages = [AppendEntries, AppendEntriesReply, RequestVote, Vote, GetStatus] as const
type Request = (typeof requests)[number]["Type"]
export type Reply = (typeof replies)[number]["Type"]
type PeerMessage = (typeof peerMessages)[number]["Type"]
export type Message = Request | Reply | PeerMessage | Status

export const isRequest = isOneOf(...requests)
export const isReply = isOneOf(...replies)
/** What replicas send each other without being asked. */
export const isPeerMessage = isOneOf(...peerMessages)
export const isStatus = isOneOf(Status)
export const isVote = isOneOf(Vote)
export const isRequestVote = isOneOf(RequestVote)
export type AppendEntries = typeof AppendEntries.Type
export type AppendEntriesReply = typeof AppendEntriesReply.Type
export type RequestVote = typeof RequestVote.Type
export type Vote = typeof Vote.Type
export type Write = typeof Write.Type
export type Written = typeof Written.Type
export type NotPrimary = typeof NotPrimary.Type
export type Busy = typeof Busy.Type
export type Read = typeof Read.Type
export type Status = typeof Status.Type

// What clients ask

const Version = Schema.Struct({ epoch: Epoch, lsn: Lsn })
export type Version = typeof Version.Type

/** What a client is told: where the log holds what it wrote, and what it saw, of the entry that wrote it; LSN 0 for none. */
const Answer = Schema.Struct({
  wrote: Schema.optionalKey(Version),
  saw: Schema.optionalKey(Schema.Struct({ ...Version.fields, value: Schema.NullOr(Schema.String) })),
})
export type Answer = typeof Answer.Type

/** `replica` is the ordinal of the node that a design with a choice asks first. */
const ReadPayload = { key: below("keys"), replica: below("nodes") }

export const Log = RpcGroup.make(
  Rpc.make("write", { payload: { key: below("keys") }, success: Answer }),
  Rpc.make("read", { payload: ReadPayload, success: Answer }),
  Rpc.make("read-own-write", { payload: ReadPayload, success: Answer }),
)

/** The name of the key with an ordinal. */
export const keyName = (key: number): string => String.fromCharCode(0x61 + (key % 26))

const sayAnswer = ({ wrote, saw }: Answer): string => {
  const saved = wrote === undefined ? [] : [`saved as ${formatEntry(wrote)}`]
  if (saw === undefined) return saved.join("")
  return [...saved, saw.value === null ? "nothing" : `${saw.value}, ${formatEntry(saw)}`].join(", read ")
}

const sayCall = labels(
  Log,
  {
    write: ({ key }) => `write ${keyName(key)}`,
    read: ({ key }) => `read ${keyName(key)}`,
    "read-own-write": ({ key }) => `write ${keyName(key)}, read it back`,
  },
  { write: sayAnswer, read: sayAnswer, "read-own-write": sayAnswer },
)

const sayRequest = (message: Request | Reply): string => {
  switch (message._tag) {
    case "Write":
      return `write ${message.key}=${message.value}`
    case "Written":
      return `saved as ${formatEntry(message)}`
    case "Read":
      return `read ${message.key}${message.token > 0 ? `, entry ${message.token} or later` : ""}`
    case "Value":
      return `${message.value ?? "nothing"}${message.lsn > 0 ? `, ${formatEntry(message)}` : ""}`
    case "NotPrimary":
      return message.hint === "" ? "not the primary" : `not the primary, try ${message.hint}`
    case "Busy":
      return "busy"
    case "Behind":
      return `not up to date, has entries up to ${message.applied}`
  }
}

const sayPeerMessage = (message: PeerMessage | Status): string => {
  switch (message._tag) {
    case "AppendEntries": {
      const first = message.entries[0]
      const last = message.entries[message.entries.length - 1]
      if (first === undefined || last === undefined) return `heartbeat, committed to ${message.commit}`
      return first.lsn === last.lsn ? `sends entry ${first.lsn}` : `sends entries ${first.lsn}–${last.lsn}`
    }
    case "AppendEntriesReply":
      return message.fits ? `has entries up to ${message.lsn}` : `log differs, send from entry ${message.lsn}`
    case "RequestVote":
      return `asks for a vote in epoch ${message.epoch}`
    case "Vote":
      return message.granted ? `votes yes in epoch ${message.epoch}` : `votes no in epoch ${message.epoch}`
    case "GetStatus":
      return "how far is your log?"
    case "Status":
      return `log ends at entry ${message.last}`
  }
}

const sayFact = (fact: Fact): string => {
  switch (fact._tag) {
    case "Appended":
      return `appends ${formatEntry(fact)}${fact.request === "" ? " (starts the epoch)" : ` for ${fact.request}`}`
    case "Synced":
      return `has entries up to ${fact.lsn} on disk`
    case "Truncated":
      return `deletes entries after ${fact.lsn}`
    case "Recovered":
      return `recovers ${fact.entries.length} entries from disk${fact.tail === "whole" ? "" : `, the last record is ${fact.tail}`}`
    case "Applied":
      return `applies ${formatEntry(fact)}`
    case "Reset":
      return `resets its state to entry ${fact.lsn}`
    case "Followed":
      return `follows ${fact.primary} in epoch ${fact.epoch}`
    case "Led":
      return `becomes primary of epoch ${fact.epoch}`
    case "Rebuilt":
      return `has rebuilt its disk up to entry ${fact.lsn}`
  }
}

/** What the nodes of a log tell each other, and record, in a few words. */
export const sayLog: Labels = (thing) => {
  if (isPeerMessage(thing) || isStatus(thing)) return sayPeerMessage(thing)
  return isFact(thing) ? sayFact(thing) : undefined
}

/** The same, and what clients ask and are told. */
export const words: readonly Labels[] = [
  sayCall,
  (thing) => (isRequest(thing) || isReply(thing) ? sayRequest(thing) : undefined),
  sayLog,
]
