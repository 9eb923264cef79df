/**
 * The hardware clock of a node: simulated time with skew, drift and jumps.
 *
 * The clock survives restarts. Wall-clock time has all three errors, while monotonic time only drifts. A sleep is measured on the
 * node's clock, so a fast clock wakes early.
 */

/** The wall-clock time at which every run begins: 2026-01-01T00:00:00Z, in milliseconds. */
export const epochMillis = 1_767_225_600_000

const million = 1_000_000
/** The minimum drift in ppm, which is 10 % speed. Drift faults add up, and a stopped clock would never fire a timer. */
const minDrift = -900_000

export class HardwareClock {
  /** How far wall-clock time is ahead because of skew and jumps, in microseconds. */
  offset = 0
  /** The requested drift in ppm. A negative value slows the clock. */
  #requestedDrift = 0
  /** The effective drift, which is at least `minDrift`. */
  #drift = 0
  #anchorTimeline = 0
  #anchorLocal = 0

  get drift(): number {
    return this.#requestedDrift
  }

  /** Changes the rate from `now` (microseconds) on. */
  setDrift(now: number, partsPerMillion: number): void {
    this.#anchorLocal = this.elapsed(now)
    this.#anchorTimeline = now
    this.#requestedDrift = partsPerMillion
    this.#drift = Math.max(minDrift, partsPerMillion)
  }

  /** The microseconds that this clock has counted from the start of the run to the simulated time `now`. */
  elapsed(now: number): number {
    const since = now - this.#anchorTimeline
    return this.#anchorLocal + (this.#drift === 0 ? since : since + Math.round((since * this.#drift) / million))
  }

  /** The first simulated time from `now` on at which this clock has counted `elapsed` microseconds, if it keeps its rate. */
  timeOf(elapsed: number, now: number): number {
    const counted = elapsed - this.#anchorLocal
    // Readings are rounded, so the clock shows a value half a microsecond before it has counted that far.
    const since = this.#drift === 0 ? counted : Math.ceil(((counted - 0.5) * million) / (million + this.#drift))
    return Math.max(now, this.#anchorTimeline + since)
  }
}
