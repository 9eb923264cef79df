/** Requests that move through the queueing stations of a region. */
import type { Station, StationVisit } from "#kit"
import { causes } from "./messages.ts"
import { hourMillis } from "./traffic.ts"

/** Background work is split into at most `maxChunks` chunks of at least `minChunk` milliseconds. */
const minChunk = 5
const maxChunks = 8

/** A queueing station and its recent work by cause. Waiting time here is blamed on the cause with the most work. */
export class TrackedStation {
  readonly station: Station
  readonly #recentWork = new Float64Array(causes.length)
  #busyMillis = 0
  #backgroundWork = 0

  constructor(station: Station) {
    this.station = station
  }

  /** Counts work that the station has finished. */
  spend(millis: number, cause: number): void {
    this.#recentWork[cause] = (this.#recentWork[cause] as number) + millis
    this.#busyMillis += millis
  }

  /** Adds background work, which no request waits for. */
  addBackgroundWork(at: number, millis: number, cause: number): void {
    this.#backgroundWork += millis
    const chunks = Math.min(maxChunks, Math.floor(this.#backgroundWork / minChunk))
    const work = this.#backgroundWork / chunks
    for (let nth = 0; nth < chunks; nth++) this.station.join({ at, work, ends: () => this.spend(work, cause) })
    if (chunks > 0) this.#backgroundWork = 0
  }

  /** The cause with the most recent work. */
  get mainCause(): number {
    let top = 0
    for (let cause = 1; cause < causes.length; cause++)
      if ((this.#recentWork[cause] as number) > (this.#recentWork[top] as number)) top = cause
    return top
  }

  /** Ends the hour and returns its utilization, from 0 to 1. */
  endHour(): number {
    const utilization = Math.min(1, this.#busyMillis / (hourMillis * this.station.workers))
    this.#busyMillis = 0
    for (const cause of causes.keys()) this.#recentWork[cause] = (this.#recentWork[cause] as number) / 4
    return utilization
  }
}

/** The counters of one hour. */
export interface HourCounters {
  readonly day: number
  readonly hour: number
  /** The batches received so far, to detect duplicated messages. */
  readonly seen: Set<string>
  /** The number of slow or failed requests that are not recorded yet, by cause. */
  lost: number[]
}

/** The next step of a request, which starts at time `at`. */
export type Continuation = (request: Request, at: number) => void

/** A request that moves from station to station, and tracks the cause of its longest delay. */
export class Request implements StationVisit {
  readonly arrivedAt: number
  readonly hour: HourCounters
  /** 32 random bits for this request. */
  readonly random: number
  /** When a server process started on the request. */
  startedAt = 0
  at = 0
  work: number | undefined = undefined
  /** The cause of the longest delay so far. */
  blamed = 0
  #longestDelay = 0
  #tracked: TrackedStation | undefined = undefined
  #cause = 0
  #then: Continuation | undefined = undefined
  #onTimeout: ((request: Request, cause: number) => void) | undefined = undefined

  constructor(arrivedAt: number, hour: HourCounters, random: number) {
    this.arrivedAt = arrivedAt
    this.hour = hour
    this.random = random
  }

  /** Queues for a worker and holds it for `work` milliseconds, or until `leave` if `work` is undefined. Calls `onTimeout` on a timeout. */
  visit(
    tracked: TrackedStation,
    at: number,
    work: number | undefined,
    cause: number,
    then: Continuation,
    onTimeout?: (request: Request, cause: number) => void,
  ): void {
    this.at = at
    this.work = work
    this.#tracked = tracked
    this.#cause = cause
    this.#then = then
    this.#onTimeout = onTimeout
    tracked.station.join(this)
  }

  begins(at: number): void {
    if (at > this.at) this.#recordDelay(at - this.at, (this.#tracked as TrackedStation).mainCause)
    if (this.work === undefined) this.#then?.(this, at)
  }

  ends(at: number): void {
    const work = this.work as number
    this.#tracked?.spend(work, this.#cause)
    this.#recordDelay(work, this.#cause)
    this.#then?.(this, at)
  }

  givesUp(): void {
    this.#onTimeout?.(this, (this.#tracked as TrackedStation).mainCause)
  }

  #recordDelay(millis: number, cause: number): void {
    if (millis <= this.#longestDelay) return
    this.#longestDelay = millis
    this.blamed = cause
  }
}

/** A request for an image. Without a CDN, a million of them may be queued, so it has as few fields as possible. */
export class ImageRequest implements StationVisit {
  readonly at: number
  readonly failoverMillis: number
  readonly work: number
  readonly hour: HourCounters
  readonly #onSent: (image: ImageRequest, at: number) => void

  constructor(
    at: number,
    failoverMillis: number,
    work: number,
    hour: HourCounters,
    onSent: (image: ImageRequest, at: number) => void,
  ) {
    this.at = at
    this.failoverMillis = failoverMillis
    this.work = work
    this.hour = hour
    this.#onSent = onSent
  }

  get arrivedAt(): number {
    return this.at - this.failoverMillis
  }

  ends(at: number): void {
    this.#onSent(this, at)
  }
}
