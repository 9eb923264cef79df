/** Many users at once: they ask in cohorts, and some ask again if they are not answered in time. */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import * as Schema from "effect/Schema"
import { below, join } from "#world"
import { monotonicClock } from "../clock.ts"
import { type Events, facts, record } from "../invariants/events.ts"
import { wholeOf } from "./cohort.ts"
import type { Cohort, Served } from "./cohort.ts"
import { Histogram } from "./histogram.ts"

/**
 * What a client does that is not answered in time: it asks again three times at once, or ever later and at random (`backoff`);
 * only while retries are at most a tenth of first attempts (`budget`); or it asks nobody for a second after twenty failures in a row,
 * and then sends one request ahead: if that is answered in time it goes on, and else it waits for another second (`circuit-breaker`).
 */
export type Retry = "never" | "immediate" | "backoff" | "budget" | "circuit-breaker"

const Attempts = Schema.TaggedStruct("Attempts", { first: Schema.Int, again: Schema.Int })
const isAttempts = Schema.is(Attempts)
/** How requests fared. Whoever records it is measured, judged and shown like `users`. */
export const Answered = Schema.TaggedStruct("Answered", {
  first: Schema.Int,
  again: Schema.Int,
  inTime: Schema.Int,
  took: Histogram,
})
export type Answered = typeof Answered.Type

/** What users ask in a slice, for the first time and again. */
export const attempts: Events<typeof Attempts.Type> = facts(Attempts)
/** How many of them were answered in time, and how long those took. */
export const answered: Events<Answered> = facts(Answered)
export const isAnswered = Schema.is(Answered)

/** What users recorded, in words; undefined for all else. */
export const formatLoadFact = (fact: unknown): string | undefined => {
  if (isAnswered(fact)) return `${fact.inTime} of ${fact.first + fact.again} answered in time`
  return isAttempts(fact) ? `${fact.first} requests, ${fact.again} retries` : undefined
}

export interface UsersOptions<R> {
  /** How many requests a second come for the first time, at a time in milliseconds since the start. */
  readonly rate: number | ((millis: number) => number)
  readonly retry: Retry
  /** Asks a server, or several. */
  readonly ask: (cohort: Cohort) => Effect.Effect<Served, unknown, R>
  /** How many milliseconds a cohort is long. Without it, 50. */
  readonly slice?: number
  /** For how many milliseconds a client waits for an answer. Without it, 1000. */
  readonly timeout?: number
}

const maxRetries = 3
const budgetShare = 0.1
/** After so many failures in a row a circuit breaker opens, and so many milliseconds later it is half-open: a single request may go. */
const breakerThreshold = 20
const breakerOpenMillis = 1000

/** Retries that wait for their slice: how many of each slice have so many attempts behind them. */
class RetrySchedule {
  readonly #due = new Map<number, number[]>()

  add(slice: number, tried: number, many: number): void {
    if (many === 0) return
    const others = this.#due.get(slice) ?? []
    others[tried] = (others[tried] ?? 0) + many
    this.#due.set(slice, others)
  }

  take(slice: number): readonly (number | undefined)[] {
    const due = this.#due.get(slice) ?? []
    this.#due.delete(slice)
    return due
  }
}

/** So many users a second. It never ends. */
export const users = Effect.fnUntraced(function* <R>({
  rate,
  retry,
  ask,
  slice = 50,
  timeout = 1000,
}: UsersOptions<R>) {
  const now = yield* monotonicClock
  const seed = yield* Random.nextInt
  const planned = new RetrySchedule()
  let [nth, drawn, budget, failures] = [0, 0, 0, 0]
  /** When an open circuit breaker lets a request go; 0 while it is closed. */
  let probesAt = 0
  const die = () => join(seed, drawn++)
  const whole = (average: number) => wholeOf(average, die())

  const plan = (many: number, tried: number) => {
    const allowed = retry === "budget" ? Math.min(many, Math.floor(budget)) : many
    budget -= allowed
    const latest = retry === "backoff" ? Math.floor((2 ** tried * timeout) / slice) : 0
    planned.add(nth + 1 + below(die(), latest + 1), tried, allowed)
  }
  const send = Effect.gen(function* () {
    const perSecond = typeof rate === "number" ? rate : rate(now())
    const first = whole((perSecond * slice) / 1000)
    budget = Math.min(perSecond * budgetShare, budget + first * budgetShare)
    const due = planned.take(nth)
    const isOpen = probesAt > 0
    const isProbe = isOpen && first > 0 && now() >= probesAt
    // The others are refused until it is known how that one fared, which a cohort tells when its clients wait no more.
    if (isProbe) probesAt = Number.POSITIVE_INFINITY
    const asked = isProbe ? [1] : isOpen ? [] : [first, ...due]
    const size = asked.reduce<number>((sum, each = 0) => sum + each, 0)
    const again = isOpen ? 0 : size - first
    yield* record(Attempts, { first: size - again, again })
    const nobody: Served = { inTime: 0, took: [] }
    const { inTime, took } =
      size === 0 ? nobody : yield* Effect.orElseSucceed(ask({ size, slice, timeout }), () => nobody)
    yield* record(Answered, { first, again, inTime, took })
    failures = inTime > 0 ? 0 : failures + size
    const opens = retry === "circuit-breaker" && probesAt === 0 && failures >= breakerThreshold
    if (isProbe && inTime > 0) probesAt = 0
    else if (isProbe || opens) probesAt = now() + breakerOpenMillis
    if (retry === "never") return
    // Those that failed are a fair sample of those that were sent.
    for (const [tried, each = 0] of asked.slice(0, maxRetries).entries()) {
      if (each > 0) plan(whole((each * (size - inTime)) / size), tried)
    }
  })
  for (; ; nth++) {
    yield* Effect.forkScoped(send)
    yield* Effect.sleep(slice)
  }
})
