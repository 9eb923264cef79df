/** The simulator's own services on a node: recording facts, CPU speed, and the hooks for distributed tracing. */
import * as Context from "effect/Context"
import type { Cause } from "#sim"

export class Facts extends Context.Service<
  Facts,
  {
    /** Appends a fact to the trace. It must be plain data. Throws if it is cyclic. */
    readonly record: (fact: object) => void
    /** The caller's current cause. A program that batches work saves the first item's cause for `withCause`. */
    readonly cause: () => Cause
  }
>()("snowglobe/Facts") {}
