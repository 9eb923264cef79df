/**
 * A run as an animation of the cluster view, for exported pages. It slows down for new kinds of events, and ends at the first violation.
 * The run is simulated incrementally, and frames are available as far as it has got.
 */
import { type FormattableRun, type Input, type InvariantResult, inPart, Run, type RunResult, type Scenario } from "#run"
import { type ViolationInfo, violationsOf } from "../session/invariant-status.ts"
import { Snapshots } from "../session/snapshots.ts"
import type { NodeView, View } from "../session/view.ts"
import type { Canvas } from "../terminal/canvas.ts"
import { SlowMotion } from "./slow-motion.ts"
import { Stage } from "./stage.ts"

/** The duration of a frame, in milliseconds. */
export const frameMillis = 1000 / 30
/** The maximum number of frames. A longer run jumps to its end. */
const maxFrames = 90 * 30

/** The speed of a still frame, in microseconds per second. It is so low that nothing is highlighted as new. */
const stillRate = 1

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
  /** An earlier film whose layout is reused if it has the same nodes. */
  readonly after?: Film | undefined
}

const forever = { micros: Number.POSITIVE_INFINITY, entries: Number.POSITIVE_INFINITY }

export class Film {
  readonly stage: Stage
  readonly #run: Run
  readonly #snapshots: Snapshots
  readonly #frames: Frame[] = []
  readonly #slowMotion: SlowMotion
  readonly #about: readonly string[]
  #from: number | undefined
  #index: number | undefined
  #result: RunResult | undefined
  /** The first violation of an invariant of interest, or else of any invariant. */
  violation: ViolationInfo | undefined

  constructor(scenario: Scenario, input: Input, { from, about = scenario.about, after }: FilmOptions = {}) {
    const run = new Run(scenario, input, { haltAtViolation: true })
    const { nodeInfos, trace } = run
    const describable: FormattableRun = { scenario, input, world: { nodes: nodeInfos }, trace }
    this.#run = run
    this.#snapshots = new Snapshots(run, forever)
    this.#from = from
    this.#about = about
    this.stage = Stage.of({ run, describable, scenario, dryRunInput: input }, after?.stage)
    this.#slowMotion = new SlowMotion(run.world.transport, this.stage, () =>
      this.violation === undefined ? "break" : "next",
    )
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

  /** Creates the frames for the part of the run that has been simulated. */
  #createFrames(): void {
    const { trace } = this.#run
    const until = this.#until
    this.#from = this.opening
    let at = this.#frames.at(-1)?.at ?? this.#from
    // The trace must have passed the start, or the index would point at earlier entries.
    if (at >= until) return
    this.#index ??= trace.since(at + 1)
    while (at < until && this.#frames.length < maxFrames) {
      const passed = this.#slowMotion.through(trace, this.#index, at, frameMillis)
      at = Math.min(until, at + passed.micros)
      this.#index = passed.index
      this.#frames.push({ at, rate: this.#slowMotion.rate })
    }
  }

  /** The number of available frames, and whether the film is complete. */
  get frames(): { readonly count: number; readonly isWhole: boolean } {
    this.#createFrames()
    return { count: this.#frames.length, isWhole: this.violation !== undefined || this.#result !== undefined }
  }

  frame(index: number): Frame {
    const { count, isWhole } = this.frames
    if (isWhole && index >= count - 1) return { at: this.#until, rate: stillRate }
    return this.#frames[index] ?? { at: this.#frames.at(-1)?.at ?? this.opening, rate: stillRate }
  }

  /** Returns the index of the first frame at or after a time, or else of the last frame. */
  indexAt(at: number): number {
    const { count } = this.frames
    const index = this.#frames.findIndex((each) => each.at >= at)
    return index < 0 ? Math.max(0, count - 1) : index
  }

  /** The indexes of the frames in which a fault starts or ends. */
  get faultIndexes(): readonly number[] {
    return this.#snapshots.marks.flatMap(({ what, at }) =>
      what === "calm" || at > this.#until ? [] : this.indexAt(at),
    )
  }

  #viewAt(at: number): View {
    return this.#snapshots.at(this.#run.trace.since(at + 1), at)
  }

  nodesAt(at: number): readonly NodeView[] {
    return this.#viewAt(at).nodes
  }

  /** Paints a frame. `selected` is the index of the selected node, or -1. */
  paint(canvas: Canvas, { at, rate }: Frame, selected = -1): void {
    const view = this.#viewAt(at)
    this.stage.paint(canvas, { view, rate, selected, link: undefined, before: undefined })
  }
}
