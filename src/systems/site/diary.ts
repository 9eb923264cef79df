/** Daily and hourly statistics of a run of the site, derived from its trace. */
import { facts, listen, merge } from "#kit"
import type { Entry } from "#world"
import { type Cause, causes, type Place, places } from "./growth.ts"
import { limit, losses } from "./invariants.ts"
import { Asked, Worked } from "./protocol.ts"

export interface HourTold {
  readonly requests: number
  readonly orders: number
  /** The number of slow or failed requests, by cause. */
  readonly lost: Readonly<Partial<Record<Cause, number>>>
  /** The utilization of each resource, from 0 to 1. With several regions, it is the maximum. */
  readonly busy: Readonly<Record<Place, number>>
}

export interface DayTold {
  readonly day: number
  readonly hours: readonly HourTold[]
  /** The cause that lost the most requests, their number, and the hour in which the problem became evident. */
  readonly worst: { readonly cause: Cause; readonly lost: number; readonly hour: number }
  /** Whether the site failed on this day. Losses from injected faults do not count. */
  readonly isFailed: boolean
  /** The mean service time of a page on a server, and of a search in the database, in milliseconds. */
  readonly page: number
  readonly search: number
  /** The hit rates of the page cache and of the CDN, from 0 to 1. */
  readonly cached: number
  readonly nearby: number
}

const idle = Object.fromEntries(places.map((place) => [place, 0])) as Readonly<Record<Place, number>>
const nobody: HourTold = { requests: 0, orders: 0, lost: {}, busy: idle }
const nothing = { pages: 0, cached: 0, making: 0, searches: 0, searching: 0, pictures: 0, nearby: 0 }

/** The running totals of one day. */
interface Page {
  readonly hours: HourTold[]
  sums: Readonly<typeof nothing>
}

const told = merge(facts(Asked, Worked), losses)

/** Adds `more` to the totals. */
const plus = (sums: Page["sums"], more: Partial<Page["sums"]>): Page["sums"] => {
  const all = { ...sums }
  for (const name of Object.keys(sums) as (keyof typeof sums)[]) all[name] += more[name] ?? 0
  return all
}

export class Diary {
  /** Processes one trace entry. */
  readonly see: (entry: Entry) => void
  readonly #pages = new Map<number, Page>()

  /** `name` maps a node's number to its name. */
  constructor(name: (node: number) => string) {
    this.see = listen(told, name, (each) => {
      const page = this.#pageOf(each.day)
      const hour = page.hours[each.hour] as HourTold
      if ("cause" in each) {
        const { cause, requests } = each
        page.hours[each.hour] = { ...hour, lost: { ...hour.lost, [cause]: (hour.lost[cause] ?? 0) + requests } }
        return
      }
      page.sums = plus(page.sums, each)
      if (each._tag === "Asked") {
        const [requests, orders] = [hour.requests + each.requests, hour.orders + each.orders]
        page.hours[each.hour] = { ...hour, requests, orders }
      } else {
        const busy = { ...each.busy }
        for (const place of places) busy[place] = Math.max(busy[place], hour.busy[place])
        page.hours[each.hour] = { ...hour, busy }
      }
    })
  }

  #pageOf(day: number): Page {
    const known = this.#pages.get(day)
    if (known !== undefined) return known
    const page: Page = { hours: Array.from({ length: 24 }, () => nobody), sums: nothing }
    this.#pages.set(day, page)
    return page
  }

  /** The statistics of a day so far. */
  day(day: number): DayTold {
    const { hours, sums } = this.#pageOf(day)
    const own = causes.filter((cause) => cause !== "faults")
    const lostTo = (cause: Cause) => hours.reduce((sum, { lost }) => sum + (lost[cause] ?? 0), 0)
    const cause = own.reduce((most, each) => (lostTo(each) > lostTo(most) ? each : most))
    const byHour = hours.map(({ lost }) => lost[cause] ?? 0)
    const share = (part: number, whole: number) => part / Math.max(1, whole)
    return {
      day,
      hours: [...hours],
      worst: { cause, lost: lostTo(cause), hour: byHour.findIndex((each) => each >= Math.max(...byHour) / 2) },
      isFailed: lostTo(cause) >= limit,
      page: share(sums.making, sums.pages),
      search: share(sums.searching, sums.searches),
      cached: share(sums.cached, sums.pages),
      nearby: share(sums.nearby, sums.pictures),
    }
  }
}
