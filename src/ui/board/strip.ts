/** The strip under every board shows what requests get: their latency over time, and why the latest one has failed. */
import type { TextSpan } from "#simulator/kit"
import { formatSeconds } from "#simulator/text"
import { formFor, type MarkSheet, type Rect, shortened, widthOfSpans } from "./marks.ts"

/** The requests of one interval. `waiting` counts those that were overdue during it, and `micros` sums the latencies of the successes. */
interface Interval {
  succeeded: number
  failed: number
  waiting: number
  micros: number
}

const emptyInterval = (): Interval => ({ succeeded: 0, failed: 0, waiting: 0, micros: 0 })

const maxIntervals = 200
/** The median is that of the latest successes: at most this many, and from at most this many intervals. */
const [maxSamples, sampledIntervals] = [15, 8]
/** Once requests succeed again, the reason of a failure stays for this many intervals. */
const reasonIntervals = 10

/** The recent outcomes of requests. Times are in microseconds. A board copies it, so it has no `#private` fields. */
export class RequestHistory {
  /** The length of an interval, and the age at which a request is overdue. */
  timing = { interval: 200_000, overdue: 150_000 }
  /** The start of each pending call, by its number. */
  readonly pending = new Map<number, number>()
  /** The number of requests that have failed in the whole run. */
  failed = 0
  private readonly intervals = new Map<number, Interval>()
  private samples: (readonly [at: number, latency: number])[] = []
  private failure: { readonly at: number; readonly reason: string } | undefined

  private numberAt(at: number): number {
    return Math.floor(at / this.timing.interval)
  }

  private interval(number: number): Interval {
    const own = this.intervals.get(number) ?? emptyInterval()
    this.intervals.set(number, own)
    return own
  }

  /** Counts requests that end at the time `at`. The result is their latency, or the reason why they have failed. */
  count(at: number, result: number | string, requests = 1): void {
    if (requests === 0) return
    const last = this.numberAt(at)
    const interval = this.interval(last)
    if (typeof result === "string") {
      interval.failed += requests
      this.failed += requests
      this.failure = { at, reason: result }
    } else {
      interval.succeeded += requests
      // One late success must not outweigh the others.
      interval.micros += requests * Math.min(result, this.timing.overdue)
      const since = at - sampledIntervals * this.timing.interval
      this.samples = [...this.samples.slice(1 - maxSamples).filter(([time]) => time > since), [at, result]]
    }
    for (const number of this.intervals.keys()) {
      if (number >= last - maxIntervals) break
      this.intervals.delete(number)
    }
  }

  /** Ends the pending call with a number, if there is one. Only a failure has a `reason`. */
  end(at: number, call: number, reason: string | undefined): void {
    const since = this.pending.get(call)
    if (since === undefined) return
    const [due, last] = [since + this.timing.overdue, this.numberAt(at)]
    this.pending.delete(call)
    for (let number = Math.max(this.numberAt(due), last - maxIntervals); due < at && number <= last; number++)
      this.interval(number).waiting++
    this.count(at, reason ?? at - since)
  }

  /** The number of pending requests that are overdue at a time. */
  waitingAt(at: number): number {
    return [...this.pending.values()].filter((since) => since + this.timing.overdue < at).length
  }

  /** The median latency of the latest successes. There is none while the latest request has failed. */
  get median(): number | undefined {
    if ((this.failure?.at ?? -1) > (this.samples.at(-1)?.[0] ?? -1)) return undefined
    return this.samples.map(([, latency]) => latency).sort((a, b) => a - b)[Math.floor(this.samples.length / 2)]
  }

  /** The reason for the latest failure, unless requests have long succeeded again. */
  reasonAt(now: number): string | undefined {
    const { at = 0, reason } = this.failure ?? {}
    return this.median === undefined || now - at < reasonIntervals * this.timing.interval ? reason : undefined
  }

  /** At most `count` intervals up to the time `now`, oldest first. */
  latest(now: number, count: number): readonly Interval[] {
    const length = Math.min(count, maxIntervals, this.numberAt(now) + 1)
    return Array.from({ length }, (_, nth) => {
      const number = this.numberAt(now) - length + 1 + nth
      const own = this.intervals.get(number) ?? emptyInterval()
      return { ...own, waiting: own.waiting + this.waitingAt(Math.min(now, (number + 1) * this.timing.interval)) }
    })
  }
}

/** The highest bar leaves a gap to the line above, and the lowest stays visible. */
const [highest, lowest] = [0.875, 0.125]

/** What stands in place of the bar of an interval. A single request that waits, or that fails among others, does not show an outage. */
const signOf = ({ succeeded, failed, waiting }: Interval): TextSpan | undefined => {
  if (failed > 0 && failed >= succeeded) return ["✗", "bad"]
  if (failed > 1 && 9 * failed >= succeeded) return ["✗", "warn"]
  if (succeeded > 0 || waiting > 1) return undefined
  return waiting === 1 ? ["!", "warn"] : ["·", "faint"]
}

/** Draws an interval as a bar for the mean latency of its successes. It is amber if other requests wait or fail, and full if all wait. */
const drawInterval = (sheet: MarkSheet, interval: Interval, overdue: number, x: number, y: number): void => {
  const { succeeded, failed, waiting, micros } = interval
  const sign = signOf(interval)
  if (sign !== undefined) {
    sheet.write(x, y, [sign])
    return
  }
  // The scale depends only on the board, so two runs can be compared. Its square root keeps small latencies apart.
  const share = succeeded === 0 ? 1 : Math.sqrt(micros / succeeded / overdue)
  const colour = share >= 1 || failed + waiting > 0 ? "warn" : "ok"
  sheet.marks.push({ kind: "level", x, y, width: 1, height: 1, share: [Math.max(lowest, highest * share), colour] })
}

const formatLatency = (micros: number): string =>
  micros >= 999_500 ? `${formatSeconds(micros, 1)} s` : `${(micros / 1000).toFixed(micros < 950 ? 1 : 0)} ms`

/** The room for the usual text, which keeps the bars still while its numbers change, and the least room for the bars. */
const [usualTextWidth, minBars] = [26, 8]

/** What the strip says beside its bars. `cause` explains more than the reason that a client has got, and replaces it. */
export interface StripText {
  readonly label: string
  readonly reason: string | undefined
  readonly cause: string | undefined
}

/** Draws the strip in one line, as it is at the time `now`. */
export const drawRequests = (
  sheet: MarkSheet,
  history: RequestHistory,
  now: number,
  { label, reason, cause }: StripText,
  { x, y, width }: Rect,
): void => {
  const { failed, median, timing } = history
  const waiting = history.waitingAt(now)
  const why = cause ?? reason
  const counts: TextSpan[] = []
  if (waiting > 0) counts.push([[`${waiting} overdue, `, `${waiting} overdue, `, ""], "warn"])
  else if (median !== undefined && cause === undefined) {
    const time = `${formatLatency(median)}, `
    counts.push([[`median ${time}`, time, why ? "" : time], median > timing.overdue ? "warn" : "strong"])
  }
  counts.push([`${failed} failed`, why && failed > 0 ? "bad" : failed > 0 ? "warn" : "dim"])
  // The count is that of the whole run, so the words must not claim all of it for one reason.
  const explanation = why === undefined ? "" : `, ${cause === undefined ? "last" : "now"}: ${why}`
  // On a narrow page, the explanation takes the place of the label.
  const isLabelled = width >= label.length + minBars + widthOfSpans(counts) + Math.min(36, explanation.length) + 2
  const left = x + (isLabelled ? label.length + 1 : 0)
  const room = x + width - left - minBars - 1
  const rest = room - widthOfSpans(counts)
  if (rest < 0) return
  const text: TextSpan[] = [...counts, [shortened(explanation, rest, false), "bad", "bold"]]
  const form = formFor(text, room) ?? 2
  const right = x + width - widthOfSpans(text, form)
  if (isLabelled) sheet.write(x, y, [[label, "dim"]])
  sheet.write(right, y, text, form)
  const intervals = history.latest(now, Math.max(minBars, Math.min(right, x + width - usualTextWidth) - left - 1))
  for (const [nth, interval] of intervals.entries()) drawInterval(sheet, interval, timing.overdue, left + nth, y)
}
