/** The invariants of the site: one for each of 9 bottlenecks, and checks that requests are really served. */

import {
  always,
  available,
  calls,
  type Events,
  exits,
  facts,
  faults,
  type InvariantSpec,
  latest,
  merge,
  RecentValues,
  starts,
  successes,
} from "#kit"
import { ordersAreNumbered } from "#systems/web"
import { type Cause, HourEnded, Lost, RequestsSent, Shop, Unserved } from "./messages.ts"
import { regionNames } from "./scaling.ts"
import { hourMillis } from "./traffic.ts"

/** The daily error budget: the site has failed when one cause makes this many requests slow or fail in a day. */
export const errorBudget = 100

interface Loss {
  readonly day: number
  readonly hour: number
  readonly cause: Cause
  readonly requests: number
}

/** A region goes down or restarts. */
const power: Events<{ readonly region: string; readonly isDown: boolean }> = merge(
  exits.map((_, { node }) => ({ region: node, isDown: true })),
  starts.map((_, { node }) => ({ region: node, isDown: false })),
).filter(({ region }) => regionNames.some((each) => each === region))

/**
 * The slow or failed requests, by cause. An unserved request is attributed to `power` if every region that it tried
 * is down, but another one is up.
 */
export const losses: Events<Loss> = merge(facts(Lost, Unserved), power).mapAccum(
  () => new Set<string>(),
  (down, event): readonly [Set<string>, readonly Loss[]] => {
    if ("isDown" in event) {
      if (event.isDown) down.add(event.region)
      else down.delete(event.region)
      return [down, []]
    }
    if (event._tag === "Lost") return [down, [event]]
    const isOutage = event.tried.every((each) => down.has(each)) && down.size < regionNames.length
    return [down, [{ ...event, cause: isOutage ? "power" : "faults" }]]
  },
)

/** The invariant that `cause` loses fewer than `errorBudget` requests a day. `tested` are the events that exercise it. */
const withinErrorBudget = (cause: Cause, because: string, tested: Events<unknown> = facts(HourEnded)): InvariantSpec =>
  always(`Fewer than ${errorBudget} requests a day are slow or fail because ${because}.`, ({ on, check }) => {
    const days = new Map<number, number>()
    const evidence = new RecentValues<string>((text) => text)
    on(losses, ({ day, hour, cause: lossCause, requests }, at) => {
      if (lossCause !== cause) return
      const lost = (days.get(day) ?? 0) + requests
      days.set(day, lost)
      evidence.add(`${lost} requests of day ${day} were slow or failed by ${hour}:00`, at)
      check(lost < errorBudget, () => ({
        because: `${lost} requests of day ${day} are slow or fail by ${hour}:00, because ${because}`,
        steps: evidence.steps,
      }))
    })
    on(tested, () => check(true))
  })

/**
 * The deadline for reporting a request. It starts or times out within 2 simulated hours, and a region reports at the end
 * of each hour.
 */
const reportedWithin = 4 * hourMillis

/** A region that drops requests silently would satisfy all the limits on slow requests. */
const requestsAreAccountedFor = always(
  "Without faults, each request for a page or a search is served once, or is counted as lost to a bottleneck.",
  ({ on, check }) => {
    const recent: { readonly time: number; readonly requests: number }[] = []
    let [sent, due, served, lost] = [0, 0, 0, 0]
    const lastFault = latest(on, faults)
    on(facts(HourEnded), ({ pages, searches }) => {
      served += pages + searches
    })
    on(facts(Lost), ({ cause, requests }) => {
      if (cause !== "faults") lost += requests
    })
    on(facts(RequestsSent), ({ requests: all, images, orders }, { time }) => {
      if (lastFault() !== undefined) return
      const requests = all - images - orders
      sent += requests
      recent.push({ time, requests })
      while ((recent[0]?.time ?? time) < time - reportedWithin) due += recent.shift()?.requests ?? 0
      check(served <= sent, () => `customers sent ${sent} requests for pages and searches, but ${served} were served`)
      check(
        served + lost >= due,
        () => `${due} requests for pages and searches are due, but ${served} were served and ${lost} lost`,
      )
    })
  },
)

export const invariants = {
  "searches-are-fast": withinErrorBudget("searches", "searches take too long"),
  "pages-render-in-time": withinErrorBudget("pages", "servers are busy rendering pages"),
  "deploys-cause-no-downtime": withinErrorBudget("releases", "a release is being deployed"),
  "network-is-not-saturated": withinErrorBudget("images", "images saturate the network link"),
  "orders-do-not-wait-for-email": withinErrorBudget("emails", "orders wait for emails"),
  "queries-are-fast": withinErrorBudget("queries", "databases are busy with queries"),
  "databases-accept-connections": withinErrorBudget("connections", "a database accepts no more connections"),
  "disks-keep-up-with-orders": withinErrorBudget("commits", "disks are busy committing orders"),
  "site-survives-a-region-outage": withinErrorBudget("power", "one region is down", power),
  "requests-are-accounted-for": requestsAreAccountedFor,
  "order-numbers-are-linearizable": ordersAreNumbered(regionNames, calls(Shop), successes(Shop)),
  available: available("Without faults, every order of a client succeeds.", Shop),
}
