/** A wrong attempt: the view is never ahead of the log. */
import type { History } from "./exercise.ts"

export const invariant = ({ moments }: History): boolean => moments.every(({ log, view }) => view <= log)
