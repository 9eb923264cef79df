/**
 * What a name server believes of the regions, from what probers tell it. A region changes its state when most probers have
 * found it otherwise several times in a row, and not again before as much time has passed as that takes: a link that comes and
 * goes must not send everybody to and fro.
 */
import type { Design, Parameters } from "../design.ts"
import { everyCity } from "../places.ts"
import { detection } from "./detection.ts"

/** What a prober found: how long the way to each region and back took, in microseconds. */
export type Seen = Readonly<Record<string, number>>

/** Instead of a length of time, where no answer came. */
export const silent = -1

/** How many probes in a row had an answer, or, below zero, had none. */
export const streakAfter = (streak: number, answered: boolean): number =>
  answered ? Math.max(streak, 0) + 1 : Math.min(streak, 0) - 1

export const majorityOf = (probers: number): number => Math.floor(probers / 2) + 1

interface State {
  readonly up: boolean
  readonly since: number
}

export class Health {
  readonly #heeded: readonly string[]
  readonly #inARow: number
  readonly #hold: number
  readonly #presumed: boolean
  readonly #deaf: boolean
  readonly #streaks = new Map<string, number>()
  readonly #states = new Map<string, State>()

  constructor({ health, empty }: Pick<Design, "health" | "empty">, parameters: Parameters) {
    const cities = everyCity.slice(0, parameters.regions).map(({ name }) => name)
    this.#deaf = health === "none"
    this.#heeded = health === "one-prober" ? cities.slice(0, 1) : cities
    this.#inARow = health === "each-probe" ? 1 : parameters.failures
    this.#hold = health === "each-probe" ? 0 : detection(parameters).hold
    // Who has heard nothing yet either trusts every region, or knows none.
    this.#presumed = empty === "fail-open" || this.#deaf
  }

  isUp(region: string): boolean {
    return this.#states.get(region)?.up ?? this.#presumed
  }

  /** Takes in what the prober of a city says at an instant, in milliseconds; answers which regions have changed. */
  hear(city: string, seen: Seen, now: number): readonly string[] {
    if (this.#deaf) return []
    const changed: string[] = []
    for (const [region, micros] of Object.entries(seen)) {
      const key = `${city} ${region}`
      this.#streaks.set(key, streakAfter(this.#streaks.get(key) ?? 0, micros !== silent))
      const up = this.#agreed(region)
      const state = this.#states.get(region)
      if (up === undefined || up === this.isUp(region)) continue
      if (state !== undefined && now - state.since < this.#hold) continue
      this.#states.set(region, { up, since: now })
      changed.push(region)
    }
    return changed
  }

  /** What most of those that are heeded have found so many times in a row, if they agree. */
  #agreed(region: string): boolean | undefined {
    const streaks = this.#heeded.map((city) => this.#streaks.get(`${city} ${region}`) ?? 0)
    const enough = majorityOf(this.#heeded.length)
    if (streaks.filter((streak) => streak >= this.#inARow).length >= enough) return true
    return streaks.filter((streak) => streak <= -this.#inARow).length >= enough ? false : undefined
  }
}
