/**
 * Exercise: state the invariant of an idempotent consumer (safety).
 *
 * A queue delivers deposits at least once: it repeats a message until it receives an acknowledgement. A consumer adds each deposit to
 * the balance of an account. The consumer can crash at any step, and the network can lose and reorder messages.
 *
 * You write no consumer. Write the rule that is true in every state of the correct consumer, and false in every bad state of these:
 * - a consumer that changes the balance and records the message's id in 2 separate writes;
 * - a consumer that remembers only the highest id;
 * - a consumer that acknowledges a message before it writes.
 *
 * The rule must be pure: it reads only its argument, and remembers nothing between calls.
 *
 * Check it in the folder `exercises`:
 *   npx snowglobe check consumer-invariant
 */

/** The account, just after the consumer has received a message, written to its disk or sent an acknowledgement. */
export interface Account {
  /** The balance on the consumer's disk. */
  readonly balance: number
  /** The sum of the deposits that the consumer has received. A repeated message counts once. */
  readonly received: number
  /** The sum of the deposits that the consumer has acknowledged. A repeated message counts once. */
  readonly acknowledged: number
}

export function invariant({ balance, received, acknowledged }: Account): boolean {
  throw new Error("TODO: return whether this state is allowed")
}
