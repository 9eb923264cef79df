/**
 * A run as an animation of its board, for exported pages. It ends at the first violation.
 * The run is simulated incrementally, and frames are available as far as it has got.
 */
import { type LayoutOptions, layOut, nodeAt } from "#board"
import { type Input, type InvariantResult, inPart, Run, type RunResult, type Scenario } from "#run"
import { paintBoards } from "../board.ts"
import { type ViolationInfo, violationsOf } from "../session/invariant-status.ts"
import { Snapshots } from "../session/snapshots.ts"
import type { View } from "../session/view.ts"
import type { Canvas, Rect } from "../terminal/canvas.ts"

/** The duration of a frame, in milliseconds. */
export const frameMillis = 1000 / 30
/** A film takes at most about this many wall seconds to the end of its faults. */
const maxSeconds = 20

/** The animation starts this many microseconds before the first event of interest. */
const leadMicros = 250_000

/** The time of a frame, and the speed in virtual microseconds per wall second. */
export interface Frame {
  readonly at: number
  readonly rate: number
}

interface FilmOptions {
  /** The start time in microseconds. The default is the value of `opening` when frames are first requested. */
  readonly from?: number
  /** The invariants of interest. By default they are the scenario's. */
  readonly about?: readonly string[]
}

const forever = { micros: Number.POSITIVE_INFINITY, entries: Number.POSITIVE_INFINITY }

export class Film {
  readonly #run: Run
  readonly #snapshots: Snapshots
  readonly #about: readonly string[]
  #from: number | undefined
  #result: RunResult | undefined
  /** The first violation of an invariant of interest, or else of any invariant. */
  violation: ViolationInfo | undefined

  constructor(scenario: Scenario, input: Input, { from, about = scenario.about }: FilmOptions = {}) {
    const run = new Run(scenario, input, { haltAtViolation: true })
    this.#run = run
    this.#snapshots = new Snapshots(run, input.calmAt, forever)
    this.#from = from
    this.#about = about
  }

  /** The run's result, or undefined until the run has ended. */
  get result(): RunResult | undefined {
    return this.#result
  }

  /** The latest simulated time, in microseconds. */
  get now(): number {
    return this.#run.now
  }

  /** The progress of the simulation, from 0 to 1. */
  get share(): number {
    return this.#result === undefined ? this.now / this.#run.input.until : 1
  }

  get cast(): Run["nodeInfos"] {
    return this.#run.nodeInfos
  }

  /** Simulates up to `events` more events. */
  make(events: number): void {
    if (this.#result !== undefined) return
    this.#run.advance(this.#run.input.until, events)
    this.#snapshots.follow()
    if (this.violation === undefined) this.#notice((name) => this.#about.includes(name))
    if (this.#run.ended) {
      if (this.violation === undefined) this.#notice(() => true)
      this.#result = this.#run.result()
    }
  }

  #notice(matters: (name: string) => boolean): void {
    const violated = ({ verdict, part, name }: InvariantResult) => verdict === "violated" && matters(inPart(part, name))
    const broken = this.#run.invariants.filter(violated)
    if (broken.length === 0) return
    this.violation = violationsOf(broken, this.#run.trace, this.#snapshots.faultEntries)[0]
  }

  /** The start time in microseconds: shortly before the first fault or the first evidence of the violation. */
  get opening(): number {
    if (this.#from !== undefined) return this.#from
    const { scenario, input, trace } = this.#run
    const evidence = (this.violation?.evidence ?? []).map((entry) => trace.entry(entry))
    const first = [...input.faults, ...evidence].reduce((min, { at }) => Math.min(min, at), Number.POSITIVE_INFINITY)
    const start = Number.isFinite(first) ? first : (scenario.opening?.at ?? 0)
    return Math.max(0, Math.round(Math.min(start, this.violation?.at ?? start) - leadMicros))
  }

  /** The time at which the film ends, as far as it is known. */
  get #until(): number {
    const { input, now } = this.#run
    return Math.min(this.violation?.at ?? input.calmAt, now)
  }

  /** The speed, in virtual microseconds per wall second. */
  get #rate(): number {
    return Math.max(this.#snapshots.pace, (this.#run.input.calmAt - this.opening) / maxSeconds)
  }

  /** The number of available frames, and whether the film is complete. */
  get frames(): { readonly count: number; readonly isWhole: boolean } {
    this.#from = this.opening
    const count = this.#until > this.#from ? this.#indexOf(this.#until) + 1 : 0
    return { count, isWhole: this.violation !== undefined || this.#result !== undefined }
  }

  #indexOf(at: number): number {
    return Math.max(0, Math.ceil(((at - this.opening) / this.#rate) * (1000 / frameMillis)))
  }

  frame(index: number): Frame {
    const rate = this.#rate
    return {
      at: Math.min(this.#until, this.opening + Math.ceil((Math.max(0, index) * rate * frameMillis) / 1000)),
      rate,
    }
  }

  /** Returns the index of the first frame at or after a time, or else of the last frame. */
  indexAt(at: number): number {
    return this.#indexOf(Math.min(at, this.#until))
  }

  /** The indexes of the frames in which a fault starts or ends. */
  get faultIndexes(): readonly number[] {
    return this.#snapshots.marks.flatMap(({ at }) => (at > this.#until ? [] : this.indexAt(at)))
  }

  viewAt(at: number): View {
    return this.#snapshots.at(this.#run.trace.since(at + 1), at)
  }

  #optionsAt(at: number, selected: string | undefined): LayoutOptions {
    return { selected, violation: at >= (this.violation?.at ?? Number.POSITIVE_INFINITY) ? this.violation : undefined }
  }

  /** Paints the board at a time. `selected` is the id of a node. */
  paint(canvas: Canvas, at: number, selected?: string): void {
    paintBoards(canvas, this.viewAt(at).boards, this.#optionsAt(at, selected))
  }

  /** Returns the id of the node at a cell of that picture, if there is one. */
  nodeAt({ x, y, width, height }: Rect, at: number, selected?: string): string | undefined {
    return nodeAt(layOut(this.viewAt(at).boards, width, height, this.#optionsAt(at, selected)), x, y)
  }
}
