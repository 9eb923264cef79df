/**
 * A shorthand for transaction histories: `ax1` appends 1 to x, `rx12` reads [1 2] from x, and `rx` reads an empty list.
 * A transaction is `process:outcome:steps`, where the outcome is ok, fail (refused) or info (unknown).
 */

import type { RecordedTransaction, Transaction, TransactionHistory } from "#consistency"
import { ok, refused, unknown } from "#consistency"

const transactionOf = (steps: string): Transaction =>
  [...steps.matchAll(/([ar])([a-z])(\d*)/g)].map(([, what, key = "", digits = ""]) =>
    what === "a"
      ? { _tag: "append", key, element: Number(digits) }
      : { _tag: "read", key, seen: [...digits].map(Number) },
  )

/** The request of a transaction, without the results of its reads. */
const invoked = (transaction: Transaction): Transaction =>
  transaction.map((step) => (step._tag === "read" ? { _tag: "read", key: step.key } : step))

export interface When {
  readonly calledAt: number
  readonly returnedAt: number
}

/** A recorded transaction whose id is its index: t0, t1, … */
export const recorded = (place: number, text: string, { calledAt, returnedAt }: When): RecordedTransaction => {
  const [process = "", outcome, steps = ""] = text.split(":")
  const value = transactionOf(steps)
  return {
    id: `t${place}`,
    process,
    calledAt,
    returnedAt,
    input: invoked(value),
    outcome: (outcome === "ok"
      ? ok(value)
      : outcome === "fail"
        ? refused("aborted")
        : unknown("timed out")) as RecordedTransaction["outcome"],
  }
}

/** A history of sequential transactions. */
export const inTurn = (texts: readonly string[]): TransactionHistory =>
  texts.map((text, place) => recorded(place, text, { calledAt: 2 * place, returnedAt: 2 * place + 1 }))

/** A history of transactions that are all concurrent. */
export const atOnce = (texts: readonly string[]): TransactionHistory =>
  texts.map((text, place) => recorded(place, text, { calledAt: place, returnedAt: texts.length + place }))
