/**
 * The interface of a workload checker. It checks a guarantee about all responses together, such as no lost elements or
 * unique ids, without searching for an order of the operations.
 */
import { drawTimeline, type History, type Recorded, type Verdict } from "#consistency"
import { cut, padEnd } from "#text"
import { formatCount, wrap } from "../isolation/explain.ts"

/** A violation, and the operations that prove it on their own. */
export interface WorkloadViolation {
  /** The name of the anomaly, such as `lost element`. */
  readonly name: string
  readonly operations: readonly Recorded[]
  /** One sentence per step of the argument. Operations are named with `nameOf`. */
  readonly because: readonly string[]
}

export interface Workload<Input> {
  /** The guarantee, as one sentence without a full stop. */
  readonly guarantee: string
  /** Returns the violations, the most severe first, and the number of responses checked. */
  readonly check: (history: History<Input>) => {
    readonly exercised: number
    readonly violations: readonly WorkloadViolation[]
  }
  readonly format: (operation: Recorded<Input>) => string
}

export interface WorkloadResult {
  readonly verdict: Verdict
  readonly exercised: number
  readonly violations: readonly WorkloadViolation[]
}

/**
 * Checks a history against a workload. Throws if the evidence alone does not reproduce the violation, which is a bug.
 */
export const checkWorkload = <Input>(workload: Workload<Input>, history: History<Input>): WorkloadResult => {
  const { exercised, violations } = workload.check(history)
  const [mostSevere] = violations
  if (mostSevere === undefined) return { verdict: exercised === 0 ? "unknown" : "holds", exercised, violations }
  const evidence = new Set<unknown>(mostSevere.operations)
  const alone = workload.check(history.filter((operation) => evidence.has(operation)))
  if (!alone.violations.some(({ name }) => name === mostSevere.name)) {
    throw new Error(`the evidence for a ${mostSevere.name} shows none`)
  }
  return { verdict: "violated", exercised, violations }
}

/** The name of an operation in an argument: its process and its id. */
export const nameOf = ({ process, id }: Recorded): string => `${process} (${id})`

export const isOk = ({ outcome }: Recorded): boolean => outcome._tag === "ok"
export const isRefused = ({ outcome }: Recorded): boolean => outcome._tag === "refused"
export const responseOf = ({ outcome }: Recorded): unknown => (outcome._tag === "ok" ? outcome.value : undefined)

/** The time at which an operation was acknowledged, or `Infinity`. */
export const knownAt = ({ outcome, returnedAt }: Recorded): number =>
  outcome._tag === "ok" ? returnedAt : Number.POSITIVE_INFINITY

/** Makes a checker that checks each key separately. */
export const byKey =
  <Input extends { readonly key?: string }>(check: Workload<Input>["check"]): Workload<Input>["check"] =>
  (history) => {
    const results = [...Map.groupBy(history, ({ input }) => input.key).values()].map(check)
    return {
      exercised: results.reduce((sum, { exercised }) => sum + exercised, 0),
      violations: results.flatMap(({ violations }) => violations),
    }
  }

// Formatting of a verdict: the violation, a timeline of its operations, and the argument.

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
      : [
          "",
          ...wrap("  found too  ", Array.from(counts, ([name, many]) => `${formatCount(many)} ${name}`).join(", ")),
        ]),
  ]
}
