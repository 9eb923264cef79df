/**
 * Follows the log of the store. What is new is sent by the store, and may be lost, doubled or overtaken on the way; so a
 * follower looks at positions, and asks for what is missing (a catch-up subscription).
 */
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Semaphore from "effect/Semaphore"
import { client } from "#kit"
import type { Network } from "#world"
import { type ProjectionDesign, timing } from "../design.ts"
import type { Event } from "../events.ts"
import { EventStore, type News } from "../protocol.ts"

interface Following {
  readonly store: string | undefined
  /** Whether the store is to send what is new, or only what it is asked for. */
  readonly live: boolean
  /** Milliseconds between two questions; without it, as its kind asks. */
  readonly interval?: number | undefined
  readonly order: ProjectionDesign["order"]
  /** The last event that was taken in. */
  readonly position: () => number
  readonly take: (event: Event) => Effect.Effect<void, never, Network>
  /** It has taken in all that there was when it first asked. */
  readonly caughtUp?: Effect.Effect<void>
}

export class Follower {
  readonly #following: Following
  #inbox: Event[] = []
  /** The last position of the log, as far as was heard. */
  #head = 0
  /** What that was when it first asked, until it has come as far. */
  #goal = Number.POSITIVE_INFINITY
  readonly #news = Latch.makeUnsafe(false)
  readonly #missing = Latch.makeUnsafe(false)
  readonly #one = Semaphore.makeUnsafe(1)

  constructor(following: Following) {
    this.#following = following
  }

  hear({ events, head }: News): void {
    this.#inbox.push(...events)
    this.#head = Math.max(this.#head, head)
    this.#news.openUnsafe()
  }

  /** Asks for what is missing, and every so often whether anything is, for ever. */
  readonly asks: Effect.Effect<never, never, Network> = Effect.gen({ self: this }, function* () {
    const { store, live, position } = this.#following
    const { interval = live ? timing.renewal : timing.job } = this.#following
    const { follow } = client(EventStore, store, { timeout: timing.attempt })
    for (;;) {
      this.#missing.closeUnsafe()
      const after = Math.max(position(), this.#inbox.at(-1)?.position ?? 0)
      const news = yield* Effect.orElseSucceed(follow({ after, live }), () => undefined)
      if (news !== undefined) {
        if (this.#goal === Number.POSITIVE_INFINITY) this.#goal = news.head
        // What is sent may be late; an answer says how things stand, even if the log has become shorter.
        this.#head = news.head
        this.hear(news)
      }
      yield* Effect.timeoutOption(this.#missing.await, interval)
    }
  })

  /** Whether an event is to be taken in now; if one before it is missing, none behind it is, and all of them are asked for. */
  #isDue({ position }: Event): boolean {
    const next = this.#following.position() + 1
    if (this.#following.order === "on-arrival" || position === next) return true
    if (position < next) return false
    if (this.#following.order === "newer") return true
    this.#inbox = []
    return false
  }

  /** Does something while no event is taken in. */
  readonly whileStill = this.#one.withPermits(1)

  #readOne(event: Event): Effect.Effect<void, never, Network> {
    return this.whileStill(Effect.suspend(() => (this.#isDue(event) ? this.#following.take(event) : Effect.void)))
  }

  /** Takes in events one after the other, for ever. */
  readonly reads: Effect.Effect<never, never, Network> = Effect.gen({ self: this }, function* () {
    for (;;) {
      const event = this.#inbox.shift()
      if (event !== undefined) {
        yield* this.#readOne(event)
        continue
      }
      const { position, caughtUp = Effect.void } = this.#following
      // Before anybody is told: what is missing may be here at once.
      this.#news.closeUnsafe()
      if (position() < this.#head) this.#missing.openUnsafe()
      if (position() >= this.#goal) {
        this.#goal = Number.NaN
        yield* this.whileStill(caughtUp)
        continue
      }
      yield* this.#news.await
    }
  })

  /** Follows for ever, and hears what the store sends. */
  get follows(): Effect.Effect<void, never, Network> {
    return Effect.all([this.reads, this.asks], { concurrency: "unbounded", discard: true })
  }
}
