/**
 * A budget for the extra runs of a report, which omits what exceeds it. It counts simulated events, so a report is the same on every
 * machine, unless the caller also sets a deadline.
 */
class OverBudget extends Error {}

let remaining = Number.POSITIVE_INFINITY
let isLate = (): boolean => false

export const hasBudget = (): boolean => remaining !== Number.POSITIVE_INFINITY

export const isOverBudget = (): boolean => remaining < 0 || isLate()

export const spendEvents = (events: number): void => {
  if (hasBudget()) remaining -= events
}

/** Throws if the budget is used up. `ifBudgetAllows` catches that error. */
export const checkBudget = (): void => {
  if (isOverBudget()) throw new OverBudget()
}

/** Calls a function, and limits the runs inside it to about this many events in all. They also end once `deadline` returns true. */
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
