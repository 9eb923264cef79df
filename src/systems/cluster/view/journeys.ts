/** What happens to each recent order, step by step. The board's timeline and the captions of the first minute both read it here. */
import { isManual } from "#simulator/consistency"
import {
  type BoardWatch,
  calls,
  deliveries,
  facts,
  faults,
  type Journey,
  type Leg,
  type Milestone,
  plural,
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
  readonly passed: readonly string[]
  /** The region that has gone down or was cut off while the order was not safe yet. */
  readonly lostRegion?: string
}

/** The journeys of this many orders are kept, and those of the lost ones. */
const maxJourneys = 64
/** The board follows an order until `linger` ms after its journey is over, but for at most `most` ms. */
const following = { linger: 200, most: 3000 }
/** After a loss, the journey waits this many milliseconds for the customer's next page. */
const pageWait = 4000 + timing.call

export const observeJourneys = (watch: BoardWatch, orders: Orders): Tracker => {
  const { on, keep, cluster, design } = watch
  const { store, copies, confirmed, lost, isAway, isIn } = orders
  const journeys = keep(new Map<string, Progress>())
  const state = keep({ followed: "" })
  /** By customer: the start of its latest page, and the region that DNS has last given it. */
  const [lookedAt, routes] = [keep(new Map<string, number>()), keep(new Map<string, string>())]
  const cityOf = (customer: string) => cityNameAt(cluster.nodes("client").indexOf(customer))
  const has = (id: string, name: string) => journeys.get(id)?.passed.includes(name) === true
  const timeOf = ({ passed, milestones }: Progress, name: string) => milestones[passed.indexOf(name)]?.at ?? Number.NaN
  const open = () => [...journeys.values()].filter(({ isOver }) => !isOver)

  /** Adds a milestone to a journey that does not have it yet. */
  const pass = (id: string, name: string, milestone: Partial<Milestone>, change: Partial<Progress> = {}) => {
    const journey = journeys.get(id)
    if (journey === undefined || journey.passed.includes(name)) return
    const milestones = [...journey.milestones, { at: cluster.now, colour: "strong", ...milestone } as const]
    journeys.set(id, Object.freeze({ ...journey, ...change, milestones, passed: [...journey.passed, name] }))
  }

  // The path of every order

  on(calls(Calls, "order"), ({ id }, { node: customer, time }) => {
    const { milestones = [], isOver = true, status } = journeys.get(state.followed) ?? {}
    const [first = 0, last = 0] = [milestones[0]?.at, milestones.at(-1)?.at]
    const isStale = status === "lost" ? time > last + following.most : time > first + following.most
    if (isManual(id) || isStale || (isOver && status !== "lost" && time >= last + following.linger)) state.followed = id
    journeys.set(id, { id, customer, status: "pending", isOver: false, milestones: [], passed: [] })
    pass(id, "placed", { label: `placed in ${cityOf(customer)}`, colour: "plain", drop: 2 })
    const old = [...journeys.keys()].filter((each) => !lost.has(each) && each !== state.followed).slice(0, -maxJourneys)
    for (const each of old) journeys.delete(each)
  })
  on(requests(GatewayRpcs, "place"), ({ request: { id, customer } }, { node }) => {
    const sentence = `A customer in ${cityOf(customer)} places the order ${id}. GeoDNS picks the region ${regionOf(node)}.`
    if (!has(id, "retried")) pass(id, "routed", { sentence, column: 0 })
  })
  on(requests(Ring.ShardRpcs, "update"), ({ request: { key: id } }, { node }) => {
    const sentence = `The gateway hashes ${id}, and the hash ring picks its shard, ${Ring.shardOf(node)}.`
    pass(id, "sharded", { sentence, column: 1 })
  })
  on(facts(Synced), (_, { node }) => {
    for (const { id } of open().filter((each) => !has(each.id, "copied"))) {
      const [holders, shard, region] = [copies.holdersOf(id), store.ownerOf(id), regionOf(node)]
      if (!holders.includes(node)) continue
      if (holders.length === 1) {
        const waits = { sentence: `Only ${region} has ${id} so far, so its shard does not confirm it yet.` }
        pass(id, "stored", {
          label: `stored in ${region}`,
          colour: "plain",
          drop: 3,
          ...(design.ack !== "local" && waits),
        })
        continue
      }
      const steps = design.ack === "local" ? "confirms it, and then copies it" : "and copies it"
      const sentence = `The primary of ${shard} logs ${id}, ${steps} to the other regions.`
      const afterFault = { sentence: `2 regions now have ${id}.` }
      pass(id, "copied", {
        label: "in 2 regions",
        colour: "ok",
        ...(has(id, "fault") ? afterFault : { sentence, column: 2 }),
      })
    }
  })
  on(sends, ({ message }, { node }) => {
    const leg = legOf(Object(message), node)
    if (leg?.step === 2) for (const id of leg.of) pass(id, "sent", {})
  })
  on(returns(Calls, "order"), ({ id, outcome }, { time }) => {
    const journey = journeys.get(id)
    if (journey === undefined) return
    const millis = time - timeOf(journey, "placed")
    if (outcome._tag !== "ok") {
      const sentence = `The customer gets no confirmation of ${id}, and gives up after ${(millis / 1000).toFixed(1)} s.`
      return pass(
        id,
        "failed",
        { label: "✗ not confirmed", colour: "warn", sentence },
        { status: "failed", isOver: true },
      )
    }
    const { length } = copies.holdersOf(id)
    const sentence = `The customer reads "${id} is confirmed". The order is on disk in ${plural(length, "region")}.`
    pass(
      id,
      "confirmed",
      { label: "✔ confirmed", colour: length > 1 ? "ok" : "warn", sentence },
      { status: "confirmed" },
    )
    noteLosses()
    noteShown(id)
  })
  on(deliveries, ({ from, message }) => {
    const { step, of: [id = ""] = [] } = legOf(Object(message), from) ?? {}
    const sentence = `The queue delivers ${id} to every region, at least once.`
    if (step === 4) pass(id, "delivered", { label: "delivered", colour: "plain", drop: 4, sentence, column: 3 })
  })
  const noteShown = (id: string) => {
    const waiting = views.filter((view) => !isIn(view, id))
    if (journeys.get(id)?.status !== "confirmed" || waiting.length === views.length || !waiting.every(isAway)) return
    const label = `in ${plural(views.length - waiting.length, "view")}`
    const sentence = `In each region, a projection adds ${id} to a view, the page "my orders".`
    pass(id, "shown", { label, colour: "ok", drop: 1, sentence, column: 4 }, { isOver: true })
  }
  on(savedPages, ({ added }) => noteShown(added))

  // What a fault does to an order that is not safe yet

  on(faults, (fault) => {
    const { targetKind, process } = faultShape(fault.kind)
    const isRegional = targetKind === "region" && isOutage(fault)
    const label = isRegional ? `${fault.target} ${process === "ended" ? "goes down" : "is cut off"}` : "a fault"
    const sentence = isRegional ? `The region ${label}.` : `A fault begins before the order is safe.`
    for (const { id, status } of open())
      if (status === "pending" || !has(id, "copied"))
        pass(
          id,
          "fault",
          { label, colour: "warn", sentence },
          { usualMillis: cluster.latency, ...(isRegional && { lostRegion: fault.target }) },
        )
  })
  on(facts(Resolved), ({ region }, { node }) => {
    const before = routes.get(node)
    if (region === "" || region === before) return
    routes.set(node, region)
    const sentence = `GeoDNS now sends a customer in ${cityOf(node)} to ${region} instead of ${before}.`
    for (const { id, lostRegion } of open()) if (before && lostRegion === before) pass(id, "moved", { sentence })
  })
  on(sentRequests(GatewayRpcs, "place"), ({ request: { id } }) => {
    const sentence = `The customer has no confirmation of ${id}, and retries it.`
    if (has(id, "fault") && has(id, "requested"))
      pass(id, "retried", { label: "retried", colour: "plain", drop: 1, sentence })
    pass(id, "requested", {})
  })
  on(facts(Elected), (_, { node }) => {
    const [shard, region] = [Ring.shardOf(node), regionOf(node)]
    const milestone = { label: `${region} takes over`, drop: 1, sentence: `${region} takes over the shard ${shard}.` }
    for (const { id } of open()) if (has(id, "fault") && store.ownerOf(id) === shard) pass(id, "elected", milestone)
  })
  const noteLosses = () => {
    for (const [id, why] of lost) {
      if (!confirmed.has(id) || !journeys.has(id) || has(id, "lost")) continue
      pass(id, "lost", { label: "✗ lost", colour: "bad", sentence: why }, { status: "lost", isOver: false })
      if (journeys.get(state.followed)?.status !== "lost") state.followed = id
    }
  }
  on(storeChanges, noteLosses)
  on(calls(Calls, "look"), (_, { node, time }) => {
    lookedAt.set(node, time)
    for (const { id, customer, status } of open())
      if (customer === node && status === "lost")
        pass(id, "looked", { sentence: `The customer who has placed ${id} opens the page "my orders".` })
  })
  on(returns(Calls, "look"), ({ outcome }, { node, time }) => {
    const since = lookedAt.get(node) ?? time
    for (const journey of open()) {
      const { id, customer, status } = journey
      if (customer !== node || status !== "lost" || since < timeOf(journey, "confirmed")) continue
      const waited = ((time - since) / 1000).toFixed(1)
      const [label, result] =
        outcome._tag !== "ok"
          ? ["✗ page fails", `waits ${waited} s for ${id}, and then fails`]
          : ["page loads", outcome.value.orders.includes(id) ? `still lists ${id}` : `loads without ${id}`]
      pass(
        id,
        "page",
        { label, colour: "bad", sentence: `The customer's page "my orders" ${result}.` },
        { isOver: true },
      )
    }
  })

  return {
    journeyOf: (id = state.followed) => {
      const journey = journeys.get(id)
      return journey && cluster.now > timeOf(journey, "lost") + pageWait ? { ...journey, isOver: true } : journey
    },
    onlyCopies: () =>
      open().flatMap(({ id, status }) => {
        const [holder, ...others] = status === "lost" || has(id, "copied") ? [] : copies.holdersOf(id)
        return holder === undefined || others.length > 0
          ? []
          : { id, region: regionOf(holder), isConfirmed: status === "confirmed", isSent: has(id, "sent") }
      }),
    isStalledSince: (millis) => {
      const recent = [...journeys.values()]
      const isNew = (journey: Progress) => timeOf(journey, "placed") >= millis
      return (
        recent.some(({ id }) => !confirmed.has(id)) && !recent.some((each) => isNew(each) && confirmed.has(each.id))
      )
    },
    lost: () => [...lost.keys()].filter((id) => confirmed.has(id)),
  }
}
