// Formatting of a verdict: the violation, a timeline of its operations, and the argument.

import { drawTimeline, type History, type Recorded } from "#consistency"
import { cut, padEnd } from "#text"
import { formatCount, wrap } from "../isolation/explain.ts"
import type { WorkloadResult, Workload } from "./workload.ts"

/** The maximum number of operations in the timeline. */
const maxLanes = 10

const formatOperationCount = (many: number): string => `${formatCount(many)} operation${many === 1 ? "" : "s"}`

export const explainWorkload = <Input>(
  { guarantee, format }: Workload<Input>,
  history: History<Input>,
  { verdict, exercised, violations }: WorkloadResult,
  formatTime: (instant: number) => string = String,
): readonly string[] => {
  const [mostSevere, ...others] = violations
  if (mostSevere === undefined) {
    return verdict === "holds"
      ? [
          "HOLDS",
          "",
          ...wrap("  ", `${formatOperationCount(history.length)}: ${guarantee}.`),
          ...wrap("  ", `${formatCount(exercised)} answers were looked at.`),
        ]
      : ["UNKNOWN", "", ...wrap("  ", `${formatOperationCount(history.length)}: no answer that could be wrong.`)]
  }
  const some = mostSevere.operations.toSorted((a, b) => a.calledAt - b.calledAt)
  const drawn = some.slice(-maxLanes)
  const last = mostSevere.operations.at(-1)
  const enough = `${formatCount(some.length)} of ${formatOperationCount(history.length)} ${some.length === 1 ? "is" : "are"} enough`
  const head = `VIOLATED   ${mostSevere.name}`
  const counts = new Map<string, number>()
  for (const { name } of others) counts.set(name, (counts.get(name) ?? 0) + 1)
  return [
    padEnd(head, 80 - enough.length) + enough,
    ...wrap("  ", `promised: ${guarantee}`),
    "",
    ...drawTimeline(
      drawn.map((operation) => ({
        label: `${cut(operation.process, 8)}  ${format(operation as Recorded<Input>)}`,
        operation,
        ...(operation === last && { mark: "✗" }),
      })),
      undefined,
      formatTime,
    ),
    ...(some.length > drawn.length
      ? [`  and ${formatOperationCount(some.length - drawn.length)} that were called before these`]
      : []),
    "",
    ...mostSevere.because.flatMap((step, nth) =>
      wrap(`${nth === 0 ? "  why" : "     "} ${String(nth + 1).padStart(2)}  `, step),
    ),
    ...(counts.size === 0
      ? []
      : ["", ...wrap("  found too  ", Array.from(counts, ([name, many]) => `${formatCount(many)} ${name}`).join(", "))]),
  ]
}
