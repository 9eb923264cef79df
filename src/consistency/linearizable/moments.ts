// The possible states of the object at each moment, over all linearizations of a few operations. A moment is the time
// of a call or a return, or the interval between two such times.
import type { Recorded } from "../history.ts"
import { identityOf } from "./identity.ts"
import { illegal, type Model } from "./model.ts"
import { deadline } from "./dependencies.ts"

/** The maximum number of configurations to explore. */
const maxConfigurations = 20_000

export interface Moments {
  /** The times of all calls and returns, in ascending order. */
  readonly instants: readonly number[]
  /** The states at each instant and in the interval after it, so there are two entries per instant. */
  readonly states: readonly (readonly unknown[])[]
  /** For each moment, whether it may precede all mutations. These operations then do not determine the state. */
  readonly isUndetermined: readonly boolean[]
}

/**
 * Computes the moments for operations of one key. Returns undefined if they are not linearizable or the limit is
 * reached.
 */
export const momentsOf = (
  model: Model,
  operations: readonly Recorded[],
  instants: readonly number[],
): Moments | undefined => {
  const identity = model.identity?.bind(model) ?? identityOf
  const count = 2 * instants.length
  const from = operations.map(({ calledAt }) => 2 * instants.indexOf(calledAt))
  const to = operations.map((operation) => {
    const instant = instants.indexOf(deadline(operation))
    return instant === -1 ? count : 2 * instant
  })
  const after = (state: unknown, operation: number): unknown => {
    const { input, outcome } = operations[operation] as Recorded
    return outcome._tag === "ok" ? model.step(state, input, outcome.value) : model.stepUnknown(state, input)
  }
  const states = Array.from({ length: count }, () => new Map<unknown, unknown>())
  const mutates = operations.map(({ input, outcome }) => model.observes?.(input, outcome) !== true)
  const isUndetermined = states.map(() => false)
  const known = new Map<string, boolean>()
  /** Whether the configuration extends to a full linearization. If so, its state is recorded for the moment. */
  const leads = (moment: number, done: readonly number[], state: unknown): boolean => {
    if (moment === count) return operations.every(({ outcome }, i) => outcome._tag !== "ok" || done.includes(i))
    const name = `${moment} ${done.join()} ${identity(state)}`
    const before = known.get(name)
    if (before !== undefined || known.size > maxConfigurations) return before ?? false
    known.set(name, false)
    let found = to.every((last, i) => last !== moment || done.includes(i)) && leads(moment + 1, done, state)
    for (let i = 0; i < operations.length; i++) {
      if ((from[i] as number) > moment || moment > (to[i] as number) || done.includes(i)) continue
      const next = after(state, i)
      if (
        next !== illegal &&
        leads(
          moment,
          [...done, i].sort((a, b) => a - b),
          next,
        )
      )
        found = true
    }
    known.set(name, found)
    if (found && done.some((i) => mutates[i])) states[moment]?.set(identity(state), state)
    else if (found) isUndetermined[moment] = true
    return found
  }
  return leads(0, [], model.initial) && known.size <= maxConfigurations
    ? { instants, states: states.map((each) => [...each.values()]), isUndetermined }
    : undefined
}
