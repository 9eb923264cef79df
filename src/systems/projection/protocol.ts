/** What people ask of the application, and what the store and those who follow its log ask each other. */
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { State } from "./aggregate.ts"
import { Body, Event } from "./events.ts"
import { Row } from "./views/row.ts"

const position = Schema.Int
const ordinal = Schema.Int.check(Schema.isGreaterThanOrEqualTo(0))

// The application

/** Where an event was written, or up to where a store had come that was asked. */
const Sighting = Schema.Struct({ key: Schema.String, position })
const Wrote = Schema.Struct({ wrote: Sighting })
/** What each user has bought, in cents, according to the first `rows` events. */
const Revenue = Schema.Struct({ rows: Schema.Int, sums: Schema.Record(Schema.String, Schema.Int) })

export const Application = RpcGroup.make(
  /** An item for a payment; an old build of the application writes an old event, and nobody knows a rate for test money. */
  Rpc.make("add", {
    payload: {
      payment: ordinal,
      product: ordinal,
      euros: Schema.Int,
      build: Schema.Literals([1, 2]),
      currency: Schema.Literals(["EUR", "XTS"]),
    },
    success: Wrote,
  }),
  Rpc.make("settle", { payload: { payment: ordinal }, success: Wrote }),
  Rpc.make("rename", { payload: { user: ordinal }, success: Wrote }),
  /** A payment as a view shows it, in words. */
  Rpc.make("show", {
    payload: { payment: ordinal, view: ordinal },
    success: Schema.Struct({ saw: Sighting, shows: Schema.String }),
  }),
  Rpc.make("rebuild", { payload: { view: ordinal } }),
  /** So many users do something at once, and each of them is counted. */
  Rpc.make("act", {
    payload: { users: Schema.Int.check(Schema.isBetween({ minimum: 1, maximum: 1000 })) },
    success: Schema.Int,
  }),
  Rpc.make("report", { success: Revenue }),
  Rpc.make("label", { payload: { product: ordinal }, success: Wrote }),
  Rpc.make("withdraw", { payload: { product: ordinal }, success: Wrote }),
  Rpc.make("look", {
    payload: { product: ordinal },
    success: Schema.Struct({
      saw: Sighting,
      label: Schema.String,
      /** Whether the old and the new store showed the same; null where only one of them was asked. */
      agrees: Schema.NullOr(Schema.Boolean),
      /** The new store was asked alone. */
      moved: Schema.Boolean,
    }),
  }),
  /** The price of an order, in the table that gets a new shape. */
  Rpc.make("price", { payload: { order: ordinal, euros: Schema.Int } }),
  Rpc.make("quote", { payload: { order: ordinal }, success: Schema.NullOr(Schema.Int) }),
  /** A service of another team wants that price; it has no releases here, and knows the old shape alone. */
  Rpc.make("bill", { payload: { order: ordinal }, success: Schema.NullOr(Schema.Int) }),
)

// The log of events

/** Somebody was faster: the stream is at this version by now. */
export class Conflict extends Schema.TaggedError<Conflict>()("Conflict", { version: Schema.Int }) {}

export const News = Schema.Struct({ events: Schema.Array(Event), head: position })
export type News = typeof News.Type

/** The state of a stream at some version, and the events behind it. */
export const Loaded = Schema.Struct({
  version: Schema.Int,
  state: State,
  events: Schema.Array(Body),
  /** The last position of all streams. */
  head: position,
  /** Where the event of the command stands, if it has one already; else 0. */
  known: position,
})
export type Loaded = typeof Loaded.Type

/** `expected` is the version that the stream must still be at; -1 is any. */
const append = Schema.Struct({
  stream: Schema.String,
  expected: Schema.Int,
  request: Schema.String,
  at: Schema.Int,
  body: Body,
})
export type Append = typeof append.Type

/** Releases of the application, from 1. */
const release = Schema.Int
/** That release is served no more. */
export class Outdated extends Schema.TaggedError<Outdated>()("Outdated", { oldest: release }) {}

const write = Schema.Struct({ order: Schema.Int, euros: Schema.Int, request: Schema.String, release })
export type Write = typeof write.Type

/** How far a migration has come: steps of its plan, and rows of the backfill. */
const Progress = Schema.Struct({ done: Schema.Int, cursor: Schema.Int })
export type Progress = typeof Progress.Type

export const EventStore = RpcGroup.make(
  /** How do things stand in a stream? `request` is the command for which somebody asks. */
  Rpc.make("load", { payload: { stream: Schema.String, request: Schema.String }, success: Loaded }),
  /** An application has worked out the state at a version, and spares the next one the work. */
  Rpc.make("keep", { payload: { stream: Schema.String, version: Schema.Int, state: State } }),
  Rpc.make("append", { payload: append, success: position, error: Conflict }),
  /** The events after a position, and with `live` those that will come. */
  Rpc.make("follow", { payload: { after: position, live: Schema.Boolean }, success: News }),
  /** The events that began after an instant, the oldest first. */
  Rpc.make("since", { payload: { at: Schema.Int }, success: News }),

  /** Adds one to each of these numbers, once for each id. */
  Rpc.make("increment", { payload: { id: Schema.String, counters: Schema.Array(Schema.String) } }),

  // The table that gets a new shape; answers tell the newest release that there is
  Rpc.make("write", { payload: write, success: release, error: Outdated }),
  Rpc.make("read", {
    payload: { order: Schema.Int, release },
    success: Schema.Struct({ euros: Schema.NullOr(Schema.Int), newest: release }),
    error: Outdated,
  }),
  /** The price in whole euros, for whoever knows nothing else. */
  Rpc.make("euros", { payload: { order: Schema.Int }, success: Schema.NullOr(Schema.Int) }),
  Rpc.make("progress", { success: Progress }),
  /** Takes the step of the plan with this number. */
  Rpc.make("step", { payload: { nth: Schema.Int }, success: Progress }),
  /** Fills the batch that begins at a row. */
  Rpc.make("fill", { payload: { from: Schema.Int }, success: Progress }),
)

// Those who follow it

/** The store sends new events to whoever follows; nobody answers. */
export const Feed = RpcGroup.make(Rpc.make("news", { payload: News }))

/** A store that was asked has not come as far as it must have. */
export class Behind extends Schema.TaggedError<Behind>()("Behind", { position }) {}
/** It is being built anew already. */
export class Busy extends Schema.TaggedError<Busy>()("Busy", {}) {}

export const Views = RpcGroup.make(
  /** A row of a view, once that has come to a position. */
  Rpc.make("row", {
    payload: { view: Schema.String, key: Schema.String, after: position },
    success: Schema.Struct({ position, row: Schema.NullOr(Row) }),
    error: Behind,
  }),
  Rpc.make("replay", { payload: { view: Schema.String }, error: Busy }),
)

export const Reports = RpcGroup.make(Rpc.make("revenue", { payload: { id: Schema.String }, success: Revenue }))

/** An application writes to a second store what it has written to the first. */
export const Copies = RpcGroup.make(Rpc.make("copy", { payload: { event: Event } }))

export const Products = RpcGroup.make(
  /** The label of a product, once this store has come to a position. */
  Rpc.make("find", {
    payload: { product: Schema.String, after: position },
    success: Schema.Struct({ position, label: Schema.String }),
    error: Behind,
  }),
)
