/** A wrong attempt: the view has every event at every moment. */
import type { History } from "./exercise.ts"

export const invariant = ({ moments }: History): boolean => moments.every(({ log, view }) => view === log)
