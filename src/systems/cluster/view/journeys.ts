/**
 * What happens to each recent order, step by step. The board's timeline and the captions of the first minute both read it here.
 * This file decides when an order passes a milestone, and milestones.ts has the words.
 */
import { isManual } from "#simulator/consistency"
import {
  BoardObserver,
  type BoardWatch,
  calls,
  deliveries,
  facts,
  faults,
  type Journey,
  type Leg,
  requests,
  returns,
  sends,
  sentRequests,
  type Tracker,
} from "#simulator/kit"
import { faultShape, isOutage } from "#simulator/world"
import type { Delivery } from "#systems/queue"
import { Elected, Synced, Wal } from "#systems/replication"
import { Ring } from "#systems/ring"
import { cityNameAt, gateways, regionOf, timing, views } from "../algorithm/config.ts"
import { Calls, GatewayRpcs, Resolved } from "../algorithm/messages.ts"
import { savedPages, storeChanges } from "../invariants/ledger.ts"
import { orderOfEntry } from "./copies.ts"
import { captionOf, type MilestoneName, type OrderMilestone, type PageResult } from "./milestones.ts"
import type { Orders } from "./orders.ts"

/** The step of an order's path that a message between two nodes is, if it is one. */
export const legOf = (message: { readonly _tag?: string }, from: string): Leg | undefined => {
  if (Wal.isPeerMessage(message)) {
    const of = message._tag === "AppendEntries" ? message.entries.flatMap((entry) => orderOfEntry(entry) ?? []) : []
    return of.length > 0 ? { of, step: 2, fansOut: true } : undefined
  }
  type Carrier = Partial<Delivery> & { readonly id?: string; readonly key?: string; readonly payload?: Carrier }
  const { payload = message as Carrier } = message as Carrier
  if (message._tag === "place") return { of: [payload?.id ?? ""], step: 0 }
  if (message._tag === "update" && gateways.includes(from)) return { of: [payload?.key ?? ""], step: 1 }
  const of = [payload?.message?.op ?? ""]
  if (message._tag === "enqueue") return { of, step: 3 }
  return payload?.group !== undefined && payload.message !== undefined ? { of, step: 4, fansOut: true } : undefined
}

/** A journey, with what its next milestones depend on. Each change replaces it, so that the copies of a board share it. */
interface Progress extends Journey {
  readonly customer: string
  /** The names of its milestones. Each occurs once. */
  readonly passed: readonly MilestoneName[]
  /** The region that has gone down or was cut off while the order was not safe yet. */
  readonly lostRegion?: string
}

/** The journeys of this many orders are kept, and those of the lost ones. */
const maxJourneys = 64
/** The board follows an order until `linger` ms after its journey is over, but for at most `most` ms. */
const following = { linger: 200, most: 3000 }
/** After a loss, the journey waits this many milliseconds for the customer's next page. */
const pageWait = 4000 + timing.call

/** When a journey has passed a milestone. It is NaN if it has not, so every comparison with it is false. */
const timeOf = ({ passed, milestones }: Progress, name: MilestoneName): number =>
  milestones[passed.indexOf(name)]?.at ?? Number.NaN

/** The journeys of the recent and of the lost orders, and the one that the board follows. */
class Journeys extends BoardObserver<Orders> {
  readonly orders = this.application
  readonly #byId = this.watch.keep(new Map<string, Progress>())
  readonly #state = this.watch.keep({ followed: "" })

  /** The journey of an order, by default of the one that the board follows. */
  get(id = this.#state.followed): Progress | undefined {
    return this.#byId.get(id)
  }

  get all(): readonly Progress[] {
    return [...this.#byId.values()]
  }

  get open(): readonly Progress[] {
    return this.all.filter(({ isOver }) => !isOver)
  }

  hasPassed(id: string, name: MilestoneName): boolean {
    return this.get(id)?.passed.includes(name) === true
  }

  cityOf(customer: string): string {
    return cityNameAt(this.cluster.nodes("client").indexOf(customer))
  }

  /** Starts the journey of a new order, and forgets the oldest ones. */
  begin(id: string, customer: string, time: number): void {
    if (isManual(id) || this.#mayMoveOn(time)) this.#state.followed = id
    this.#byId.set(id, { id, customer, status: "pending", isOver: false, milestones: [], passed: [] })
    this.pass(id, { _tag: "placed", city: this.cityOf(customer) })
    const forgettable = [...this.#byId.keys()].filter(
      (each) => !this.orders.lost.has(each) && each !== this.#state.followed,
    )
    for (const each of forgettable.slice(0, -maxJourneys)) this.#byId.delete(each)
  }

  /** Whether the board has followed its order for long enough. */
  #mayMoveOn(time: number): boolean {
    const { milestones = [], isOver = true, status } = this.get() ?? {}
    const [first = 0, last = 0] = [milestones[0]?.at, milestones.at(-1)?.at]
    if (status === "lost") return time > last + following.most
    return time > first + following.most || (isOver && time >= last + following.linger)
  }

  /** Adds a milestone to a journey that does not have it yet, and then also makes the `change`. */
  pass(id: string, milestone: OrderMilestone, change: Partial<Progress> = {}): void {
    const journey = this.get(id)
    if (journey === undefined || journey.passed.includes(milestone._tag)) return
    const shown = { at: this.cluster.now, colour: "strong", ...captionOf(id, milestone) } as const
    const milestones = [...journey.milestones, shown]
    const passed = [...journey.passed, milestone._tag]
    this.#byId.set(id, Object.freeze({ ...journey, ...change, milestones, passed }))
  }

  /** Ends the journey of a confirmed order once every view has it that is not away. */
  noteShown(id: string): void {
    const waiting = views.filter((view) => !this.orders.isIn(view, id))
    const areAllAway = waiting.every((view) => this.orders.isAway(view))
    if (this.get(id)?.status !== "confirmed" || waiting.length === views.length || !areAllAway) return
    this.pass(id, { _tag: "shown", views: views.length - waiting.length }, { isOver: true })
  }

  /** Reopens the journey of each confirmed order that is now lost. The board follows the first of them. */
  noteLosses(): void {
    const { lost, confirmed } = this.orders
    for (const [id, why] of lost) {
      if (!confirmed.has(id) || !this.#byId.has(id) || this.hasPassed(id, "lost")) continue
      this.pass(id, { _tag: "lost", why }, { status: "lost", isOver: false })
      if (this.get()?.status !== "lost") this.#state.followed = id
    }
  }
}

// The path of every order

/** The customer places an order, GeoDNS picks its region, and the gateway picks its shard. */
const observeRouting = (journeys: Journeys): void => {
  const { on } = journeys.watch
  on(calls(Calls, "order"), ({ id }, { node, time }) => journeys.begin(id, node, time))
  on(requests(GatewayRpcs, "place"), ({ request: { id, customer } }, { node }) => {
    if (journeys.hasPassed(id, "retried")) return
    journeys.pass(id, { _tag: "routed", city: journeys.cityOf(customer), region: regionOf(node) })
  })
  on(requests(Ring.ShardRpcs, "update"), ({ request: { key: id } }, { node }) =>
    journeys.pass(id, { _tag: "sharded", shard: Ring.shardOf(node) }),
  )
}

/** The shard stores the order in one region, and copies it to a second. */
const observeReplication = (journeys: Journeys): void => {
  const { on, design } = journeys.watch
  const { copies, store } = journeys.orders
  const confirmsFirst = design.ack === "local"
  on(facts(Synced), (_, { node }) => {
    for (const { id, passed } of journeys.open) {
      const holders = passed.includes("copied") ? [] : copies.holdersOf(id)
      if (!holders.includes(node)) continue
      const isAfterFault = passed.includes("fault")
      if (holders.length === 1) journeys.pass(id, { _tag: "stored", region: regionOf(node), confirmsFirst })
      else journeys.pass(id, { _tag: "copied", shard: store.ownerOf(id), confirmsFirst, isAfterFault })
    }
  })
  on(sends, ({ message }, { node }) => {
    const leg = legOf(Object(message), node)
    if (leg?.step === 2) for (const id of leg.of) journeys.pass(id, { _tag: "sent" })
  })
}

/** The customer gets a confirmation, or gives up. */
const observeConfirmation = (journeys: Journeys): void =>
  journeys.watch.on(returns(Calls, "order"), ({ id, outcome }, { time }) => {
    const journey = journeys.get(id)
    if (journey === undefined) return
    if (outcome._tag !== "ok") {
      const waited = time - timeOf(journey, "placed")
      return journeys.pass(id, { _tag: "failed", waited }, { status: "failed", isOver: true })
    }
    const regions = journeys.orders.copies.holdersOf(id).length
    journeys.pass(id, { _tag: "confirmed", regions }, { status: "confirmed" })
    // The order may have been lost or shown while its confirmation was in transit.
    journeys.noteLosses()
    journeys.noteShown(id)
  })

/** The queue delivers the order, and the views show it. */
const observeDelivery = (journeys: Journeys): void => {
  const { on } = journeys.watch
  on(deliveries, ({ from, message }) => {
    const leg = legOf(Object(message), from)
    if (leg?.step === 4) for (const id of leg.of) journeys.pass(id, { _tag: "delivered" })
  })
  on(savedPages, ({ added }) => journeys.noteShown(added))
}

// What a fault does to an order that is not safe yet

const observeFaults = (journeys: Journeys): void => {
  const { on, cluster } = journeys.watch
  on(faults, (fault) => {
    const { targetKind, process } = faultShape(fault.kind)
    const isRegional = targetKind === "region" && isOutage(fault)
    const outage = isRegional ? { region: fault.target, isDown: process === "ended" } : undefined
    const change = { usualMillis: cluster.latency, ...(outage && { lostRegion: outage.region }) }
    for (const { id, status, passed } of journeys.open)
      if (status === "pending" || !passed.includes("copied")) journeys.pass(id, { _tag: "fault", outage }, change)
  })
}

/** GeoDNS moves the customers, the customer retries, and another region takes over the shard. */
const observeFailover = (journeys: Journeys): void => {
  const { on, keep } = journeys.watch
  /** The region that DNS has last given each customer. */
  const routes = keep(new Map<string, string>())
  on(facts(Resolved), ({ region: to }, { node }) => {
    const from = routes.get(node)
    if (to === "" || to === from) return
    routes.set(node, to)
    if (from === undefined) return
    for (const { id, lostRegion } of journeys.open)
      if (lostRegion === from) journeys.pass(id, { _tag: "moved", city: journeys.cityOf(node), from, to })
  })
  on(sentRequests(GatewayRpcs, "place"), ({ request: { id } }) => {
    if (journeys.hasPassed(id, "fault") && journeys.hasPassed(id, "requested")) journeys.pass(id, { _tag: "retried" })
    journeys.pass(id, { _tag: "requested" })
  })
  on(facts(Elected), (_, { node }) => {
    const [shard, region] = [Ring.shardOf(node), regionOf(node)]
    for (const { id, passed } of journeys.open)
      if (passed.includes("fault") && journeys.orders.store.ownerOf(id) === shard)
        journeys.pass(id, { _tag: "elected", region, shard })
  })
}

/** `listed` are the orders on the page. A page that has failed has no list. */
const pageResultOf = (id: string, listed: readonly string[] | undefined): PageResult => {
  if (listed === undefined) return "fails"
  return listed.includes(id) ? "lists the order" : "lacks the order"
}

/** A confirmed order is lost, and its customer then opens the page "my orders". */
const observeLosses = (journeys: Journeys): void => {
  const { on, keep } = journeys.watch
  /** When each customer has last opened the page. */
  const lookedAt = keep(new Map<string, number>())
  const lostOf = (node: string) =>
    journeys.open.filter(({ customer, status }) => customer === node && status === "lost")
  on(storeChanges, () => journeys.noteLosses())
  on(calls(Calls, "look"), (_, { node, time }) => {
    lookedAt.set(node, time)
    for (const { id } of lostOf(node)) journeys.pass(id, { _tag: "looked" })
  })
  on(returns(Calls, "look"), ({ outcome }, { node, time }) => {
    const since = lookedAt.get(node) ?? time
    const listed = outcome._tag === "ok" ? outcome.value.orders : undefined
    for (const journey of lostOf(node)) {
      if (since < timeOf(journey, "confirmed")) continue
      const result = pageResultOf(journey.id, listed)
      journeys.pass(journey.id, { _tag: "page", result, waited: time - since }, { isOver: true })
    }
  })
}

export const observeJourneys = (watch: BoardWatch, orders: Orders): Tracker => {
  const { copies, confirmed, lost } = orders
  const journeys = new Journeys(watch, orders)
  observeRouting(journeys)
  observeReplication(journeys)
  observeConfirmation(journeys)
  observeDelivery(journeys)
  observeFaults(journeys)
  observeFailover(journeys)
  observeLosses(journeys)

  return {
    journeyOf: (id) => {
      const journey = journeys.get(id)
      return journey && watch.cluster.now > timeOf(journey, "lost") + pageWait ? { ...journey, isOver: true } : journey
    },
    onlyCopies: () =>
      journeys.open.flatMap(({ id, status, passed }) => {
        const [holder, ...others] = status === "lost" || passed.includes("copied") ? [] : copies.holdersOf(id)
        if (holder === undefined || others.length > 0) return []
        return { id, region: regionOf(holder), isConfirmed: status === "confirmed", isSent: passed.includes("sent") }
      }),
    isStalledSince: (millis) => {
      const recent = journeys.all
      const isNew = (journey: Progress) => timeOf(journey, "placed") >= millis
      const isConfirmed = ({ id }: Progress) => confirmed.has(id)
      return !recent.every(isConfirmed) && !recent.filter(isNew).some(isConfirmed)
    },
    lost: () => [...lost.keys()].filter((id) => confirmed.has(id)),
  }
}
