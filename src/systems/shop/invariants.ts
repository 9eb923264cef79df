/** The invariants of the shop. They compare what customers receive with the requests and responses of the other systems. */
import {
  always,
  calls,
  deliveries,
  type EventOrigin,
  eventually,
  type Forward,
  type Forwarded,
  faults,
  latest,
  leadsTo,
  returns,
  sends,
  sometimes,
  successes,
  type Watch,
} from "#kit"
import { itemOf, Shop } from "./api-composition.ts"

/** The systems that store an order, in the order in which they are called. */
const stages = ["store", "orders", "events"]

/** Each successful response from another system: the request id and the system's name. */
const acknowledgements = deliveries.map(({ from, message }) => {
  if ((message as Forwarded | undefined)?._tag !== "Forwarded") return undefined
  const { id, outcome } = message as Forwarded & { readonly outcome: { readonly _tag: string } }
  return outcome._tag === "ok" ? { id, stage: from.split(".")[0] ?? "" } : undefined
})

type Fields = Readonly<Record<string, unknown>>

/** A request to another system. The outcome is missing until the response arrives. */
interface Exchange {
  readonly request: Fields
  readonly sent: number
  received?: number
  response?: Fields | undefined
  isOk?: boolean
}

/** Looks up an exchange by the id of the request and the name of the system. */
const exchanges = (on: Watch["on"]) => {
  const all = new Map<string, Exchange>()
  const keyOf = (id: string, proxy: string) => `${id} ${proxy.split(".")[0]}`
  on(sends, ({ to, message }, { time }) => {
    const { _tag: tag, id, call } = (message ?? {}) as Forward
    if (tag === "Forward" && !all.has(keyOf(id, to))) all.set(keyOf(id, to), { request: call as Fields, sent: time })
  })
  on(deliveries, ({ from, message }, { time }) => {
    const { _tag: tag, id, outcome } = (message ?? {}) as Forwarded
    const exchange = tag === "Forwarded" ? all.get(keyOf(id, from)) : undefined
    if (exchange === undefined) return
    const { _tag: result, value } = outcome as { readonly _tag: string; readonly value?: Fields }
    Object.assign(exchange, { received: time, response: value, isOk: result === "ok" })
  })
  return (id: string, system: string) => all.get(`${id} ${system}`)
}

/** Whether a request has the fields that a system needs in order to save an order. */
const isRequestFor = (id: string, system: string, request: Fields | undefined): boolean => {
  const { key, ...item } = itemOf(id)
  const required: Fields = { store: { key }, orders: { declines: "" }, events: item }[system] ?? {}
  return Object.entries(required).every(([name, value]) => request?.[name] === value)
}

/** A system that takes longer than this to respond counts as failed, in milliseconds. */
const backendDeadline = 4000

const totalOf = (ids: readonly string[]): string =>
  `${ids.length} items for ${ids.reduce((sum, id) => sum + itemOf(id).euros, 0)}`

export const invariants = {
  "confirmed-orders-are-everywhere": eventually(
    "After faults stop, the store, the queue and the event log have every confirmed order.",
    successes(Shop, "order"),
    ({ on }) => {
      const saved = new Set<string>()
      const confirmed = new Map<string, EventOrigin>()
      const exchange = exchanges(on)
      on(acknowledgements, ({ id, stage }) => {
        if (isRequestFor(id, stage, exchange(id, stage)?.request)) saved.add(`${id} ${stage}`)
      })
      on(successes(Shop, "order"), ({ id }, at) => void confirmed.set(id, at))
      return () => {
        for (const [id, at] of confirmed) {
          const missing = stages.filter((stage) => !saved.has(`${id} ${stage}`)).join(", ")
          if (missing === "") continue
          return {
            because: `${id} was confirmed, but has not reached ${missing}`,
            required: `${stages.join(", ")} have ${id}`,
            seen: `${missing} never had it`,
            steps: [[at, `the customer gets a confirmation for ${id}`]],
          }
        }
        return undefined
      }
    },
    { assumes: ["damage"] },
  ),
  "confirmed-orders-are-shown": always(
    "The confirmation page for an order includes that order.",
    ({ on, check }) => {
      /** When the event log acknowledged each order. */
      const acknowledgedAt = new Map<string, EventOrigin>()
      on(acknowledgements, ({ id, stage }, at) => void (stage === "events" && acknowledgedAt.set(id, at)))
      on(successes(Shop, "order"), ({ id, response: { position, shown } }, at) => {
        if (position === 0) return check(false, () => `${at.node} gets a confirmation for ${id} without a page`, at)
        check(shown >= position, () => ({
          because: `the event of ${id} is at position ${position}, but the page shows position ${shown}`,
          required: `a page at position ${position} or later`,
          seen: `a page at position ${shown}`,
          steps: [
            [acknowledgedAt.get(id), `the log has ${id} at ${position}`],
            [acknowledgedAt.get(`${id}.page`), `the view returns its state at position ${shown}`],
            [at, `the customer gets a confirmation page without ${id}`],
          ],
        }))
      })
    },
    { assumes: [] },
  ),
  "pages-match-the-orders": always(
    "A confirmation page shows the number and total of the payment's orders up to the page's position. An unconfirmed order may be included.",
    ({ on, check }) => {
      /** The position of each order that may have an event; undefined while it is unknown. */
      const positions = new Map<string, number | undefined>()
      on(calls(Shop, "order"), ({ id }) => void positions.set(id, undefined))
      on(returns(Shop, "order"), ({ id, outcome }, at) => {
        if (outcome._tag === "refused") positions.delete(id)
        // `confirmed-orders-are-shown` reports a confirmation without a page.
        if (outcome._tag !== "ok" || outcome.value.position === 0) return
        const { position, shown, page } = outcome.value
        const [duplicate] = [...positions].find(([, other]) => other === position) ?? []
        check(duplicate === undefined, () => `${duplicate} and ${id} are both confirmed at position ${position}`)
        positions.set(id, position)
        const { payment } = itemOf(id)
        const orders = [...positions].filter(([other]) => itemOf(other).payment === payment)
        const certain = orders.flatMap(([other, itsPosition]) =>
          itsPosition !== undefined && itsPosition <= shown ? [other] : [],
        )
        const possible = new Map([[totalOf(certain), certain]])
        for (const [other] of orders.filter(([, itsPosition]) => itsPosition === undefined)) {
          for (const ids of [...possible.values()]) possible.set(totalOf([...ids, other]), [...ids, other])
        }
        const total = page === "nothing" ? totalOf([]) : (page.split(" of ")[0] ?? "")
        check(possible.has(total), () => ({
          because: `${at.node}'s page for ${id} shows "${page}", but the orders for payment ${payment} come to ${totalOf(certain)}`,
          reason: "a wrong total",
          required: totalOf(certain),
          seen: total,
        }))
      })
    },
  ),
  "responses-match-their-sources": always(
    "A customer gets the region that GeoDNS chose, the CDN's result for the image, and the product's stock from the cache.",
    ({ on, check }) => {
      const exchange = exchanges(on)
      on(successes(Shop), ({ id, response: answer }, at) => {
        const compare = (what: string, seen: unknown, required: unknown) =>
          check(seen === required, () => `${at.node} gets ${seen} as ${what} (${id}), but the source has ${required}`)
        if ("region" in answer)
          return compare("the region", answer.region, exchange(`${id}.name`, "names")?.response?.region)
        const { request, response } = exchange(id, "cache") ?? {}
        const { product } = itemOf(id)
        compare("the product", request?.player, product)
        compare(`the stock of product ${product}`, answer.stock.count, response?.score)
        compare("the cache status of the stock", answer.stock.cache, response?.cache)
        const hits = exchange(`${id}.picture`, "cdn")?.response?.hits
        compare("the number of cached images", answer.image.cache === "hit" ? 1 : 0, hits)
      })
    },
    { assumes: [] },
  ),
  "calls-return": leadsTo(
    "After faults stop, every call returns.",
    calls(Shop).map(({ id }) => id),
    returns(Shop).map(({ id }) => id),
  ),
  // The kit's `available` does not fit: the invariants of one system do not see the faults of the others.
  available: always(
    "Without faults, a customer's call fails only if another system has failed a correct request.",
    (watch) => {
      const lastFault = latest(watch.on, faults)
      const exchange = exchanges(watch.on)
      watch.on(returns(Shop), ({ id, call, outcome }, at) => {
        if (lastFault() !== undefined) return
        const hasFailed = (backendCall: Exchange | undefined) =>
          backendCall !== undefined &&
          (backendCall.isOk === false || (backendCall.received ?? at.time) - backendCall.sent > backendDeadline)
        const reads = [
          exchange(`${id}.name`, "names"),
          exchange(`${id}.picture`, "cdn"),
          exchange(id, "cache"),
          exchange(`${id}.page`, "events"),
        ]
        const writes = stages
          .filter((stage) => isRequestFor(id, stage, exchange(id, stage)?.request))
          .map((stage) => exchange(id, stage))
        watch.check(
          outcome._tag === "ok" || [...reads, ...writes].some(hasFailed),
          () => `the ${call._tag} call of ${at.node} (${id}) fails, although no other system has failed`,
        )
      })
    },
  ),
  "an-order-is-confirmed": sometimes(
    "At least one order passes through the store, the queue and the event log, and is confirmed.",
    ({ on, check }) => {
      const saved = new Set<string>()
      on(acknowledgements, ({ id, stage }) => void saved.add(`${id} ${stage}`))
      on(successes(Shop, "order"), ({ id }) => check(stages.every((stage) => saved.has(`${id} ${stage}`))))
    },
  ),
}
