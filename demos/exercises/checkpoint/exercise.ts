/**
 * Exercise: checkpointing a projection (CQRS).
 *
 * An event log has one event for each sale. A projection reads the log in order, and keeps the total quantity of each product in
 * memory. A crash loses that memory, and the log will grow too long to read again. The projection therefore saves checkpoints,
 * from which it resumes. It can crash before or after any call of `write`.
 *
 * Your function must keep 3 invariants:
 * - totals-match: after a start and after each event, the totals are those of the log up to that position.
 * - short-replay: after a restart, the projection repeats at most 5 events for which `apply` had already returned.
 * - few-writes: of any 3 consecutive calls of `apply`, at most 1 writes to disk. That call may write several files.
 *
 * Check it in the folder `exercises`:
 *   npx snowglobe check checkpoint
 */

export interface Sale {
  /** The position of the event in the log, from 1. */
  readonly position: number
  readonly product: string
  readonly quantity: number
}

export interface Disk {
  /** Returns the contents of a file, or undefined if there is no such file. An example is `read<number[]>("primes")`. */
  readonly read: <T>(file: string) => T | undefined
  /** Replaces one file with a copy of `value`, as JSON. A crash leaves either the old or the new contents. */
  readonly write: (file: string, value: unknown) => void
}

export interface Projection {
  /** The position of the last event that the totals include at the start, or 0. It is read once. */
  readonly resumeAfter: number
  /** Adds an event to the totals. It is called once for each position after `resumeAfter`, in order. */
  readonly apply: (sale: Sale) => void
  /** Returns the current totals, such as `{ tea: 3, jam: 1 }`. A missing product means 0. */
  readonly totals: () => Readonly<Record<string, number>>
}

/** Starts the projection, at first with an empty disk and again after each crash. Keep your variables inside this function. */
export function startProjection(disk: Disk): Projection {
  throw new Error("TODO: load the last checkpoint, and return a projection that saves new ones")
}
