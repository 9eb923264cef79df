// A bounded depth-first search for a linearization of a few operations. It is fast if they are nearly in order, and
// incomplete: a failure proves nothing.
import type { Recorded } from "../history.ts"
import { illegal, type Model } from "./model.ts"
import { stateAfter } from "./verify.ts"

/** The maximum number of operations, because a set of them is a 31-bit mask. */
export const maxArrangeSize = 31

/** The maximum number of model steps in one search. */
const maxArrangeSteps = 300

/**
 * Orders operations of one key, starting in state `from`. Pending operations are included only where they are needed.
 */
export const findLocalOrder = <State, Input, Output>(
  model: Model<State, Input, Output>,
  from: State,
  operations: readonly Recorded<Input, Output>[],
): readonly Recorded<Input, Output>[] | undefined => {
  const count = operations.length
  const order: Recorded<Input, Output>[] = []
  let tried = 0
  /** Extends the order with the operations in the bit mask `left`. */
  const extend = (state: State, left: number): boolean => {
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
      if (extend(next, left & ~(1 << i))) return true
      order.pop()
    }
    return false
  }
  return extend(from, 2 ** count - 1) ? order : undefined
}
