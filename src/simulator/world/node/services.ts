/** The services on a node: its monotonic clock, recording facts, CPU speed, and the hooks for distributed tracing. */
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import type { Cause } from "#simulator/kernel"

/**
 * Records facts in the trace, as a production program would write to its structured log.
 *
 * A fact is plain data that names an action, such as an appended entry, and never the node's own claim to be correct. Invariants
 * compare the facts of different nodes with each other and with what clients observed.
 */
export class Facts extends Context.Service<
  Facts,
  {
    /** Appends a fact to the trace. It must be plain data. Throws if it is cyclic. */
    readonly record: (fact: object) => void
    /** The caller's current cause. A program that batches work saves the first item's cause for `withCause`. */
    readonly cause: () => Cause
  }
>()("snowglobe/Facts") {}

/** The CPU of a node, for code that simulates work. */
export class Processor extends Context.Service<
  Processor,
  {
    /**
     * 1 at full speed, 0.2 under a 5× slowdown. In production it is always 1, because the real work takes longer instead. Call it only
     * for work that the node does now, because the slowdown then counts as having had an effect.
     */
    readonly speed: () => number
  }
>()("snowglobe/Processor") {}

/**
 * Hooks for distributed tracing, which propagate headers between messages as OpenTelemetry does. `work` is an opaque object that
 * identifies the handling of one incoming message.
 */
export interface Tracer {
  /** Called before an incoming message is handled. `header` is the header that its sender attached. */
  readonly onReceive: (work: object, message: unknown, operation: string, header: unknown) => void
  /** Called for each message that the work sends, including its response. Returns the header to attach. */
  readonly onSend: (work: object, isRequest: boolean) => unknown
  /** Called when a request that the work sent gets a response or times out. */
  readonly onResponse: (work: object, header: unknown) => void
  /** Called when the handler finishes, with its response, if any. */
  readonly onHandled: (work: object, answer: unknown) => void
}

/**
 * Provides a function that reads the node's monotonic clock, in milliseconds. Unlike wall-clock time, it never jumps.
 *
 * @example
 * const now = yield* monotonicClock
 * const expiresAt = now() + 500
 */
export const monotonicClock: Effect.Effect<() => number> = Effect.clockWith((clock) =>
  Effect.succeed(() => Number(clock.monotonicTimeNanosUnsafe()) / 1_000_000),
)
