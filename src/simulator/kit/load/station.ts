/**
 * A queueing station: a pool of workers with one FIFO queue. Times are in milliseconds.
 *
 * A node's speed can change at any time, so a station does not compute completion times in advance. It has a work
 * clock, which runs at the current speed of its workers.
 */
import { Is, Timeline, type TimerCallback } from "#simulator/world"

/** The capacity, queue timeout and speed of a station. */
export interface StationOptions {
  /** The number of requests that are served concurrently. */
  readonly workers: number
  /** The queue timeout, in milliseconds. Default: none. */
  readonly queueTimeout?: number
  /** The current speed of the workers, from 0 (stopped) to 1 (full speed). Default: the speed of the node's CPU. */
  readonly speed?: () => number
}

/** A request at a station. */
interface StationVisit {
  /** The arrival time, which may be in the future. */
  readonly at: number
  /**
   * The service time at full speed, in milliseconds. If undefined, the request holds its worker until `leave` is
   * called.
   */
  readonly work?: number | undefined
  readonly begins?: (at: number) => void
  readonly ends?: (at: number) => void
  /** Called when the request times out in the queue. */
  readonly givesUp?: (at: number) => void
}

const visitShape = Is.struct<StationVisit>(
  { at: Is.number, work: Is.atLeast(0), begins: Is.callback, ends: Is.callback, givesUp: Is.callback },
  "at",
)

/** Whether a visit certainly has its shape. Checking the shape itself would cost more than serving the request. */
const isUsual = (visit: StationVisit): boolean => {
  for (const field in visit) {
    const value = visit[field as keyof StationVisit]
    const isCallback = typeof value === "function" && (field === "ends" || field === "begins" || field === "givesUp")
    const isTime = typeof value === "number" && value >= 0 && (field === "at" || field === "work")
    if (!isCallback && !isTime && value !== undefined) return false
  }
  return visit?.at !== undefined
}

export const stationShape = Is.having("a station of Load.stations", "join", "group")

/** A no-op, because the station polls its `Timeline` of jobs instead of being called back. */
const noCallback: TimerCallback = { run: () => {} }

/** The number of dequeued requests after which the queue's array may be compacted. */
const compactionThreshold = 1000

/** Stations that share a clock, so that a request can pass from one to another. */
export interface StationGroup {
  /** The current time in milliseconds, from an arbitrary origin. */
  readonly now: () => number
  /** The time up to which events have been processed. */
  at: number
  /** The maximum interval between calls of `advance`, in milliseconds. */
  readonly tickMillis: number
  /** Processes all events up to the current time. */
  readonly advance: () => void
}

/**
 * A pool of workers with a FIFO queue. Create one with `stations`, and use it with `occupyWorker`.
 * `join({ at, work, ends })` adds a request of a cohort, with times in milliseconds.
 */
export class Station {
  /** The number of workers. If it is reduced, requests in service still complete. */
  workers: number
  readonly group: StationGroup
  busy = 0
  readonly #queueTimeout: number
  readonly #speedNow: () => number
  /** The speed at the last update. */
  #speed = 1
  /** The station's time, and its work clock: how much work one worker could have done by then. */
  #now = 0
  #clock = 0
  /** The peak of busy workers and the longest wait since the last `peak` call. */
  #peakBusy = 0
  #peakWait = 0
  /** The requests in service, ordered by completion time on the work clock. */
  readonly #jobs = new Timeline()
  #queue: StationVisit[] = []
  #first = 0
  #nextEnd = 0
  /** The time of the next event, unless a request joins or leaves first. */
  next = 0

  constructor(
    { workers, queueTimeout = Number.POSITIVE_INFINITY, speed = () => 1 }: StationOptions,
    group: StationGroup,
  ) {
    this.workers = workers
    this.group = group
    this.#queueTimeout = queueTimeout
    this.#speedNow = speed
  }

  /**
   * The peak number of busy workers, and the longest queue time of a served request in milliseconds, since the last
   * call.
   */
  peak(): { readonly busy: number; readonly waited: number } {
    const peak = { busy: this.#peakBusy, waited: this.#peakWait }
    this.#peakBusy = this.busy
    this.#peakWait = 0
    return peak
  }

  /** The number of requests that have arrived and are waiting for a worker. */
  get waiting(): number {
    let behind = this.#queue.length
    while (behind > this.#first && (this.#queue[behind - 1] as StationVisit).at > this.#now) behind--
    return behind - this.#first
  }

  join(visit: StationVisit): void {
    if (!isUsual(visit)) Is.argument("join", visitShape, visit)
    // The requests of a batch (cohort) join before their arrival times, so insert in order of arrival time.
    const place = this.#placeOf(visit)
    const isFirst = place === this.#first
    // Fast path: the queue is empty and a worker is free.
    if (isFirst && visit.at === this.group.at && this.busy < this.workers) this.#serve(visit, visit.at)
    else if (place === this.#queue.length) this.#queue.push(visit)
    else this.#queue.splice(place, 0, visit)
    if (isFirst) this.plan()
  }

  /** The queue position after all requests that arrive no later, found by binary search. */
  #placeOf({ at }: StationVisit): number {
    let [from, to] = [this.#first, this.#queue.length]
    if (from === to || (this.#queue[to - 1] as StationVisit).at <= at) return to
    while (from < to) {
      const middle = (from + to) >> 1
      if ((this.#queue[middle] as StationVisit).at <= at) from = middle + 1
      else to = middle
    }
    return from
  }

  /** Releases a worker that a request without a service time was holding. */
  leave(at: number): void {
    this.advanceTo(at)
    this.busy--
    this.plan()
  }

  /** Advances the clocks over an interval without events. */
  advanceTo(until: number): void {
    if (until <= this.#now) return
    this.#clock += (until - this.#now) * this.#speed
    this.#now = until
  }

  /** Skips an interval in which the node was paused and did no work. */
  freeze(until: number): void {
    this.#now = Math.max(this.#now, until)
  }

  /** Samples the current speed of the workers, unless they are idle and so use no CPU. */
  updateSpeed(): void {
    if (this.#jobs.size > 0) this.#speed = this.#speedNow()
    this.plan()
  }

  /** Computes the time of the next event. */
  plan(): void {
    const job = this.#jobs.peek()
    const isIdle = job === undefined || this.#speed === 0
    this.#nextEnd = isIdle ? Number.POSITIVE_INFINITY : this.#now + Math.max(0, job.at - this.#clock) / this.#speed
    this.next = this.#nextEnd
    const visit = this.#queue[this.#first]
    if (visit === undefined) return
    // When the head of the queue starts or times out.
    const turn = Math.max(this.#now, this.busy < this.workers ? visit.at : visit.at + this.#queueTimeout)
    if (turn < this.next) this.next = turn
  }

  /** Processes the next event. `at` must equal `next`. */
  step(at: number): void {
    if (at === this.#nextEnd) this.#end(at)
    else this.#begin(at)
    this.plan()
  }

  #end(at: number): void {
    this.advanceTo(at)
    this.busy--
    const job = this.#jobs.pop()
    const visit = job.payload as StationVisit
    this.#jobs.release(job)
    visit.ends?.(at)
  }

  #begin(at: number): void {
    this.advanceTo(at)
    const visit = this.#queue[this.#first++] as StationVisit
    if (this.#first > compactionThreshold && this.#first > this.#queue.length / 2) {
      this.#queue = this.#queue.slice(this.#first)
      this.#first = 0
    }
    // After a pause, a worker may be free for a request that has long since timed out.
    if (this.busy < this.workers && at - visit.at <= this.#queueTimeout) this.#serve(visit, at)
    else visit.givesUp?.(at)
  }

  #serve(visit: StationVisit, at: number): void {
    this.advanceTo(at)
    this.busy++
    this.#peakBusy = Math.max(this.#peakBusy, this.busy)
    this.#peakWait = Math.max(this.#peakWait, at - visit.at)
    if (visit.work !== undefined) {
      if (this.#jobs.size === 0) this.#speed = this.#speedNow()
      this.#jobs.set(this.#clock + visit.work, undefined, noCallback, visit)
    }
    visit.begins?.(at)
  }
}
