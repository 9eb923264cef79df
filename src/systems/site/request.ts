/** Requests that move through the queues of a region. Each tracks the cause of its longest delay. */
import type { Station, Visit } from "#kit"
import { causes, hourMillis } from "./growth.ts"

/** Background work is split into pieces of at least `piece` milliseconds, up to a maximum number at a time. */
const piece = 5
const mostPieces = 8

/** A queueing station and its recent work by cause. Waiting time here is blamed on the cause with the most work. */
export class Stop {
  readonly station: Station
  readonly #lately = new Float64Array(causes.length)
  #busy = 0
  #owed = 0

  constructor(station: Station) {
    this.station = station
  }

  spend(millis: number, cause: number): void {
    this.#lately[cause] = (this.#lately[cause] as number) + millis
    this.#busy += millis
  }

  /** Adds background work, which no request waits for. */
  owe(at: number, millis: number, cause: number): void {
    this.#owed += millis
    const pieces = Math.min(mostPieces, Math.floor(this.#owed / piece))
    const work = this.#owed / pieces
    for (let nth = 0; nth < pieces; nth++) this.station.join({ at, work, ends: () => this.spend(work, cause) })
    if (pieces > 0) this.#owed = 0
  }

  get blame(): number {
    let most = 0
    for (let cause = 1; cause < causes.length; cause++)
      if ((this.#lately[cause] as number) > (this.#lately[most] as number)) most = cause
    return most
  }

  /** Ends the hour and returns its utilization, from 0 to 1. */
  endHour(): number {
    const share = Math.min(1, this.#busy / (hourMillis * this.station.workers))
    this.#busy = 0
    for (const cause of causes.keys()) this.#lately[cause] = (this.#lately[cause] as number) / 4
    return share
  }
}

/** The counters of one hour. */
export interface Hour {
  readonly day: number
  readonly hour: number
  /** The batches received so far, to detect duplicated messages. */
  readonly seen: Set<string>
  /** The number of slow or failed requests that are not recorded yet, by cause. */
  lost: number[]
}

export type Then = (request: Request, at: number) => void

/** A request that moves from station to station, and tracks the cause of its longest delay. */
export class Request implements Visit {
  readonly came: number
  readonly hour: Hour
  /** 32 random bits for this request. */
  readonly chance: number
  /** When a server process started on the request. */
  begun = 0
  at = 0
  work: number | undefined = undefined
  blamed = 0
  #most = 0
  #stop: Stop | undefined = undefined
  #cause = 0
  #then: Then | undefined = undefined
  #fails: ((request: Request, cause: number) => void) | undefined = undefined

  constructor(came: number, hour: Hour, chance: number) {
    this.came = came
    this.hour = hour
    this.chance = chance
  }

  /**
   * Queues for a worker and holds it for `work` milliseconds, or until `leave` if `work` is undefined. Calls `fails`
   * on a timeout.
   */
  pass(
    stop: Stop,
    at: number,
    work: number | undefined,
    cause: number,
    then: Then,
    fails?: (request: Request, cause: number) => void,
  ): void {
    this.at = at
    this.work = work
    this.#stop = stop
    this.#cause = cause
    this.#then = then
    this.#fails = fails
    stop.station.join(this)
  }

  begins(at: number): void {
    if (at > this.at) this.#lose(at - this.at, (this.#stop as Stop).blame)
    if (this.work === undefined) this.#then?.(this, at)
  }

  ends(at: number): void {
    const work = this.work as number
    this.#stop?.spend(work, this.#cause)
    this.#lose(work, this.#cause)
    this.#then?.(this, at)
  }

  givesUp(): void {
    this.#fails?.(this, (this.#stop as Stop).blame)
  }

  #lose(millis: number, cause: number): void {
    if (millis <= this.#most) return
    this.#most = millis
    this.blamed = cause
  }
}

/** A request for an image. Without a CDN, a million of them may be queued, so it has as few fields as possible. */
export class Picture implements Visit {
  readonly at: number
  readonly late: number
  readonly work: number
  readonly hour: Hour
  readonly #sent: (picture: Picture, at: number) => void

  constructor(at: number, late: number, work: number, hour: Hour, sent: (picture: Picture, at: number) => void) {
    this.at = at
    this.late = late
    this.work = work
    this.hour = hour
    this.#sent = sent
  }

  get came(): number {
    return this.at - this.late
  }

  ends(at: number): void {
    this.#sent(this, at)
  }
}
