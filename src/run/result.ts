/** What a run comes to. */
import type { Invariant, Margin, Verdict, Violation } from "#consistency"
import type { Figure } from "#kit"
import type { Trace } from "#sim"
import type { Fault } from "#world"
import type { Input } from "./input/input.ts"
import type { Scenario } from "./scenario/scenario.ts"

export interface InvariantResult {
  readonly name: string
  readonly part: string
  readonly kind: Invariant["kind"]
  readonly description: string
  readonly verdict: Verdict
  /** How often the invariant was put to the test. */
  readonly exercised: number
  readonly violation?: Violation & { readonly at: number; readonly entry: number }
  /** Set for a violation under faults that the design does not tolerate: the faults that exceed its budget. */
  readonly untolerated?: readonly Fault[]
  /** When the invariant was first put to the test. */
  readonly tested?: { readonly at: number; readonly entry: number }
  /** Why the verdict is unknown, or what an `eventually` still waited for. */
  readonly waits?: string
  /** The nearest that it came to being broken, where its judge can say. */
  readonly closest?: Margin
}

/** Whether a run ended by something that cannot be simulated, or that never ends, rather than by a verdict. */
export const isMistaken = ({ outcome, verdict }: Pick<RunResult, "outcome" | "verdict">): boolean =>
  outcome === "escape" ||
  outcome === "budget" ||
  ((outcome === "quiescent" || outcome === "defect") && verdict !== "violated")

/** Whether an error ended a run. Unlike `isMistaken`, this includes a defect that is reported as a violation. */
export const endedInError = (result: Pick<RunResult, "outcome" | "verdict">): boolean =>
  result.outcome === "defect" || isMistaken(result)

/** A result that cannot be trusted: what held becomes unknown, and `why` is the reason. Violations stay. */
export const withoutVerdict = (result: RunResult, why: string): RunResult => ({
  ...result,
  verdict: result.verdict === "holds" ? "unknown" : result.verdict,
  invariants: result.invariants.map((each) =>
    each.verdict === "holds" ? { ...each, verdict: "unknown", waits: `not checked: ${why}` } : each,
  ),
})

/** The invariant that broke first. */
export const firstViolated = ({ invariants }: RunResult): InvariantResult | undefined =>
  invariants
    .filter(({ verdict }) => verdict === "violated")
    .sort((a, b) => (a.violation?.entry ?? 0) - (b.violation?.entry ?? 0))[0]

/** How a run ended: all was said, time was up, nobody could go on, too much happened, something was our mistake, or somebody stopped it. */
export type RunOutcome = "done" | "horizon" | "quiescent" | "budget" | "escape" | "defect" | "stopped"

export interface RunResult {
  readonly scenario: Scenario
  readonly input: Input
  readonly outcome: RunOutcome
  /** What was our mistake, in one line; or who waits where in a deadlock. */
  readonly defect?: string
  readonly digest: string
  readonly events: number
  readonly virtualMicros: number
  readonly wallMillis: number
  readonly verdict: Verdict
  readonly invariants: readonly InvariantResult[]
  /** How many faults of each kind changed something. */
  readonly faultsFired: Readonly<Record<string, number>>
  /** How many of the input's operations the clients started, and how many of those succeeded. */
  readonly calls: { readonly started: number; readonly succeeded: number }
  readonly figures: readonly Figure[]
  readonly trace: Trace
  /** What a `drop` fault calls the message with a number, the `n` of its entries. */
  readonly keyOf: (message: number) => string | undefined
  readonly world: { readonly nodes: readonly NodeInfo[] }
}

/** A node or client, as its run set it up. */
export interface NodeInfo {
  readonly id: string
  readonly region: string
  readonly role: string
  readonly client: boolean
  readonly part: string
}
