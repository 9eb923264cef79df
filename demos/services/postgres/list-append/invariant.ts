/** An invariant that collects the history of transactions, and passes it to the isolation checker after each response. */
import { always, type Events } from "snowglobe"
import { checkTransactions, type TransactionHistory, type TransactionsResult } from "snowglobe/check"
import type { NodeSystemEvents } from "snowglobe/node"
import { type Step, type Transaction, transactionOf } from "./steps.ts"

type Operation = TransactionHistory[number]

const format = ({ id, input, outcome }: Operation): string => {
  const steps = (outcome._tag === "ok" ? outcome.value : input).map((step) =>
    step._tag === "read" ? `read ${step.key} = [${step.seen ?? "?"}]` : `append ${step.element} to ${step.key}`,
  )
  return `${id}: ${steps.join(", ")}`
}

export const isolatedAt = (
  level: TransactionsResult["level"],
  { calls, successes, failures }: NodeSystemEvents<{ transact: Step[] }>,
) =>
  always(`The transactions show no anomaly that the level ${level} forbids.`, ({ on, check }) => {
    const operations = new Map<string, Operation & { readonly at: Events.EventOrigin }>()

    const complete = (id: string, outcome: Operation["outcome"], at: Events.EventOrigin) => {
      const called = operations.get(id)
      if (called !== undefined) operations.set(id, { ...called, outcome, returnedAt: at.time, at })
      const history = [...operations.values()]
      const { verdict, violations } = checkTransactions(history, { level })
      // Until two transactions conflict, the verdict is unknown and the run has tested nothing. An abort is a conflict too.
      if (verdict === "unknown" && outcome._tag === "ok") return
      const [anomaly] = violations
      check(anomaly === undefined, () => ({
        because: `the checker finds the anomaly "${anomaly?.name}"`,
        steps: history.filter(({ id }) => anomaly?.operations.includes(id)).map((each) => [each.at, format(each)]),
      }))
    }

    on(calls("transact"), ({ id, input }, at) => {
      const outcome = { _tag: "unknown", reason: "it has not returned" } as const
      const times = { calledAt: at.time, returnedAt: Infinity }
      operations.set(id, { id, process: at.node, input: transactionOf(input, id), outcome, ...times, at })
    })
    on(successes("transact"), ({ id, response }, at) =>
      complete(id, { _tag: "ok", value: response as Transaction }, at),
    )
    on(failures("transact"), ({ id, outcome }, at) => {
      if (outcome === "refused") complete(id, { _tag: "refused", reason: "Postgres aborted it" }, at)
    })
  })
