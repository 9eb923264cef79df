/** A solution: whatever the log has at one moment, the view has at that moment or at a later one. */
import { check } from "./system.ts"

export default check(({ moments }) =>
  moments.every(({ log }, nth) => moments.slice(nth).some(({ view }) => view >= log)),
)
