/** What shards are asked for, against what they can serve: counted from the requests as they are sent, whoever sends them. */
import { type At, always, type Explanation, sends } from "#kit"
import { shardOf } from "../map.ts"
import { keyOf } from "../protocol.ts"

/** How much a shard may have before it, in milliseconds of work. */
const tolerable = 100

/** Requests to shards, as they are sent: for which key, where it is for one. */
const requests = sends.map(({ to, message }) => {
  const key = keyOf(message)
  return key === undefined ? undefined : { shard: shardOf(to), key }
})

/** Requests that are served one after the other, each of which takes so many milliseconds. */
class Backlog {
  readonly #each: number
  /** When all is done that was asked for so far. */
  #free = 0

  constructor(each: number) {
    this.#each = each
  }

  /** How much there is to do at an instant, in milliseconds of work. */
  at(now: number): number {
    return Math.max(0, this.#free - now)
  }

  /** Takes on a request; whether it has to wait. */
  add(now: number): boolean {
    const waits = this.#free > now
    this.#free = Math.max(now, this.#free) + this.#each
    return waits
  }
}

/** What a shard was asked for since it last had nothing to do. */
class Burst {
  readonly backlog: Backlog
  readonly #byKey = new Map<string, number>()
  /** When it began, and when the first request had to wait. */
  since: At | undefined
  waits: At | undefined
  count = 0

  constructor(effort: number) {
    this.backlog = new Backlog(effort / 1000)
  }

  /** Takes in a request; whether it has to wait. */
  add(key: string, at: At): boolean {
    const waits = this.backlog.add(at.time)
    if (!waits) {
      this.#byKey.clear()
      this.since = at
      this.waits = undefined
      this.count = 0
    } else this.waits ??= at
    this.#byKey.set(key, (this.#byKey.get(key) ?? 0) + 1)
    this.count++
    return waits
  }

  /** What was asked for most, and how often. */
  get hottest(): readonly [key: string, times: number] {
    return [...this.#byKey].reduce((most, each) => (each[1] > most[1] ? each : most), ["", 0])
  }
}

export const load = {
  "load-is-within-capacity": always(
    "No shard has more pending requests than it can serve in 100 ms.",
    ({ on, check, near, parameters: { effort = 0 } }) => {
      if (effort === 0) return
      /** How many requests can be served in that time. */
      const most = Math.floor((tolerable * 1000) / effort)
      const bursts = new Map<string, Burst>()
      const tooMuch = (
        shard: string,
        { since, waits, count, hottest }: Burst,
        waiting: number,
        at: At,
      ): Explanation => {
        const [key, times] = hottest
        return {
          because: `${shard} can serve ${most} requests in ${tolerable} ms, but has ${waiting} pending`,
          required: `at most ${most} pending requests at ${shard}`,
          seen: `${waiting}`,
          steps: [
            [since, `${shard} receives a request while idle`],
            [waits, `${shard} receives another request while busy`],
            [at, `${shard} has received ${count} requests since then, ${times} of them for ${key}`],
          ],
        }
      }
      on(requests, ({ shard, key }, at) => {
        const burst = bursts.get(shard) ?? new Burst(effort)
        bursts.set(shard, burst)
        const waits = burst.add(key, at)
        const waiting = Math.ceil((burst.backlog.at(at.time) * 1000) / effort)
        const what = () => `${shard} had ${waiting} pending requests, and can serve ${most} in ${tolerable} ms`
        near(most - waiting, "requests", what)
        if (waits) check(waiting <= most, () => tooMuch(shard, burst, waiting, at))
      })
    },
    { assumes: [] },
  ),
}
