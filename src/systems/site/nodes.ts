/** The nodes of the site: the load generator with its CDN, the regions, and the external email provider. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Random from "effect/Random"
import { client, monotonicClock, occupyWorker, record, roundRandomly, serve, stations, withWorker } from "#kit"
import { openOrders } from "#systems/web"
import { hashPair, Processor } from "#world"
import { type Batch, HourEnded, Lost, Mail, Region, RequestsSent, Unserved } from "./messages.ts"
import { costModel, type Design, pageTime, planOf, serviceTimes, slice, slowThreshold } from "./scaling.ts"
import { dayMillis, hourMillis, lastDay, productOf, products, requestRatesAt } from "./traffic.ts"

/** How long a browser waits before it fails over to the site's other address, in milliseconds. */
const failoverTimeout = 250
const cities = 4

/** The CDN cache of each city. It keeps an image for 24 hours after its last request. */
class Cdn {
  readonly #lastRequested = new Int32Array(cities * products).fill(Number.NEGATIVE_INFINITY)

  /** Requests an image and returns whether it was cached. `hour` counts from the start of the model's calendar. */
  request(hash: number, hour: number): boolean {
    const slot = (hash % cities) * products + productOf(hash)
    const isCached = hour - (this.#lastRequested[slot] as number) <= 24
    this.#lastRequested[slot] = hour
    return isCached
  }
}

/** Generates the requests of all visitors, and sends those that miss the CDN to the regions. */
export const loadGenerator = Effect.fnUntraced(function* (design: Design, firstDay: number) {
  const now = yield* monotonicClock
  const seed = yield* Random.nextInt
  const regions = planOf(design).regions.map((name) => ({
    name,
    ...client(Region, name, { timeout: failoverTimeout }),
  }))
  const cdn = new Cdn()
  let [draws, imageRequests] = [0, 0]
  const round = (average: number) => roundRandomly(average, hashPair(seed, draws++))
  const isCdnHit = (hour: number) => cdn.request(hashPair(~seed, imageRequests++) >>> 0, hour)

  /** The requests to one region in one slice. Counts are rounded to integers in a way that preserves the mean rate. */
  const batchOf = (day: number, at: number): Batch & { readonly cdnHits: number } => {
    const hour = Math.floor(at / hourMillis)
    const rates = requestRatesAt(day, hour)
    const share = slice / 1000 / regions.length
    const images = round(rates.images * share)
    const pages = round(rates.pages * share)
    const searches = round(rates.searches * share)
    const orders = round(rates.orders * share)
    let hits = 0
    if (design.cdn !== "no") for (let each = 0; each < images; each++) if (isCdnHit(24 * day + hour)) hits++
    return { day, hour, at, images: images - hits, pages, searches, orders, failoverMillis: 0, cdnHits: hits }
  }

  /** Sends a batch to its home region, and fails over to the other regions in turn. */
  const send = Effect.fnUntraced(function* ({ cdnHits: hits, ...batch }: ReturnType<typeof batchOf>, home: number) {
    const { day, hour, images, pages, searches, orders } = batch
    const requests = images + pages + searches + orders
    yield* record(RequestsSent, { day, hour, requests: requests + hits, images: images + hits, cdnHits: hits, orders })
    if (requests === 0) return
    const tried: string[] = []
    for (let nth = 0; nth < regions.length; nth++) {
      const region = regions[(home + nth) % regions.length] as (typeof regions)[number]
      if (yield* Effect.match(region.connect(), { onFailure: () => false, onSuccess: () => true }))
        return yield* Effect.ignore(region.serve({ ...batch, failoverMillis: nth * failoverTimeout }))
      tried.push(region.name)
    }
    yield* record(Unserved, { day, hour, requests, tried })
  })

  const dayAt = (time: number) => firstDay + Math.floor(time / dayMillis)
  // Pre-warm the CDN with the previous day's requests.
  const previousDay = Array.from({ length: 24 }, (_, hour) => requestRatesAt(dayAt(now()) - 1, hour).images)
  const previousHour = 24 * firstDay + Math.floor(now() / hourMillis) - 1
  if (design.cdn !== "no")
    for (let left = previousDay.reduce((sum, each) => sum + each, 0); left > 0; left--) isCdnHit(previousHour)

  for (;;) {
    const time = Math.round(now())
    const day = dayAt(time)
    if (day > lastDay) return
    for (const home of regions.keys()) yield* Effect.forkScoped(send(batchOf(day, time % dayMillis), home))
    yield* Effect.sleep(slice)
  }
})

/** How long a request waits for a server process before it times out, in milliseconds. */
const queueTimeout = 2 * slowThreshold
/** The number of parallel network links, and of connections to the email provider. */
const links = 10
const emailConnections = 10
/** The interval at which a region records its losses and polls the email provider's speed, in milliseconds. */
const tickInterval = 250

/** A region, with its network link, servers, databases and disks. `others` are the regions that replicate its orders. */
export const region = (name: string, design: Design, others: readonly string[]) =>
  serve(
    Region,
    Effect.gen(function* () {
      const now = yield* monotonicClock
      const { speed } = yield* Processor
      const { cores, replicasPerShard, shards } = planOf(design)
      const provider = client(Mail, "mail")
      const peers = others.map((other) => client(Region, other))

      let emailSpeed = 1
      let [sampledAt, delayedUntil, replicatedAt] = [now(), Number.NEGATIVE_INFINITY, Number.NEGATIVE_INFINITY]
      /** Returns the CPU speed, and records until when a fault or its backlog has delayed requests. */
      const sampleSpeed = () => {
        const [at, cpuSpeed] = [now(), speed()]
        const isDelayed = cpuSpeed < 1 || at - sampledAt > tickInterval
        if (isDelayed || (delayedUntil >= sampledAt && Object.values(queues).some(({ waiting }) => waiting > 0)))
          delayedUntil = Math.max(delayedUntil, at)
        sampledAt = at
        return cpuSpeed
      }
      const queues = yield* stations({
        link: { workers: links, speed: sampleSpeed },
        processes: { workers: 4 * cores, queueTimeout: queueTimeout },
        cores: { workers: cores },
        database: { workers: cores * replicasPerShard * shards },
        disk: { workers: shards },
        mail: { workers: emailConnections, speed: () => emailSpeed },
      })
      const model = costModel({
        design,
        seed: yield* Random.nextInt,
        stations: queues,
        delayedUntil: () => delayedUntil,
      })

      const recordHour = Effect.gen(function* () {
        for (let nth = 1; nth <= hourMillis / tickInterval; nth++) {
          yield* Effect.sleep(tickInterval)
          for (const lost of model.takeLosses()) yield* record(Lost, lost)
        }
        const hour = model.endHour()
        if (hour !== undefined) yield* record(HourEnded, hour)
      })
      const pollEmailSpeed = Effect.gen(function* () {
        yield* Effect.sleep(tickInterval)
        emailSpeed = yield* Effect.orElseSucceed(provider.speed({ emails: queues.mail.busy }), () => 0)
      })
      yield* Effect.forkScoped(Effect.forever(recordHour))
      yield* Effect.forkScoped(Effect.forever(pollEmailSpeed))
      // Open the table in the background. Only the orders of clients use it, so batches need not wait for the disk.
      const orders = yield* Effect.forkScoped(openOrders(name))

      return {
        connect: () => Effect.void,
        serve: Effect.fnUntraced(function* (batch) {
          model.serve(batch, now())
          if (batch.orders > 0)
            for (const other of peers) yield* Effect.ignore(other.replicate({ orders: batch.orders }))
        }),
        replicate: ({ orders }) =>
          Effect.sync(() => {
            const at = now()
            // Batches that arrive in a burst were delayed by a fault, and keep the disks busy for a while.
            if (at - replicatedAt < tickInterval / 2)
              delayedUntil = Math.max(delayedUntil, at) + (orders * serviceTimes.commit) / shards
            replicatedAt = at
            model.replicate(orders, at)
          }),
        buy: Effect.fnUntraced(function* (_, { id }) {
          yield* withWorker(
            queues.processes,
            Effect.andThen(occupyWorker(queues.cores, pageTime), occupyWorker(queues.disk, serviceTimes.commit)),
          )
          const insert = yield* Fiber.join(orders)
          return yield* insert(id)
        }),
      }
    }),
  )

/** The email provider. All regions share its fixed number of connections. */
export const emailProvider = serve(
  Mail,
  Effect.gen(function* () {
    const processor = yield* Processor
    const sending = new Map<string, number>()
    return {
      speed: ({ emails }, { from }) =>
        Effect.sync(() => {
          sending.set(from, emails)
          const all = [...sending.values()].reduce((sum, each) => sum + each, 0)
          return processor.speed() * Math.min(1, emailConnections / Math.max(1, all))
        }),
    }
  }),
)
