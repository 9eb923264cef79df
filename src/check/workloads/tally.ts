/**
 * What a service promises of all its answers together, where no order of operations is asked for: that nothing is lost, that
 * sums are right, that ids are unique. One pass over a history tells.
 */
import type { History, Recorded, Verdict } from "#consistency"

/** A promise that was not kept, and the operations that show it by themselves. */
export interface WorkloadViolation {
  /** Such as `lost element`. */
  readonly name: string
  readonly operations: readonly Recorded[]
  /** A sentence for each step of the argument; operations are called by `nameOf`. */
  readonly because: readonly string[]
}

export interface Workload<Input> {
  /** What is promised, as one sentence without its full stop. */
  readonly guarantee: string
  /** What was broken, the gravest first, and how many answers were put to the test. */
  readonly check: (history: History<Input>) => { readonly exercised: number; readonly breaches: readonly WorkloadViolation[] }
  readonly format: (operation: Recorded<Input>) => string
}

export interface WorkloadResult {
  readonly verdict: Verdict
  readonly exercised: number
  readonly violations: readonly WorkloadViolation[]
}

/** Judges a history. Throws where the evidence does not show by itself what it is said to show, which is our defect. */
export const checkWorkload = <Input>(tally: Workload<Input>, history: History<Input>): WorkloadResult => {
  const { exercised, breaches: violations } = tally.check(history)
  const [gravest] = violations
  if (gravest === undefined) return { verdict: exercised === 0 ? "unknown" : "holds", exercised, violations }
  const evidence = new Set<unknown>(gravest.operations)
  const alone = tally.check(history.filter((operation) => evidence.has(operation)))
  if (!alone.breaches.some(({ name }) => name === gravest.name)) {
    throw new Error(`the evidence for a ${gravest.name} shows none`)
  }
  return { verdict: "violated", exercised, violations }
}

/** How an operation is called in an argument: by its process and its id. */
export const nameOf = ({ process, id }: Recorded): string => `${process} (${id})`

export const isOk = ({ outcome }: Recorded): boolean => outcome._tag === "ok"
export const isRefused = ({ outcome }: Recorded): boolean => outcome._tag === "refused"
export const responseOf = ({ outcome }: Recorded): unknown => (outcome._tag === "ok" ? outcome.value : undefined)

/** When something was known to have happened. */
export const knownAt = ({ outcome, returnedAt }: Recorded): number =>
  outcome._tag === "ok" ? returnedAt : Number.POSITIVE_INFINITY

/** Judges each of several objects by itself. */
export const byKey =
  <Input extends { readonly key?: string }>(judge: Workload<Input>["check"]): Workload<Input>["check"] =>
  (history) => {
    const judged = [...Map.groupBy(history, ({ input }) => input.key).values()].map(judge)
    return {
      exercised: judged.reduce((sum, { exercised }) => sum + exercised, 0),
      breaches: judged.flatMap(({ breaches }) => breaches),
    }
  }
