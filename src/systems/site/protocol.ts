/** What is asked of a growing site, and what its nodes tell of each day. */
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { type Labels, labels, Refused } from "#kit"
import { Receipt } from "#systems/web"
import { causes, places } from "./growth.ts"

const hour = { day: Schema.Int, hour: Schema.Int }

/** All requests that a region is sent within a slice of time. */
export const Crowd = Schema.Struct({
  ...hour,
  /** When the slice begins, in milliseconds after midnight. */
  at: Schema.Finite,
  pictures: Schema.Int,
  pages: Schema.Int,
  searches: Schema.Int,
  orders: Schema.Int,
  /** For how many milliseconds they have tried to reach another region before. */
  late: Schema.Int,
})
export type Crowd = typeof Crowd.Type

/** What a recorded customer asks. */
export const Shop = RpcGroup.make(Rpc.make("buy", { success: Receipt, error: Refused }))

export const Region = RpcGroup.make(
  /** Is anybody there? */
  Rpc.make("connect"),
  Rpc.make("serve", { payload: Crowd }),
  /** Another region has taken so many orders, within a slice. */
  Rpc.make("copy", { payload: { orders: Schema.Int } }),
).merge(Shop)

export const Mail = RpcGroup.make(
  /** A region says how many mails it is sending, and is told how fast each of them is: 1 is full speed. */
  Rpc.make("speed", { payload: { mails: Schema.Int }, success: Schema.Finite }),
)

/** So many requests of an hour were slow, or failed, and why. */
export const Lost = Schema.TaggedStruct("Lost", { ...hour, cause: Schema.Literals(causes), requests: Schema.Int })

/** So many requests of an hour reached none of these regions. */
export const Unserved = Schema.TaggedStruct("Unserved", {
  ...hour,
  requests: Schema.Int,
  tried: Schema.Array(Schema.String),
})

/** What people asked for in an hour. */
export const Asked = Schema.TaggedStruct("Asked", {
  ...hour,
  requests: Schema.Int,
  pictures: Schema.Int,
  /** How many of the pictures came from the customer's own city. */
  nearby: Schema.Int,
  orders: Schema.Int,
})

/** What a region did in an hour. */
export const Worked = Schema.TaggedStruct("Worked", {
  ...hour,
  /** The busy share of each place. */
  busy: Schema.Record(Schema.Literals(places), Schema.Finite),
  pages: Schema.Int,
  /** How many of the pages were in the cache. */
  cached: Schema.Int,
  searches: Schema.Int,
  /** For how many milliseconds servers worked on pages, and the database on searches. */
  making: Schema.Finite,
  searching: Schema.Finite,
})

const asked = labels(Region, {
  serve: ({ orders, pages, pictures, searches }) => `${pictures + pages + searches + orders} requests`,
  copy: ({ orders }) => `${orders} orders to copy`,
})
const [isLost, isUnserved, isAsked, isWorked] = [
  Schema.is(Lost),
  Schema.is(Unserved),
  Schema.is(Asked),
  Schema.is(Worked),
] as const

/** What nodes ask each other and tell, in a few words. */
export const say: Labels = (thing, call) => {
  if (isLost(thing)) return `${thing.requests} requests slow or failed: ${thing.cause}`
  if (isUnserved(thing)) return `${thing.requests} requests reach nobody`
  if (isAsked(thing)) return `day ${thing.day}, ${thing.hour}:00: ${thing.requests} requests`
  if (isWorked(thing))
    return `${places.map((place) => `${place} ${Math.round(100 * thing.busy[place])} %`).join(", ")} busy`
  return asked(thing, call)
}
