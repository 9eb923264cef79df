/** Counts the steps of computations that may take many seconds of one event, and are known to end. No run depends on this count. */
let steps = 0

/** Shows the loop detector that the current event is not stuck. */
export const noteProgress = (): void => void steps++

export const countProgress = (): number => steps
