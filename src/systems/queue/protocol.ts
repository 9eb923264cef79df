/** What producers ask, what brokers and databases are asked, and what all of them have done. */

import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { formatEntry } from "#consistency"
import { journal, type Labels, labelFor, labels, NotLeader } from "#kit"
import { sayLog } from "#systems/replication"

export const Message = Schema.Struct({
  /** Names it: published twice, it is there once. */
  id: Schema.String,
  /** The operation that asked for it. */
  op: Schema.String,
  /** What it says to whoever works on it. */
  body: Schema.String,
})
export type Message = typeof Message.Type

/** A worker fails on a message with this content. */
export const poisonBody = "poison"

/** The content that a producer publishes. It differs for each operation, so that a mix-up shows. */
export const bodyOf = (op: string, isPoison: boolean): string => (isPoison ? poisonBody : `image ${op}`)

/** A message for a worker: which try of which group this is. */
const Delivery = Schema.Struct({ group: Schema.String, attempt: Schema.Int, message: Message })
export type Delivery = typeof Delivery.Type

/** The brokers have a message: where their log holds it, and what they dropped to make room. */
const Accepted = Schema.Struct({
  dropped: Schema.Array(Schema.String),
  request: Schema.String,
  wrote: Schema.Struct({ epoch: Schema.Int, lsn: Schema.Int }),
})

/** There is no room for it, and never will be: whoever tries again does so under another request. */
export class Full extends Schema.TaggedError<Full>()("Full", {}) {}

const handled = { group: Schema.String, id: Schema.String }

export const Broker = RpcGroup.make(
  /** To be handed out after so many milliseconds. A request is carried out once, however often it is sent. */
  Rpc.make("enqueue", {
    payload: { message: Message, delay: Schema.Int, request: Schema.String },
    success: Accepted,
    error: Schema.Union([Full, NotLeader]),
  }),
  /** Waits a moment for a message of one of these groups, and answers null where none came. */
  Rpc.make("receive", {
    payload: { groups: Schema.Array(Schema.String) },
    success: Schema.NullOr(Delivery),
    error: NotLeader,
  }),
  /** The worker is still at it. */
  Rpc.make("extend", { payload: handled, error: NotLeader }),
  /** The effect of a message is durable. */
  Rpc.make("ack", { payload: handled, error: NotLeader }),
  /** A try has failed. */
  Rpc.make("nack", { payload: { ...handled, attempt: Schema.Int }, error: NotLeader }),
)

/** What producers ask. Whoever works on a poisonous message fails. */
export const Producer = RpcGroup.make(
  Rpc.make("publish", {
    payload: {
      poison: Schema.Boolean,
      delay: Schema.Int.check(Schema.isBetween({ minimum: 0, maximum: 1000 })),
    },
    success: Accepted,
  }),
)

/** The effect of a message, on account of a group. */
const effect = { key: Schema.String, op: Schema.String, group: Schema.String, body: Schema.String }
const Effect = Schema.Struct(effect)
export const Effects = journal("/effects", Effect)

export const Database = RpcGroup.make(
  /** `once`: only if its key is new. */
  Rpc.make("write", { payload: { ...effect, once: Schema.Boolean } }),
)

// Facts

/** Where a message is, as one group sees it. */
export const messageStates = ["ready", "leased", "delayed", "done", "dead", "dropped"] as const
export type MessageState = (typeof messageStates)[number]

/** A state as people call it. */
export const sayState = (state: MessageState): string =>
  state === "leased" ? "being processed" : state === "dead" ? "a dead letter" : state

/** A broker has taken in a message, or has had no room for it. */
export const Taken = Schema.TaggedStruct("Taken", { id: Schema.String, op: Schema.String })
export const Refused = Schema.TaggedStruct("Refused", { id: Schema.String, op: Schema.String })
/** A message of a group is in another state now; how many are in each state after that. */
export const Moved = Schema.TaggedStruct("Moved", {
  id: Schema.String,
  group: Schema.String,
  to: Schema.Literals(messageStates),
  counts: Schema.Array(Schema.Int),
})
/** A broker starts its state over. */
export const Cleared = Schema.TaggedStruct("Cleared", {})

const attempt = { id: Schema.String, group: Schema.String, attempt: Schema.Int }
export const Tried = Schema.TaggedStruct("Tried", attempt)
export const Failed = Schema.TaggedStruct("Failed", attempt)

// Words

const of = ({ id, group, attempt }: Omit<typeof Tried.Type, "_tag">): string => `${id} for ${group}, attempt ${attempt}`

/** Brokers, their log and who works with them. */
export const queueLabels: readonly Labels[] = [
  labels(Broker, {
    enqueue: ({ message }) => `enqueue ${message.id}`,
    receive: ({ groups }) => `any messages for ${groups.join(", ")}?`,
    extend: ({ id }) => `still processing ${id}`,
    ack: ({ id }) => `${id} is done`,
    nack: ({ id }) => `processing ${id} has failed`,
  }),
  labelFor(Accepted, ({ dropped, wrote }) => {
    const instead = dropped.length === 0 ? "" : `, dropped ${dropped.join(" and ")}`
    return `saved as ${formatEntry(wrote)}${instead}`
  }),
  labelFor(Delivery, ({ group, attempt, message }) => of({ id: message.id, group, attempt })),
  labelFor(Effect, ({ op }) => op),
  labelFor(Taken, ({ id }) => `accepts ${id}`),
  labelFor(Refused, ({ id }) => `refuses ${id}: the queue is full`),
  labelFor(Moved, ({ id, group, to }) => `${id} for ${group} is ${sayState(to)}`),
  labelFor(Cleared, () => "resets its state"),
  labelFor(Tried, (attempt) => `processes ${of(attempt)}`),
  labelFor(Failed, (attempt) => `fails to process ${of(attempt)}`),
  sayLog,
]

/** Producers, and the database that holds the effects. */
export const producerLabels: readonly Labels[] = [
  labels(
    Producer,
    {
      publish: ({ poison, delay }) =>
        `publish${poison ? " a poison message" : ""}${delay === 0 ? "" : `, to be delivered after ${delay} ms`}`,
    },
    { publish: ({ wrote }) => `saved as ${formatEntry(wrote)}` },
  ),
  labels(Database, { write: ({ key }) => `write ${key}` }),
]
