/**
 * Transactions over registers: each writes values to keys and reads what keys hold. A register forgets what it held before,
 * so that the order of its versions has to be inferred; for that, a value may be written to a key only once.
 */
import type { History, Recorded, Value } from "#consistency"

/** One thing that a transaction does. */
export type RegisterStep =
  | { readonly _tag: "write"; readonly key: string; readonly value: Value }
  | {
      readonly _tag: "read"
      readonly key: string
      /** What the key held, null if nobody had written to it; absent where nobody knows what was read. */
      readonly saw?: Value
    }

/** What one transaction does, in this order. */
export type RegisterTransaction = readonly RegisterStep[]

/** The answer is what was asked, with what the reads saw. */
export type RecordedRegisterTransaction = Recorded<RegisterTransaction, RegisterTransaction>

export type RegisterTransactionHistory = History<RegisterTransaction, RegisterTransaction>

/** What a transaction did: its answer, or what it was asked where there is none. */
export const stepsOf = ({ input, outcome }: RecordedRegisterTransaction): RegisterTransaction =>
  outcome._tag === "ok" ? outcome.value : input
