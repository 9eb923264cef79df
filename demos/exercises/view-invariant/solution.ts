/** A solution: whatever the log has at one moment, the view has at that moment or at a later one. */
import type { History } from "./exercise.ts"

export const invariant = ({ moments }: History): boolean =>
  moments.every(({ log }, nth) => moments.slice(nth).some(({ view }) => view >= log))
