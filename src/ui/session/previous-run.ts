/** The previous run, kept for comparison after the user changes the past or the design. It finds where the two runs diverge. */
import { inPart, type Run } from "#run"
import type { Mark, PendingRerun, Snapshots } from "./snapshots.ts"
import type { NodeView, View } from "./view.ts"

/** The previous run at the displayed time of the current run. */
export interface PreviousRunView {
  readonly run: Run
  /** The time at which the runs diverge, in microseconds. Undefined while they are identical. */
  readonly divergedAt: number | undefined
  /** The latest time of the previous run. */
  readonly head: number
  /** The previous run's view at the same time. Undefined if it did not get that far, or has not diverged. */
  readonly view: View | undefined
  readonly activity: Snapshots["activity"]
  /** The previous run's timeline marks, and the time of each of its violations. */
  readonly marks: readonly Mark[]
  readonly violatedAt: ReadonlyMap<string, number>
}

/** Whether a node's health, role or term differs between two runs. */
export const differs = (here: NodeView, there: NodeView | undefined): boolean =>
  there !== undefined &&
  (here.health !== there.health ||
    here.picture?.role !== there.picture?.role ||
    here.picture?.term !== there.picture?.term)

export class PreviousRun {
  readonly #snapshots: Snapshots
  readonly #other: Run
  /** The number of entries known to be identical, and the time of divergence. */
  #shared: number
  #divergedAt: number | undefined

  /** The first `shared` entries of the two runs must be identical. */
  constructor(snapshots: Snapshots, other: Run, shared: number) {
    this.#snapshots = snapshots
    this.#other = other
    this.#shared = shared
  }

  /** Searches the entries that both runs have so far for the first difference. */
  compare(): void {
    const [there, here] = [this.#snapshots.trace, this.#other.trace]
    const end = Math.min(there.length, here.length)
    for (; this.#divergedAt === undefined && this.#shared < end; this.#shared++) {
      const [one, other] = [there.entry(this.#shared), here.entry(this.#shared)]
      const isSame =
        one.at === other.at &&
        one.kind === other.kind &&
        one.node === other.node &&
        one.peer === other.peer &&
        one.detail === other.detail
      if (!isSame) this.#divergedAt = Math.min(one.at, other.at)
    }
  }

  /** Returns the rerun that is needed before the previous run can be shown at `at`, if any. */
  missing(at: number): PendingRerun | undefined {
    return this.#isSeen(at) ? this.#snapshots.missing(at) : undefined
  }

  #isSeen(at: number): boolean {
    return this.#divergedAt !== undefined && at <= this.#snapshots.run.now
  }

  viewAt(at: number): PreviousRunView {
    this.compare()
    const { run, trace, activity, marks } = this.#snapshots
    return {
      run,
      divergedAt: this.#divergedAt,
      head: run.now,
      view: this.#isSeen(at) ? this.#snapshots.at(trace.since(at + 1), at) : undefined,
      activity,
      marks,
      violatedAt: new Map(
        run.invariants.flatMap(({ part, name, verdict, violation }) =>
          verdict === "violated" && violation !== undefined ? [[inPart(part, name), violation.at] as const] : [],
        ),
      ),
    }
  }
}
