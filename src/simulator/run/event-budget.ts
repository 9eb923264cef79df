/**
 * A budget for the extra runs of a report, which omits what exceeds it. It counts simulated events, so a report is the same on every
 * machine, unless the caller also sets a deadline.
 */
import { realServersOf } from "./resolve.ts"
import type { Scenario } from "./scenario/scenario.ts"

/**
 * The cost of one event of a scenario, relative to an event of an Effect node. Every budget for optional work is in that unit.
 * An event of a plain Node program or a real server costs far more. The costs are fixed and not measured, so that a seed gives the same
 * counterexample and the same report on every machine.
 */
export const eventCostOf = (scenario: Scenario): number =>
  scenario.system.needsPromises || realServersOf(scenario).length > 0 ? 50 : 1

class OverBudget extends Error {}

let remaining = Number.POSITIVE_INFINITY
let isLate = (): boolean => false

export const hasBudget = (): boolean => remaining !== Number.POSITIVE_INFINITY

export const isOverBudget = (): boolean => remaining < 0 || isLate()

export const spendEvents = (scenario: Scenario, events: number): void => {
  if (hasBudget()) remaining -= events * eventCostOf(scenario)
}

/** Throws if the budget is used up. `ifBudgetAllows` catches that error. */
export const checkBudget = (): void => {
  if (isOverBudget()) throw new OverBudget()
}

/** Calls a function, and limits the runs inside it to about this many events of Effect nodes. They also end once `deadline` returns true. */
export const withinEvents = <A>(events: number, work: () => A, deadline = isLate): A => {
  const before = { remaining, isLate }
  remaining = events
  isLate = deadline
  try {
    return work()
  } finally {
    remaining = before.remaining
    isLate = before.isLate
  }
}

/** Calls a function that executes runs. Returns undefined if they exceed the budget. */
export const ifBudgetAllows = <A>(work: () => A): A | undefined => {
  try {
    return work()
  } catch (error) {
    if (error instanceof OverBudget) return undefined
    throw error
  }
}
