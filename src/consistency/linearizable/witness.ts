/**
 * An order that explains the answers of one key, kept while more of them come.
 *
 * What returns may come last, for nobody was called after it returned. Where that does not explain its answer, the last
 * few operations change places. Where that is of no use either, nothing is said: somebody has to search for an order.
 */
import type { Recorded } from "../history.ts"
import { findLocalOrder, maxArrangeSize } from "./arrange.ts"
import { illegal, type Model } from "./model.ts"
import { stateAfter } from "./verify.ts"

/** How many operations change places. */
const rearrangeWindow = 8

export class Witness<State, Input, Output> {
  readonly #model: Model<State, Input, Output>
  /** The last operations in the order in which they took effect, and the state before each. */
  readonly #order: Recorded<Input, Output>[] = []
  readonly #before: State[] = []
  #state: State
  /** Operations without an answer that need no place in the order, in that of their calls. */
  readonly #idle = new Set<Recorded<Input, Output>>()

  constructor(model: Model<State, Input, Output>) {
    this.#model = model
    this.#state = model.initial
  }

  /** Adds an operation that was called. */
  add(operation: Recorded<Input, Output>): void {
    this.#idle.add(operation)
  }

  /** Whether an order was found that explains how this operation returned, too. */
  explains(operation: Recorded<Input, Output>): boolean {
    const { input, outcome } = operation
    if (outcome._tag === "unknown") {
      // Nobody will ever need it.
      if (this.#model.observes?.(input, outcome)) this.#idle.delete(operation)
      return true
    }
    // It took effect before it returned, for somebody saw that: now its answer must fit there.
    if (!this.#idle.delete(operation)) return this.#rearrange(this.#order.lastIndexOf(operation), [])
    if (outcome._tag === "refused") return true
    const next = this.#model.step(this.#state, input, outcome.value)
    if (next === illegal) return this.#rearrange(Math.max(0, this.#order.length - rearrangeWindow), [operation])
    this.#append(operation, next)
    return true
  }

  /** Begins anew with all operations so far, and an order of those that took effect. */
  restart(all: readonly Recorded<Input, Output>[], order: readonly Recorded<Input, Output>[]): void {
    this.#replace(0, this.#model.initial, order)
    const placed = new Set(order)
    this.#idle.clear()
    for (const operation of all) {
      if (operation.outcome._tag === "unknown" && !placed.has(operation)) this.#idle.add(operation)
    }
  }

  /** Takes another order from a place on, where the object was in this state. */
  #replace(from: number, state: State, order: readonly Recorded<Input, Output>[]): void {
    for (const operation of this.#order.splice(from)) {
      if (operation.outcome._tag === "unknown") this.#idle.add(operation)
    }
    this.#before.length = from
    this.#state = state
    for (const operation of order) {
      this.#idle.delete(operation)
      this.#append(operation, stateAfter(this.#model, this.#state, operation) as State)
    }
  }

  #append(operation: Recorded<Input, Output>, next: State): void {
    if (this.#order.length === 2 * maxArrangeSize) {
      this.#order.splice(0, maxArrangeSize)
      this.#before.splice(0, maxArrangeSize)
    }
    this.#order.push(operation)
    this.#before.push(this.#state)
    this.#state = next
  }

  /** Looks for another order from a place on, with more operations in it. */
  #rearrange(from: number, more: readonly Recorded<Input, Output>[]): boolean {
    if (from === -1) return false
    const placed = [...this.#order.slice(from), ...more].filter(({ outcome }) => outcome._tag !== "refused")
    if (placed.length > maxArrangeSize) return false
    // Of the others, those called last are the likeliest to be needed.
    const idle = [...this.#idle].reverse().slice(0, maxArrangeSize - placed.length)
    const state = from === this.#order.length ? this.#state : (this.#before[from] as State)
    const order = findLocalOrder(this.#model, state, [...placed, ...idle])
    if (order !== undefined) this.#replace(from, state, order)
    return order !== undefined
  }
}
