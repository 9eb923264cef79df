/** The steps of a list-append transaction, as the workload generates them and as the isolation checker reads them. */
import type { TransactionHistory } from "snowglobe/check"

export type Step = `${"read" | "append"} ${string}`

export type Transaction = TransactionHistory[number]["input"]

/** Gives each append an element that is unique in the run, so that a read identifies the transactions that it has seen. */
export const transactionOf = (steps: readonly Step[], id: string): Transaction =>
  steps.map((step, nth) => {
    const [action, key = ""] = step.split(" ")
    return action === "read" ? { _tag: "read", key } : { _tag: "append", key, element: `${id}.${nth + 1}` }
  })
