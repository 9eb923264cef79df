/** The RPCs and facts of the site system. */
import * as Rpc from "effect/rpc/Rpc"
import * as RpcGroup from "effect/rpc/RpcGroup"
import * as Schema from "effect/Schema"
import { type Labels, labels, Refused } from "#kit"
import { Receipt } from "#systems/web"
import { causes, places } from "./growth.ts"

const hour = { day: Schema.Int, hour: Schema.Int }

/** A batch of all requests to a region in one time slice. */
export const Crowd = Schema.Struct({
  ...hour,
  /** When the slice begins, in milliseconds after midnight. */
  at: Schema.Finite,
  pictures: Schema.Int,
  pages: Schema.Int,
  searches: Schema.Int,
  orders: Schema.Int,
  /** The time already spent on trying another region, in milliseconds. */
  late: Schema.Int,
})
export type Crowd = typeof Crowd.Type

/** The calls of recorded customers. */
export const Shop = RpcGroup.make(Rpc.make("buy", { success: Receipt, error: Refused }))

export const Region = RpcGroup.make(
  /** Checks that the region is reachable. */
  Rpc.make("connect"),
  Rpc.make("serve", { payload: Crowd }),
  /** Replicates the orders that another region accepted in one slice. */
  Rpc.make("copy", { payload: { orders: Schema.Int } }),
).merge(Shop)

export const Mail = RpcGroup.make(
  /** Reports how many emails a region is sending, and returns the speed of each, where 1 is full speed. */
  Rpc.make("speed", { payload: { mails: Schema.Int }, success: Schema.Finite }),
)

/** The number of slow or failed requests in an hour, for one cause. */
export const Lost = Schema.TaggedStruct("Lost", { ...hour, cause: Schema.Literals(causes), requests: Schema.Int })

/** The number of requests in an hour that reached none of the regions in `tried`. */
export const Unserved = Schema.TaggedStruct("Unserved", {
  ...hour,
  requests: Schema.Int,
  tried: Schema.Array(Schema.String),
})

/** The requests that customers sent in one slice of an hour. */
export const Asked = Schema.TaggedStruct("Asked", {
  ...hour,
  requests: Schema.Int,
  pictures: Schema.Int,
  /** The number of images that the CDN served. */
  nearby: Schema.Int,
  orders: Schema.Int,
})

/** What a region did in an hour. */
export const Worked = Schema.TaggedStruct("Worked", {
  ...hour,
  /** The utilization of each resource, from 0 to 1. */
  busy: Schema.Record(Schema.Literals(places), Schema.Finite),
  pages: Schema.Int,
  /** How many of the pages were in the cache. */
  cached: Schema.Int,
  searches: Schema.Int,
  /** The total service time of pages on servers, and of searches in the database, in milliseconds. */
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

/** Formats the site's messages and facts for traces. */
export const say: Labels = (thing, call) => {
  if (isLost(thing)) return `${thing.requests} requests slow or failed: ${thing.cause}`
  if (isUnserved(thing)) return `${thing.requests} requests reach nobody`
  if (isAsked(thing)) return `day ${thing.day}, ${thing.hour}:00: ${thing.requests} requests`
  if (isWorked(thing))
    return `${places.map((place) => `${place} ${Math.round(100 * thing.busy[place])} %`).join(", ")} busy`
  return asked(thing, call)
}
