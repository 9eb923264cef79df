/** What the store and those who follow it did, for the trace. */
import * as Schema from "effect/Schema"
import { type Access, answers, type Events, facts, merge, returns, tagOf } from "#kit"
import { Product } from "./catalogue/products.ts"
import { Event } from "./events.ts"
import { Step } from "./migration/plan.ts"
import { Application } from "./protocol.ts"
import { Sale } from "./sink/columns.ts"
import { Order } from "./store/orders.ts"
import { Changes } from "./views/row.ts"

const Sums = Schema.Record(Schema.String, Schema.Int)

/** An event is in the log of the store. */
export const Happened = Schema.TaggedStruct("Happened", { event: Event })
/** An action is counted: in so many rows, and what its numbers are now. */
export const Counted = Schema.TaggedStruct("Counted", { id: Schema.String, rows: Schema.Int, sums: Sums })
/** A transaction waits for a row that another holds. */
export const Waits = Schema.TaggedStruct("Waits", { id: Schema.String, row: Schema.String, holder: Schema.String })
/** It has waited long enough, and holds the row now. */
export const Got = Schema.TaggedStruct("Got", { id: Schema.String, row: Schema.String })
/** It would have waited for ever, frees what it holds, and begins again. */
export const GaveUp = Schema.TaggedStruct("GaveUp", { id: Schema.String })
/** A row of the table of orders; `euros` is what an application has written, in whatever shape. */
export const Wrote = Schema.TaggedStruct("Wrote", {
  nth: Schema.Int,
  order: Order,
  euros: Schema.optionalKey(Schema.Int),
})
/** An application was shown a row by way of its release; the service of another team has none, which is release 0. */
export const Looked = Schema.TaggedStruct("Looked", {
  nth: Schema.Int,
  release: Schema.Int,
  euros: Schema.NullOr(Schema.Int),
})
/** A step of the migration of a table of so many rows is done, and so many are left. */
export const Stepped = Schema.TaggedStruct("Stepped", { step: Step, left: Schema.Int, rows: Schema.Int })

const ofView = { view: Schema.String, position: Schema.Int }
/** A view has taken in an event. */
export const Folded = Schema.TaggedStruct("Folded", { ...ofView, changes: Changes })
/** A view goes on behind a position; emptied, if it begins anew. */
export const Resumed = Schema.TaggedStruct("Resumed", { ...ofView, emptied: Schema.Boolean })
/** A view has lost what it had behind a position, and shows nothing until it has come as far as the log. */
export const Lost = Schema.TaggedStruct("Lost", ofView)
export const Regained = Schema.TaggedStruct("Regained", ofView)
/** A view was built anew, and is shown from now on. The live one has taken in so many events meanwhile. */
export const Switched = Schema.TaggedStruct("Switched", { ...ofView, rows: Changes, meanwhile: Schema.Int })

/** The analytical store has a row more. */
export const Sunk = Schema.TaggedStruct("Sunk", { sale: Sale })
/** It was asked for a report, and has read so many values for it. */
export const Reported = Schema.TaggedStruct("Reported", { rows: Schema.Int, sums: Sums, read: Schema.Int })
/** The products' own store has a product so. */
export const Kept = Schema.TaggedStruct("Kept", { product: Schema.String, as: Product })

const sorts = [
  Happened,
  Counted,
  Waits,
  Got,
  GaveUp,
  Wrote,
  Looked,
  Stepped,
  Folded,
  Resumed,
  Lost,
  Regained,
  Switched,
  Sunk,
  Reported,
  Kept,
] as const
type Sort = (typeof sorts)[number]

/** A part has started, and this is what it finds on its disk, in the order in which it was done. */
const Opened = Schema.TaggedStruct("Opened", { part: Schema.String, past: Schema.Array(Schema.Union(sorts)) })

export const FactSchema = Schema.Union([...sorts, Opened])

/** What a part can find on its disk again. */
export type Past = Sort["Type"]
export type Fact = Past | (typeof Opened)["Type"]

/** A part begins again with nothing but its disk. */
export const opened: Events<string> = facts(Opened).map(({ part }) => part)

/** What parts find on their disks when they start. */
export const found = <const S extends readonly Sort[]>(...wanted: S): Events<S[number]["Type"]> => {
  const tags: readonly string[] = wanted.map(tagOf)
  return facts(Opened).mapAccum(
    () => null,
    (_, { past }) => [null, past.filter(({ _tag }) => tags.includes(_tag))],
  )
}

/** What was done, and after a restart what is found on the disk, as if it was done again. */
export const did = <const S extends readonly Sort[]>(...wanted: S): Events<S[number]["Type"]> =>
  merge(found(...wanted), facts(...wanted))

/** Everything that is done, and what is found. */
export const everyFact: Events<Fact> = facts(...sorts, Opened)

export const commands = ["add", "settle", "rename", "label", "withdraw"] as const
const written = answers(Application, ...commands).map(({ answer: { wrote } }) => ({
  key: wrote.key,
  wrote: wrote.position,
}))
const seen = answers(Application, "show", "look").map(({ answer: { saw } }) => ({ key: saw.key, read: saw.position }))

/** What people were told of a stream or a row: a store that has come to a position has all that was written before it. */
export const accesses: Events<Access> = merge(written, seen)

/** How a command ended, where somebody can say: where its event is, or nowhere if it was refused. */
export const concluded: Events<{ readonly id: string; readonly position: number | undefined }> = returns(
  Application,
  ...commands,
).map(({ id, outcome }) => {
  if (outcome._tag === "unknown") return undefined
  return { id, position: outcome._tag === "ok" ? outcome.value.wrote.position : undefined }
})
