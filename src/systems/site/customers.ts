/** Everybody who visits the site, and the pictures that are kept in their cities. */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import { client, monotonicClock, record, wholeOf } from "#kit"
import { join } from "#world"
import { dayMillis, hourMillis, lastDay, productOf, products, wishesOf } from "./growth.ts"
import { type Design, planOf } from "./plan.ts"
import { Asked, type Crowd, Region, Unserved } from "./protocol.ts"
import { slice } from "./work.ts"

/** How long a browser waits before it tries the site's other address, in milliseconds. */
const secondAddress = 250
const cities = 4

/** The pictures that each city has: for a day after somebody there has wanted them. */
class Nearby {
  readonly #wanted = new Int32Array(cities * products).fill(Number.NEGATIVE_INFINITY)

  /** Whether a city has a picture that somebody wants at an hour (since the first day's midnight); from then on it does. */
  want(hash: number, hour: number): boolean {
    const place = (hash % cities) * products + productOf(hash)
    const isThere = hour - (this.#wanted[place] as number) <= 24
    this.#wanted[place] = hour
    return isThere
  }
}

export const customers = Effect.fnUntraced(function* (design: Design, firstDay: number) {
  const now = yield* monotonicClock
  const seed = yield* Random.nextInt
  const regions = planOf(design).regions.map((name) => ({ name, ...client(Region, name, { timeout: secondAddress }) }))
  const nearby = new Nearby()
  let [drawn, wanted] = [0, 0]
  const whole = (average: number) => wholeOf(average, join(seed, drawn++))
  const isNearby = (hour: number) => nearby.want(join(~seed, wanted++) >>> 0, hour)

  /** What people ask of a region within a slice, whole requests that are as many as they should be on average. */
  const crowdOf = (day: number, at: number): Crowd & { readonly nearby: number } => {
    const hour = Math.floor(at / hourMillis)
    const wishes = wishesOf(day, hour)
    const share = slice / 1000 / regions.length
    const pictures = whole(wishes.pictures * share)
    const pages = whole(wishes.pages * share)
    const searches = whole(wishes.searches * share)
    const orders = whole(wishes.orders * share)
    let near = 0
    if (design.cdn === "yes") for (let each = 0; each < pictures; each++) if (isNearby(24 * day + hour)) near++
    return { day, hour, at, pictures: pictures - near, pages, searches, orders, late: 0, nearby: near }
  }

  /** Their browsers try one region after the other. */
  const send = Effect.fnUntraced(function* ({ nearby: near, ...crowd }: ReturnType<typeof crowdOf>, home: number) {
    const { day, hour, pictures, pages, searches, orders } = crowd
    const requests = pictures + pages + searches + orders
    yield* record(Asked, { day, hour, requests: requests + near, pictures: pictures + near, nearby: near, orders })
    if (requests === 0) return
    const tried: string[] = []
    for (let nth = 0; nth < regions.length; nth++) {
      const region = regions[(home + nth) % regions.length] as (typeof regions)[number]
      if (yield* Effect.match(region.connect(), { onFailure: () => false, onSuccess: () => true }))
        return yield* Effect.ignore(region.serve({ ...crowd, late: nth * secondAddress }))
      tried.push(region.name)
    }
    yield* record(Unserved, { day, hour, requests, tried })
  })

  const dayAt = (time: number) => firstDay + Math.floor(time / dayMillis)
  // What people wanted the day before is in their cities.
  const before = Array.from({ length: 24 }, (_, hour) => wishesOf(dayAt(now()) - 1, hour).pictures)
  const latest = 24 * firstDay + Math.floor(now() / hourMillis) - 1
  if (design.cdn === "yes")
    for (let left = before.reduce((sum, each) => sum + each, 0); left > 0; left--) isNearby(latest)

  for (;;) {
    const time = Math.round(now())
    const day = dayAt(time)
    if (day > lastDay) return
    for (const home of regions.keys()) yield* Effect.forkScoped(send(crowdOf(day, time % dayMillis), home))
    yield* Effect.sleep(slice)
  }
})
