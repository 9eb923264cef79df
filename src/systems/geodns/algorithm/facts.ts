/** The facts that nodes record in the trace. Invariants, metrics and the board read them. */
import type * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import type { recorder } from "#simulator/kit"
import { policyNames } from "./config.ts"
import { DocumentValue, VersionVector } from "./messages.ts"

/** Records a fact synchronously. */
export type Recorder = Effect.Success<typeof recorder>

// DNS

/** A name server has started with this routing policy. */
export const PolicyLoaded = Schema.TaggedStruct("PolicyLoaded", { policy: Schema.Literals(policyNames) })

/** A name server has changed the health status of a region. */
export const StatusChanged = Schema.TaggedStruct("StatusChanged", {
  region: Schema.String,
  status: Schema.Literals(["healthy", "down"]),
})

/** A name server has responded to a query. An empty region is an NXDOMAIN response. */
export const Routed = Schema.TaggedStruct("Routed", { subnet: Schema.String, region: Schema.String })

// Pages

/** A user starts to request pages. */
export const Arrived = Schema.TaggedStruct("Arrived", { subnet: Schema.String })

/** A user's page request has ended. The region is empty if the DNS lookup failed. */
export const Visited = Schema.TaggedStruct("Visited", {
  subnet: Schema.String,
  region: Schema.String,
  outcome: Schema.Literals(["served", "rejected", "failed"]),
})
export type Visited = typeof Visited.Type

/** A region has accepted or rejected a page request, with this many requests already in its queue. */
export const Admission = Schema.TaggedStruct("Admission", {
  queued: Schema.Int,
  decision: Schema.Literals(["accepted", "rejected"]),
})

// Documents

/** A region has made a change, and has given it a sequence number. `replaces` lists the changes that it overwrites. */
export const Edit = Schema.TaggedStruct("Edit", {
  region: Schema.String,
  seq: Schema.Int,
  key: Schema.String,
  op: Schema.String,
  undo: Schema.Boolean,
  replaces: Schema.Array(Schema.String),
})
export type Edit = typeof Edit.Type

/** Under last-write-wins, a region has given a change this timestamp. */
export const Stamped = Schema.TaggedStruct("Stamped", { op: Schema.String, millis: Schema.Int })

/** A region forwards a change to the home region of its document. */
export const Forwarded = Schema.TaggedStruct("Forwarded", { op: Schema.String, home: Schema.String })

/** A region has all changes up to this version vector on its disk. */
export const Persisted = Schema.TaggedStruct("Persisted", { versions: VersionVector })

/** A region's copy of a document has a new value. */
export const Updated = Schema.TaggedStruct("Updated", { key: Schema.String, value: DocumentValue })

// Orders

/** The active region of an epoch acknowledges an order. */
export const OrderAccepted = Schema.TaggedStruct("OrderAccepted", { order: Schema.String, epoch: Schema.Int })

/** A region has loaded these orders from a snapshot of the log. */
export const OrdersRestored = Schema.TaggedStruct("OrdersRestored", { orders: Schema.Array(Schema.String) })
