/**
 * The types of list-append transactions.
 *
 * A list-append transaction appends elements to keys and reads whole lists. A read therefore shows the order of all
 * versions up to the one that it saw (Kingsbury & Alvaro, VLDB 2020). That requires each element to be appended to a
 * key only once.
 */
import type { History, HistoryEntry } from "../history.ts"

/** A list element. Elements are compared with `===`, so 1 and "1" differ. */
export type ListElement = number | string

/** One append or read in a transaction. */
export type MicroOperation =
  | { readonly _tag: "append"; readonly key: string; readonly element: ListElement }
  | {
      readonly _tag: "read"
      readonly key: string
      /**
       * The whole list, oldest first, including the transaction's own appends. It is absent if the result is unknown.
       */
      readonly seen?: readonly ListElement[]
    }

/** The micro-operations of one transaction, in program order. */
export type Transaction = readonly MicroOperation[]

/** The response repeats the request, with the results of the reads filled in. */
export type RecordedTransaction = HistoryEntry<Transaction, Transaction>

/**
 * A history of transactions that append to lists and read them. An operation's output repeats its input with the values
 * that it read.
 */
export type TransactionHistory = History<Transaction, Transaction>
