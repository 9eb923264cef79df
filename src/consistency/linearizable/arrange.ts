/**
 * A few operations put in an order that explains their answers, by trying one after the other. Quick where the order
 * they come in is nearly right, and no more than an attempt: that it finds none says nothing.
 */
import type { Recorded } from "../history.ts"
import { illegal, type Model } from "./model.ts"
import { stateAfter } from "./verify.ts"

/** How many operations there may be: each is a bit of a number. */
export const maxArrangeSize = 31

/** How many steps of the model are tried. */
const maxArrangeSteps = 300

/** Arranges operations of one key from a state on. Those without an answer have a place only if another needs it. */
export const findLocalOrder = <State, Input, Output>(
  model: Model<State, Input, Output>,
  from: State,
  operations: readonly Recorded<Input, Output>[],
): readonly Recorded<Input, Output>[] | undefined => {
  const count = operations.length
  const order: Recorded<Input, Output>[] = []
  let tried = 0
  /** Goes on with the operations whose bits are set. */
  const goOn = (state: State, left: number): boolean => {
    let firstReturn = Number.POSITIVE_INFINITY
    for (let i = 0; i < count; i++) {
      const { outcome, returnedAt } = operations[i] as Recorded
      if (((left >>> i) & 1) === 1 && outcome._tag === "ok" && returnedAt < firstReturn) firstReturn = returnedAt
    }
    if (firstReturn === Number.POSITIVE_INFINITY) return true
    for (let i = 0; i < count && tried < maxArrangeSteps; i++) {
      const operation = operations[i] as Recorded<Input, Output>
      if (((left >>> i) & 1) === 0 || operation.calledAt > firstReturn) continue
      tried++
      const next = stateAfter(model, state, operation)
      if (next === illegal || (next === state && operation.outcome._tag !== "ok")) continue
      order.push(operation)
      if (goOn(next, left & ~(1 << i))) return true
      order.pop()
    }
    return false
  }
  return goOn(from, 2 ** count - 1) ? order : undefined
}
