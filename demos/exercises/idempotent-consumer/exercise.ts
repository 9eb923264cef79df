/**
 * Exercise: an idempotent consumer.
 *
 * A queue delivers deposits to a consumer, which adds them to account balances. Delivery is at least once: the queue repeats a
 * message until it receives an acknowledgement. Messages can arrive in any order, and again after they were acknowledged.
 *
 * The consumer handles one message at a time. It can crash before or after any call of `write` or `acknowledge`. Only the database
 * survives a crash, so keep no variables outside your function.
 *
 * Store the balance of an account as a number under the key `balance:ACCOUNT`, such as `balance:ann`. A missing balance means 0.
 * You may use any other keys as you like. Your function must keep 3 invariants:
 * - never-twice: no deposit is added to a balance twice.
 * - never-lost: once a deposit is acknowledged, the balance includes it.
 * - queue-drains: the queue receives an acknowledgement for every message.
 *
 * Check it in the folder `exercises`:
 *   npx snowglobe check idempotent-consumer
 */

export interface Deposit {
  /** The queue numbers its messages from 1. A repeated message has the same id. Different deposits may have equal amounts. */
  readonly id: number
  readonly account: string
  readonly amount: number
}

export interface Database {
  /** Returns the value of a key, or undefined if it has none. An example is `read<number>("balance:ann")`. */
  readonly read: <T>(key: string) => T | undefined
  /** Sets one or more keys in one transaction: a crash keeps all or none. Values are stored as JSON, as in `write({ a: 1, b: [2] })`. */
  readonly write: (values: Readonly<Record<string, unknown>>) => void
}

/** Handles one delivery. `acknowledge` sends the acknowledgement for this message, which the network may lose. */
export function consume(deposit: Deposit, database: Database, acknowledge: () => void): void {
  throw new Error("TODO: add the deposit to its balance exactly once, and acknowledge the message")
}
