/**
 * Exercise: state that a view catches up with its log (liveness).
 *
 * A store appends events to a log. A projector polls the store, and applies the events to a view. The projector can crash, and the
 * network can fail, but every fault ends.
 *
 * A safety rule says that nothing bad happens, and one state can violate it. A liveness rule says that something good happens, so it
 * needs the whole history of a run. Write the rule that is true for every history of the correct projector, and false for every history in which
 * one of these leaves the view behind for good:
 * - a projector that does nothing;
 * - a projector that stops polling after a timeout;
 * - a projector that waits for a full batch of 2 events.
 *
 * The rule must be pure: it reads only its argument, and remembers nothing between calls.
 *
 * Check it in the folder `exercises`:
 *   npx snowglobe check view-invariant
 */

export interface Moment {
  /** Milliseconds since the start of the run. */
  readonly time: number
  /** The number of events in the log. */
  readonly log: number
  /** The number of events that the view has applied. */
  readonly view: number
}

export interface History {
  /** The start of the run, each change of `log` or `view`, and the end of the run. It ends about 1 s after its last write or fault. */
  readonly moments: readonly Moment[]
  /** The time at which the last fault ends, or 0 in a run without faults. */
  readonly faultsEnd: number
}

export function invariant({ moments, faultsEnd }: History): boolean {
  throw new Error("TODO: return whether this history is allowed")
}
