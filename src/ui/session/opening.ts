/** Where a session opens, and whether its story comes to an end by itself. */
import { inPart, type Opening, type Scenario } from "#run"
import type { Fault } from "#world"

/** So long before the first fault a scenario opens that says nothing of it, in microseconds. */
const before = 100_000

export const openingOf = ({ opening }: Scenario, faults: readonly Fault[]): Opening =>
  opening ?? {
    at: faults.length === 0 ? 0 : Math.max(0, Math.min(...faults.map(({ at }) => at)) - before),
    question:
      faults.length === 0 ? "Press x. Does every invariant hold?" : "Faults are coming. Does every invariant hold?",
  }

/** Whether nothing breaks until the user does as the question says. */
export const asksForKey = ({ question }: Opening): boolean => question.includes("Press ")

/** Whether what a scenario breaks shows only once the faults have stopped. */
export const breaksInTheEnd = ({ parts, expects, about }: Scenario): boolean =>
  expects === "violated" &&
  Object.entries(parts).some(([as, { system }]) =>
    system.invariants.some(
      (each) => about.includes(inPart(as, each.name)) && (each.kind === "eventually" || "atEnd" in each),
    ),
  )
