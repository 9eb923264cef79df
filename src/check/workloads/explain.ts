/** A verdict on a promise, for people: what was broken, who shows it, drawn, and why. */

import { drawTimeline, type History, type Recorded } from "#consistency"
import { cut, padEnd } from "#text"
import { count, wrap } from "../isolation/explain.ts"
import type { Tallied, Tally } from "./tally.ts"

/** More operations don't fit. */
const lanes = 10

const operations = (many: number): string => `${count(many)} operation${many === 1 ? "" : "s"}`

export const explainTally = <Input>(
  { promise, say }: Tally<Input>,
  history: History<Input>,
  { verdict, exercised, breaches }: Tallied,
  sayTime: (instant: number) => string = String,
): readonly string[] => {
  const [gravest, ...others] = breaches
  if (gravest === undefined) {
    return verdict === "holds"
      ? [
          "HOLDS",
          "",
          ...wrap("  ", `${operations(history.length)}: ${promise}.`),
          ...wrap("  ", `${count(exercised)} answers were looked at.`),
        ]
      : ["UNKNOWN", "", ...wrap("  ", `${operations(history.length)}: no answer that could be wrong.`)]
  }
  const some = gravest.operations.toSorted((a, b) => a.calledAt - b.calledAt)
  const drawn = some.slice(-lanes)
  const last = gravest.operations.at(-1)
  const enough = `${count(some.length)} of ${operations(history.length)} ${some.length === 1 ? "is" : "are"} enough`
  const head = `VIOLATED   ${gravest.name}`
  const counts = new Map<string, number>()
  for (const { name } of others) counts.set(name, (counts.get(name) ?? 0) + 1)
  return [
    padEnd(head, 80 - enough.length) + enough,
    ...wrap("  ", `promised: ${promise}`),
    "",
    ...drawTimeline(
      drawn.map((operation) => ({
        label: `${cut(operation.process, 8)}  ${say(operation as Recorded<Input>)}`,
        operation,
        ...(operation === last && { mark: "✗" }),
      })),
      undefined,
      sayTime,
    ),
    ...(some.length > drawn.length
      ? [`  and ${operations(some.length - drawn.length)} that were called before these`]
      : []),
    "",
    ...gravest.because.flatMap((step, nth) =>
      wrap(`${nth === 0 ? "  why" : "     "} ${String(nth + 1).padStart(2)}  `, step),
    ),
    ...(counts.size === 0
      ? []
      : ["", ...wrap("  found too  ", Array.from(counts, ([name, many]) => `${count(many)} ${name}`).join(", "))]),
  ]
}
