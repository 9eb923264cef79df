/** Counts the steps of computations that may take many seconds of one event, and are known to end. Only a stopped run depends on this count. */
let steps = 0

/** Shows the loop detector that the current event is not stuck. */
export const noteProgress = (): void => void steps++

export const countProgress = (): number => steps

/** Reading the clock costs more than a step. */
const stepsPerCheck = 256

let deadline: { readonly hasPassed: () => boolean; checkedAt: number; isOver: boolean } | undefined

/** Calls `work`, whose long computations give up once the user's time limit has passed. The caller must then stop its run. */
export const withinDeadline = <A>(hasPassed: () => boolean, work: () => A): A => {
  const outer = deadline
  deadline = { hasPassed, checkedAt: steps, isOver: false }
  try {
    return work()
  } finally {
    deadline = outer
  }
}

export const isOutOfTime = (): boolean => {
  if (deadline === undefined) return false
  if (steps - deadline.checkedAt >= stepsPerCheck) {
    deadline.checkedAt = steps
    deadline.isOver = deadline.hasPassed()
  }
  return deadline.isOver
}
