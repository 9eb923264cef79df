/**
 * The previous of the run that was left behind when somebody went back, or took another design, and did something else: where it
 * parts from the run of now, and how things stood in it at the same moment.
 */
import { inPart, type Run } from "#run"
import type { Mark, Missing, Snapshots } from "./snapshots.ts"
import type { NodeView, View } from "./view.ts"

/** The first run beside the one of now, at one moment of both. */
export interface Beside {
  readonly run: Run
  /** The instant from which they differ, in microseconds; undefined as long as they do not. */
  readonly since: number | undefined
  /** How far the first run had come. */
  readonly head: number
  /** How it was at the same moment; undefined where it had not come so far. */
  readonly view: View | undefined
  readonly activity: Snapshots["activity"]
  /** What befell it, and which invariants broke when. */
  readonly marks: readonly Mark[]
  readonly broken: ReadonlyMap<string, number>
}

/** Whether a node's health or role is not what it is in the other run. */
export const differs = (here: NodeView, there: NodeView | undefined): boolean =>
  there !== undefined &&
  (here.health !== there.health ||
    here.picture?.role !== there.picture?.role ||
    here.picture?.term !== there.picture?.term)

export class PreviousRun {
  readonly #snapshots: Snapshots
  readonly #other: Run
  /** How many entries the two are known to share, and the instant at which they part. */
  #exportd: number
  #since: number | undefined

  /** The two runs are known to be the same for the first `shared` entries. */
  constructor(snapshots: Snapshots, other: Run, shared: number) {
    this.#snapshots = snapshots
    this.#other = other
    this.#exportd = shared
  }

  /** Looks for where the other run parts from this one, as far as both have come. */
  compare(): void {
    const [there, here] = [this.#snapshots.trace, this.#other.trace]
    const end = Math.min(there.length, here.length)
    for (; this.#since === undefined && this.#exportd < end; this.#exportd++) {
      const [one, other] = [there.entry(this.#exportd), here.entry(this.#exportd)]
      const isSame =
        one.at === other.at &&
        one.kind === other.kind &&
        one.node === other.node &&
        one.peer === other.peer &&
        one.detail === other.detail
      if (!isSame) this.#since = Math.min(one.at, other.at)
    }
  }

  /** What must be executed before it can be seen at an instant. */
  missing(at: number): Missing | undefined {
    return this.#isSeen(at) ? this.#snapshots.missing(at) : undefined
  }

  #isSeen(at: number): boolean {
    return this.#since !== undefined && at <= this.#snapshots.run.now
  }

  beside(at: number): Beside {
    this.compare()
    const { run, trace, activity, marks } = this.#snapshots
    return {
      run,
      since: this.#since,
      head: run.now,
      view: this.#isSeen(at) ? this.#snapshots.at(trace.since(at + 1), at) : undefined,
      activity,
      marks,
      broken: new Map(
        run.invariants.flatMap(({ part, name, verdict, violation }) =>
          verdict === "violated" && violation !== undefined ? [[inPart(part, name), violation.at] as const] : [],
        ),
      ),
    }
  }
}
