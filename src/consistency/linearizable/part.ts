/**
 * A history taken apart: the operations of each key that can matter, each key to be judged by itself (locality, Herlihy
 * & Wing, 1990).
 */
import type { History, Recorded } from "../history.ts"
import type { Model } from "./model.ts"

/**
 * Operations of one key in the order of their calls. Those without an answer are pending: they take effect at any time
 * after their call, or never.
 */
export class Partition {
  readonly key: string
  // Most parts are small, and there are many: typed arrays would take longer to make than to judge.
  readonly operations: Recorded[] = []
  /** Where each is in the history. */
  readonly places: number[] = []
  readonly calledAt: number[] = []
  /** When each has taken effect at the latest. */
  readonly deadline: number[] = []
  readonly isPending: boolean[] = []
  pendingCount = 0

  constructor(key: string) {
    this.key = key
  }

  /**
   * Adds an operation that wasn't called before those that are there. Throws a RangeError if it returned before it was
   * called.
   */
  add(operation: Recorded, place: number): void {
    const { calledAt, outcome } = operation
    const isPending = outcome._tag !== "ok"
    const deadline = isPending ? Number.POSITIVE_INFINITY : operation.returnedAt
    if (!(calledAt <= deadline)) {
      throw new RangeError(`${operation.id} was called at ${calledAt} and returned at ${deadline}`)
    }
    this.operations.push(operation)
    this.places.push(place)
    this.calledAt.push(calledAt)
    this.deadline.push(deadline)
    this.isPending.push(isPending)
    if (isPending) this.pendingCount++
  }
}

/** Operations of one key that can matter, in the order of their calls, as a part. */
export const partitionOf = (operations: readonly Recorded[], key = ""): Partition => {
  const part = new Partition(key)
  for (let i = 0; i < operations.length; i++) part.add(operations[i] as Recorded, i)
  return part
}

/** The parts of a history, in the order of their first operations. */
export const partitionByKey = (model: Model, history: History, order?: readonly number[]): readonly Partition[] => {
  const parts = new Map<string, Partition>()
  let part: Partition | undefined
  let latest = Number.NEGATIVE_INFINITY
  for (let i = 0; i < history.length; i++) {
    const place = order?.[i] ?? i
    const operation = history[place] as Recorded
    const { input, outcome, calledAt } = operation
    if (calledAt < latest) return partitionByKey(model, history, byCall(history))
    latest = calledAt
    if (outcome._tag !== "ok" && (outcome._tag === "refused" || model.observes?.(input, outcome))) continue
    const key = model.keyOf?.(input) ?? ""
    if (part?.key !== key) {
      part = parts.get(key) ?? new Partition(key)
      parts.set(key, part)
    }
    part.add(operation, place)
  }
  return [...parts.values()]
}

/** The places of a history in the order of the calls there. */
const byCall = (history: History): readonly number[] =>
  [...history.keys()].sort((a, b) => (history[a] as Recorded).calledAt - (history[b] as Recorded).calledAt)
