/**
 * Pieces of a batch, and their sum. A piece is all that is known of a stretch of its runs, whoever has played them: a process, a machine, a job
 * of a CI. Added up in the order of the runs, they come to what one process says, however the batch was cut.
 */
import { addTallies, type Discovery, distinct, emptyTally, type SweepOptions, type Swept } from "./sweep.ts"

export interface Piece {
  readonly from: number
  /** Where the next one begins. */
  readonly to: number
  readonly swept: Swept
}

/** What is known of a run that never came back. */
export const lostRun = (run: number, why: string): Piece => ({
  from: run,
  to: run + 1,
  swept: {
    tally: emptyTally,
    findings: [{ _tag: "defect", run, line: `run ${run} did not finish: ${why}`, hung: true }],
  },
})

/** Takes pieces in any order, and knows which run is missing. */
export class Sum {
  readonly #options: Pick<SweepOptions, "keepGoing" | "every">
  readonly #to: number
  /** Every run before this one is counted. */
  next: number
  #counted = emptyTally
  readonly #findings: Discovery[] = []
  /** Pieces that wait for one before them. */
  readonly #early = new Map<number, Piece>()
  /** What all pieces came to so far, also those that will not count. */
  tally = emptyTally
  /** The first finding of each kind so far. */
  distinct: readonly Discovery[] = []

  /** Of the runs from `from` to before `to`. */
  constructor(options: Pick<SweepOptions, "keepGoing" | "every">, from: number, to: number) {
    this.#options = options
    this.#to = to
    this.next = from
  }

  /** Before which run it ends, if nothing is found. */
  get end(): number {
    return Math.min(this.#to, this.tally.planned ?? Number.POSITIVE_INFINITY)
  }

  /** The run behind which nothing counts: the lowest with a finding. */
  get last(): number {
    const [first] = this.distinct
    const { keepGoing = false, every } = this.#options
    // Nothing can be planned by a story that never ends.
    const goesOn = keepGoing && !(every !== undefined && first?._tag === "defect" && first.hung)
    return goesOn || first === undefined ? Number.POSITIVE_INFINITY : first.run
  }

  /** Whether no other piece could change anything. */
  get isWhole(): boolean {
    return this.next >= this.end || this.next > this.last
  }

  /** A piece that comes twice counts once. */
  add(piece: Piece): void {
    if (piece.from < this.next || piece.from === piece.to || this.#early.has(piece.from)) return
    this.#early.set(piece.from, piece)
    this.tally = addTallies(this.tally, piece.swept.tally)
    this.distinct = distinct([...this.distinct, ...piece.swept.findings])
    while (!this.isWhole) {
      const next = this.#early.get(this.next)
      if (next === undefined) break
      this.#early.delete(this.next)
      this.#counted = addTallies(this.#counted, next.swept.tally)
      this.#findings.push(...next.swept.findings)
      this.next = next.to
    }
  }

  /** What one process would say; where runs are missing, what is known of the others. */
  get swept(): Swept {
    const { last } = this
    const early = [...this.#early.values()].filter(({ from }) => from <= last).sort((a, b) => a.from - b.from)
    return {
      tally: early.map(({ swept }) => swept.tally).reduce(addTallies, this.#counted),
      findings: [...this.#findings, ...early.flatMap(({ swept }) => swept.findings)].filter(({ run }) => run <= last),
    }
  }
}
