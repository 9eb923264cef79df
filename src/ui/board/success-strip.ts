/** The strip under every board: the share of requests that succeed, over time. A failover is a dip in it. */
import type { ColouredShare, TextSpan } from "#simulator/kit"
import { type MarkSheet, type Rect, widthOfSpans } from "./marks.ts"

/** The requests of one interval. `waiting` counts those that were overdue during it. */
interface Interval {
  succeeded: number
  failed: number
  waiting: number
}

const maxIntervals = 200

/** The recent outcomes of requests. Times are in microseconds. A board copies it, so it has no `#private` fields. */
export class RequestHistory {
  /** The length of an interval, and the age at which a request is overdue. */
  timing = { interval: 200_000, overdue: 150_000 }
  /** The start of each pending call, by its number. */
  readonly pending = new Map<number, number>()
  private readonly intervals = new Map<number, Interval>()

  private numberAt(at: number): number {
    return Math.floor(at / this.timing.interval)
  }

  private interval(number: number): Interval {
    const own = this.intervals.get(number) ?? { succeeded: 0, failed: 0, waiting: 0 }
    this.intervals.set(number, own)
    return own
  }

  /** Counts requests that end at the time `at`. `call` is the number of a pending one. */
  end(at: number, succeeded: number, failed: number, call = Number.NaN): void {
    const last = this.numberAt(at)
    const due = (this.pending.get(call) ?? at) + this.timing.overdue
    this.pending.delete(call)
    for (let number = Math.max(this.numberAt(due), last - maxIntervals); due < at && number <= last; number++)
      this.interval(number).waiting++
    this.interval(last).succeeded += succeeded
    this.interval(last).failed += failed
    for (const number of this.intervals.keys()) {
      if (number >= last - maxIntervals) break
      this.intervals.delete(number)
    }
  }

  /** The number of pending requests that are overdue at a time. */
  waitingAt(at: number): number {
    return [...this.pending.values()].filter((since) => since + this.timing.overdue < at).length
  }

  /** At most `count` intervals up to the time `now`, oldest first. */
  latest(now: number, count: number): readonly Interval[] {
    const length = Math.min(count, maxIntervals, this.numberAt(now) + 1)
    return Array.from({ length }, (_, nth) => {
      const number = this.numberAt(now) - length + 1 + nth
      const { succeeded = 0, failed = 0, waiting = 0 } = this.intervals.get(number) ?? {}
      return {
        succeeded,
        failed,
        waiting: waiting + this.waitingAt(Math.min(now, (number + 1) * this.timing.interval)),
      }
    })
  }
}

/** A full bar leaves a gap to the line above, and an empty one stays visible. */
const [full, empty] = [0.75, 0.125]

const levelOf = ({ succeeded, failed, waiting }: Interval): ColouredShare | undefined => {
  if (failed + waiting === 0) return succeeded > 0 ? [full, "ok"] : undefined
  return succeeded === 0
    ? [empty, "bad"]
    : [Math.min(full - empty, (full * succeeded) / (succeeded + failed + waiting)), "warn"]
}

/** Draws the strip in one line. `failed` is the total of the run. */
export const drawRequests = (
  sheet: MarkSheet,
  history: RequestHistory,
  now: number,
  failed: number,
  { x, y, width }: Rect,
): void => {
  const waiting = history.waitingAt(now)
  const label: TextSpan[] = [[width < 60 ? "ok " : "requests served ", "dim"]]
  const counts: TextSpan[] = [
    [`${waiting} overdue`, waiting > 0 ? "warn" : "dim"],
    [", ", "dim"],
    [`${failed} failed`, failed > 0 ? "warn" : "dim"],
  ]
  const left = x + widthOfSpans(label)
  const room = x + width - left - Math.max(22, widthOfSpans(counts) + 1)
  if (room < 1) return
  sheet.line(x, y, width, label, counts)
  // The current interval is incomplete.
  for (const [nth, interval] of history
    .latest(now, room + 1)
    .slice(0, -1)
    .entries()) {
    const share = levelOf(interval)
    // A low bar would make an interval without requests look like an outage.
    if (share === undefined) sheet.write(left + nth, y, [["·", "faint"]])
    else sheet.marks.push({ kind: "level", x: left + nth, y, width: 1, height: 1, share })
  }
}
