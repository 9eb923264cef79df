/**
 * Causes, which key random draws and link trace entries.
 *
 * Every delivery, operation, boot and fault creates a cause. The fiber that handles it carries the cause in its context, and passes
 * it on with each message that it sends. A program that defers work, as in a batch or a queue, keeps the first item's cause, as it
 * would keep a tracing header.
 *
 * An unmodified service, given as a Layer, does not propagate causes, so all its work would have the cause of its boot. Each of its
 * fibers therefore gets a forked cause with its own random stream (`withCausePerFiber`).
 */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import type * as Fiber from "effect/Fiber"
import { hashPair, hashText, RandomStream } from "./prng.ts"

export class Cause {
  /** The key of this cause's random stream. It is unique within a run, except for hash collisions. */
  readonly key: number
  /** The index of the trace entry that started this cause, or -1. */
  readonly parent: number
  readonly #operation: string | (() => string)
  /** The original cause from which this one was forked, or itself. */
  readonly root: Cause
  /** How often a fiber with this cause has woken from a sleep. Each wake-up starts a new *round* with its own random stream. */
  wakes = 0
  /** The number of requests without a response. It is counted on the root cause. */
  pendingRequests = 0
  /** The numbers of random draws and of scheduling decisions since the last wake-up. */
  draws = 0
  #steps = 0
  /**
   * Counts the messages sent on each link since the last wake-up. The first link has its own fields, because usually there is only
   * one. Further links go into an array of (link, count) pairs.
   */
  #link = 0
  #onLink = 0
  #otherLinks: number[] | undefined = undefined

  constructor(key: number, parent: number, operation: string | (() => string) = "", whole?: Cause) {
    this.key = key
    this.parent = parent
    this.#operation = operation
    this.root = whole ?? this
  }

  /** The id of the client operation that led to this cause, across any number of messages. It is empty if there is none. */
  get operation(): string {
    return typeof this.#operation === "string" ? this.#operation : this.#operation()
  }

  /** Creates a root cause with the same origin and another random stream. */
  withKey(key: number): Cause {
    return new Cause(key, this.parent, this.#operation)
  }

  /** Creates the cause of a new fiber. Its key derives from the forking cause and that cause's position in its stream. */
  fork(forkedBy: Cause): Cause {
    return new Cause(hashPair(this.key ^ RandomStream.fiber, forkedBy.next()), this.parent, this.#operation, this.root)
  }

  /** The key of the next random draw. */
  next(): number {
    return hashPair(this.key, Math.imul(this.wakes, 0x10001) + this.draws++)
  }

  /** The number of the next scheduling decision. */
  nextStep(): number {
    return this.#steps++
  }

  /** The key of the next message on a link. Each link is counted separately, so messages on other links do not change it. */
  nextMessageKey(link: number): number {
    let nth: number
    if (this.#onLink === 0 || link === this.#link) {
      this.#link = link
      nth = this.#onLink++
    } else nth = this.#nthOnOtherLink(link)
    return hashPair(hashPair(link, this.key), Math.imul(this.wakes, 0x10001) + nth)
  }

  #nthOnOtherLink(link: number): number {
    this.#otherLinks ??= []
    const sent = this.#otherLinks
    let i = 0
    while (i < sent.length && sent[i] !== link) i += 2
    if (i >= sent.length) {
      sent.push(link, 0)
      return 0
    }
    const nth = (sent[i + 1] as number) + 1
    sent[i + 1] = nth
    return nth
  }

  /** Switches to a new random stream, after a fiber with this cause wakes from a sleep. */
  nextRound(): void {
    this.wakes++
    this.#onLink = 0
    this.#otherLinks = undefined
    this.draws = 0
    this.#steps = 0
  }
}

/** Continues the random stream of another cause, but has its operation only while `isAwaited`, and counts its own pending requests. */
class BackgroundCause extends Cause {
  readonly #stream: Cause

  constructor(stream: Cause, isAwaited: () => boolean) {
    super(stream.key, stream.parent, () => (isAwaited() ? stream.operation : ""))
    this.#stream = stream
  }

  override next(): number {
    return this.#stream.next()
  }

  override nextStep(): number {
    return this.#stream.nextStep()
  }

  override nextMessageKey(link: number): number {
    return this.#stream.nextMessageKey(link)
  }

  override nextRound(): void {
    this.#stream.nextRound()
  }
}

/** The cause of work that belongs to no operation, message or fault. */
export const noCause = new Cause(0, -1)

/** The cause of the running fiber. */
export const CurrentCause: Context.Reference<Cause> = Context.Reference<Cause>("snowglobe/CurrentCause", {
  defaultValue: () => noCause,
})

/** The cause of a fiber, or `noCause` without a fiber. */
export const causeOf = (fiber: Fiber.Fiber<unknown, unknown> | undefined): Cause =>
  fiber === undefined ? noCause : fiber.getRef(CurrentCause)

/** Runs an effect under a cause that was saved earlier, such as that of a batch's first item. */
export const withCause: (cause: Cause) => <A, E, R>(self: Effect.Effect<A, E, R>) => Effect.Effect<A, E, R> =
  (cause) => (self) =>
    Effect.provideService(self, CurrentCause, cause)

/** Gives an effect, typically a background loop, its own random stream, so that the node's other loops do not change its draws. */
export const withOwnRandom = <A, E, R>(name: string, self: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> =>
  Effect.withFiber((fiber) => {
    const cause = causeOf(fiber)
    return Effect.provideService(self, CurrentCause, cause.withKey(hashPair(cause.key, hashText(name))))
  })

/**
 * Runs an effect whose fibers may outlive the operation's wait for it. Their requests have the operation's id only while `isAwaited`,
 * and never count among its pending requests. The draws stay the same.
 */
export const asBackgroundWork =
  (isAwaited: () => boolean) =>
  <A, E, R>(self: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> =>
    Effect.withFiber((fiber) =>
      Effect.provideService(self, CurrentCause, new BackgroundCause(causeOf(fiber), isAwaited)),
    )
