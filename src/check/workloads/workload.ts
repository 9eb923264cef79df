/**
 * The interface of a workload checker. It checks a guarantee about all responses together, such as no lost elements or
 * unique ids, without searching for an order of the operations.
 */
import type { History, Recorded, Verdict } from "#consistency"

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
  readonly check: (history: History<Input>) => { readonly exercised: number; readonly violations: readonly WorkloadViolation[] }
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
