/** The load generator for all visitors of the site, and the CDN caches in their cities. */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import { client, monotonicClock, record, roundRandomly } from "#kit"
import { join } from "#world"
import { dayMillis, hourMillis, lastDay, productOf, products, wishesOf } from "./growth.ts"
import { type Design, planOf } from "./plan.ts"
import { Asked, type Crowd, Region, Unserved } from "./protocol.ts"
import { slice } from "./work.ts"

/** How long a browser waits before it fails over to the site's other address, in milliseconds. */
const secondAddress = 250
const cities = 4

/** The CDN cache of each city. It keeps an image for 24 hours after its last request. */
class Nearby {
  readonly #wanted = new Int32Array(cities * products).fill(Number.NEGATIVE_INFINITY)

  /** Requests an image and returns whether it was cached. `hour` counts from the start of the model's calendar. */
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
  const whole = (average: number) => roundRandomly(average, join(seed, drawn++))
  const isNearby = (hour: number) => nearby.want(join(~seed, wanted++) >>> 0, hour)

  /** The requests to one region in one slice. Counts are rounded to integers in a way that preserves the mean rate. */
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

  /** Sends a batch to its home region, and fails over to the other regions in turn. */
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
  // Pre-warm the CDN with the previous day's requests.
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
