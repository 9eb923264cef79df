/**
 * A station: some workers and one first-in-first-out queue. The first free worker takes the next request.
 *
 * Nobody knows how fast a node will be when a request's turn comes, so a station does not look ahead: it has a clock of its own,
 * which runs as fast as its workers do. Instants are in milliseconds.
 */
import { type Callback, Timeline } from "#world"

export interface StationOptions {
  /** How many workers it has: how many requests are served at a time. */
  readonly workers: number
  /** For how many milliseconds a request waits for a worker before it gives up. Without it, for ever. */
  readonly patience?: number
  /** How fast its workers are just now: 1 is full speed, and 0 stands still. Without it, as fast as the node's processor. */
  readonly speed?: () => number
}

/** A request at a station. */
export interface Visit {
  /** When it comes. It may be said in advance. */
  readonly at: number
  /** For how many milliseconds a worker is at it at full speed. Without it, until somebody calls `leave`. */
  readonly work?: number | undefined
  readonly begins?: (at: number) => void
  readonly ends?: (at: number) => void
  /** It has waited for too long, and leaves without having been served. */
  readonly givesUp?: (at: number) => void
}

/** Nobody is called when work ends: the station looks. */
const noCallback: Callback = { run: () => {} }

/** So many served requests stay in front of the queue before it is made anew. */
const compactionThreshold = 1000

/** Stations that a request may pass through: time passes for all of them together. */
export interface StationGroup {
  /** Milliseconds since whenever. */
  readonly now: () => number
  /** Up to when all has happened. */
  at: number
  /** Time passes at least every so many milliseconds, whether anybody comes or not. */
  readonly beat: number
  /** Lets all happen that happens up to now. */
  readonly advance: () => void
}

export class Station {
  /** It may change: whoever is at a request then serves it to its end. */
  workers: number
  readonly group: StationGroup
  busy = 0
  readonly #patience: number
  readonly #speedNow: () => number
  /** As it was when time passed last. */
  #speed = 1
  /** Up to when time has passed here, and how much a worker could have done until then. */
  #now = 0
  #clock = 0
  /** Since somebody last asked how busy it is: when that was, and the time that workers have worked since. */
  #asked = 0
  #worked = 0
  /** Since somebody last asked for the peak. */
  #most = 0
  #waited = 0
  /** Whom it serves, until when by its own clock. */
  readonly #jobs = new Timeline()
  #queue: Visit[] = []
  #first = 0
  #nextEnd = 0
  /** When something happens next, if nobody joins or leaves. */
  next = 0

  constructor({ workers, patience = Number.POSITIVE_INFINITY, speed = () => 1 }: StationOptions, group: StationGroup) {
    this.workers = workers
    this.group = group
    this.#patience = patience
    this.#speedNow = speed
  }

  /**
   * The share of its workers that have worked since somebody last asked, from 0 to 1: who waits for another station holds a worker, and no
   * processor.
   */
  usage(): number {
    this.group.advance()
    const whole = (this.#now - this.#asked) * this.workers
    const share = whole === 0 ? this.#jobs.size / this.workers : this.#worked / whole
    this.#asked = this.#now
    this.#worked = 0
    return Math.min(1, share)
  }

  /**
   * Since somebody last asked: how many workers were busy at most at a time, and how long a request that a worker began with had waited at
   * most, in milliseconds.
   */
  peak(): { readonly busy: number; readonly waited: number } {
    const peak = { busy: this.#most, waited: this.#waited }
    this.#most = this.busy
    this.#waited = 0
    return peak
  }

  /** How many have come and wait for a worker. */
  get waiting(): number {
    let behind = this.#queue.length
    while (behind > this.#first && (this.#queue[behind - 1] as Visit).at > this.#now) behind--
    return behind - this.#first
  }

  join(visit: Visit): void {
    // A cohort says in advance who comes when; who comes before is served before.
    const place = this.#placeOf(visit)
    const isFirst = place === this.#first
    // Most have not far to go: nobody waits, and a worker is free.
    if (isFirst && visit.at === this.group.at && this.busy < this.workers) this.#serve(visit, visit.at)
    else if (place === this.#queue.length) this.#queue.push(visit)
    else this.#queue.splice(place, 0, visit)
    if (isFirst) this.plan()
  }

  /** Behind those that come before it, or at the same time. */
  #placeOf({ at }: Visit): number {
    let [from, to] = [this.#first, this.#queue.length]
    if (from === to || (this.#queue[to - 1] as Visit).at <= at) return to
    while (from < to) {
      const middle = (from + to) >> 1
      if ((this.#queue[middle] as Visit).at <= at) from = middle + 1
      else to = middle
    }
    return from
  }

  /** Frees a worker who was at a request without an end of its own. */
  leave(at: number): void {
    this.advanceTo(at)
    this.busy--
    this.plan()
  }

  /** Lets time pass in which nothing begins or ends. */
  advanceTo(until: number): void {
    if (until <= this.#now) return
    this.#clock += (until - this.#now) * this.#speed
    this.#worked += (until - this.#now) * this.#jobs.size
    this.#now = until
  }

  /** Lets time pass in which nobody works: the node was frozen. */
  freeze(until: number): void {
    this.#now = Math.max(this.#now, until)
  }

  /** Looks how fast workers are from now on. */
  updateSpeed(): void {
    this.#speed = this.#speedNow()
    this.plan()
  }

  /** Finds out when something happens next. */
  plan(): void {
    const job = this.#jobs.peek()
    const isIdle = job === undefined || this.#speed === 0
    this.#nextEnd = isIdle ? Number.POSITIVE_INFINITY : this.#now + Math.max(0, job.at - this.#clock) / this.#speed
    this.next = this.#nextEnd
    const visit = this.#queue[this.#first]
    if (visit === undefined) return
    // The first in the queue begins, or gives up.
    const turn = Math.max(this.#now, this.busy < this.workers ? visit.at : visit.at + this.#patience)
    if (turn < this.next) this.next = turn
  }

  /** Lets it happen; `at` is what `next` has just said. */
  step(at: number): void {
    if (at === this.#nextEnd) this.#end(at)
    else this.#begin(at)
    this.plan()
  }

  #end(at: number): void {
    this.advanceTo(at)
    this.busy--
    const job = this.#jobs.pop()
    const visit = job.payload as Visit
    this.#jobs.release(job)
    visit.ends?.(at)
  }

  #begin(at: number): void {
    this.advanceTo(at)
    const visit = this.#queue[this.#first++] as Visit
    if (this.#first > compactionThreshold && this.#first > this.#queue.length / 2) {
      this.#queue = this.#queue.slice(this.#first)
      this.#first = 0
    }
    // After a pause there may be a free worker for somebody who has left long ago.
    if (this.busy < this.workers && at - visit.at <= this.#patience) this.#serve(visit, at)
    else visit.givesUp?.(at)
  }

  #serve(visit: Visit, at: number): void {
    this.advanceTo(at)
    this.busy++
    this.#most = Math.max(this.#most, this.busy)
    this.#waited = Math.max(this.#waited, at - visit.at)
    if (visit.work !== undefined) this.#jobs.set(this.#clock + visit.work, undefined, noCallback, visit)
    visit.begins?.(at)
  }
}
