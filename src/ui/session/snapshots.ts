/**
 * Periodic snapshots of a run's `ClusterView`, so that showing any time replays only the entries since one. Snapshots and entries older
 * than a window are dropped, and recomputed on demand. What the timeline shows is collected here too.
 */

import { chunkRows, type Entry, Kind, type Trace, type TraceRecovery } from "#simulator/kernel"
import { type Input, Run } from "#simulator/run"
import { crossingSeconds, RunBoard } from "#ui/board"
import { ClusterView } from "./cluster-view.ts"

/**
 * The rerun that recovers dropped history advances synchronously by at most this many microseconds. Longer gaps show a progress bar.
 */
const maxSyncMicros = 10_000_000

/** The rerun advances in slices of this many microseconds, so that old entries are dropped as it goes. */
const slice = 100_000

/**
 * Recovers dropped history by running the same input again. The second run keeps its own window of snapshots and restarts only for
 * times before that window, so stepping backwards does not restart it at each step.
 */
class HistoryRerun implements TraceRecovery {
  readonly #run: Run
  readonly #follow: (run: Run) => Snapshots
  #rerun: Snapshots | undefined
  #input: Input | undefined

  constructor(run: Run, follow: (run: Run) => Snapshots) {
    this.#run = run
    this.#follow = follow
  }

  /** The second run, if one has been needed. */
  get run(): Run | undefined {
    return this.#rerun?.run
  }

  /** Returns the second run. Restarts it if the input changed or it has dropped the requested data. */
  #rerunUnless(hasDropped: (again: Snapshots) => boolean): Snapshots {
    const { scenario, input } = this.#run
    if (this.#rerun === undefined || this.#input !== input || hasDropped(this.#rerun)) {
      this.#input = input
      this.#rerun?.run.stop()
      // Skip the invariants, whose results are already known.
      this.#rerun = this.#follow(new Run(scenario, input, { only: "", digest: false, metrics: false }))
    }
    return this.#rerun
  }

  /** Advances the second run until it reaches the time `until`, has `entries` entries, or ends. */
  #advance(again: Snapshots, until: number, entries: number): Snapshots {
    const { run, trace } = again
    while (run.now < until && trace.length < entries && !run.ended) {
      run.advance(Math.min(until, run.now + slice))
      again.follow()
    }
    return again
  }

  entry(index: number): Entry {
    const again = this.#rerunUnless(({ trace }) => index < trace.length && !trace.keeps(index))
    return this.#advance(again, Number.POSITIVE_INFINITY, index + 1).trace.entry(index)
  }

  since(at: number): number {
    const again = this.#rerunUnless(({ from }) => from.index > 0 && at <= from.at)
    return this.#advance(again, at, Number.POSITIVE_INFINITY).trace.since(at)
  }

  keptBefore(index: number): number {
    const trace = this.#rerun?.trace
    return trace !== undefined && index <= trace.length ? trace.keptBefore(index) : index
  }

  /** Returns snapshots that cover the first `index` entries. */
  after(index: number): Snapshots {
    const again = this.#rerunUnless(({ from }) => index < from.index)
    return this.#advance(again, Number.POSITIVE_INFINITY, index)
  }

  /** Returns the second run's snapshots if they are too far behind `at` to catch up synchronously. They also cover entry `index`. */
  missing(at: number, index: number): Snapshots | undefined {
    const again = this.#rerunUnless(({ from }) => from.index > 0 && (at < from.at || index < from.index))
    return at - again.run.now > maxSyncMicros ? again : undefined
  }
}

/** The fewest entries between two snapshots. */
const minInterval = chunkRows / 2
/** The most values of the boards that snapshots copy for each entry. */
const valuesPerEntry = 4

/** The history to keep: at least the last `micros` microseconds, and at least `entries` entries. */
export interface HistoryWindow {
  readonly micros: number
  readonly entries: number
}

const defaultWindow: HistoryWindow = { micros: 120_000_000, entries: 16 * chunkRows }

/** A rerun that must advance to `until` before a position can be shown. */
export interface PendingRerun {
  readonly snapshots: Snapshots
  readonly until: number
}

const faultEntryKinds = new Set<number>([Kind.fault, Kind.heal, Kind.crash, Kind.stopped, Kind.damage])

/** The start or the end of a fault. */
export interface FaultMarker {
  readonly what: "fault" | "heal"
  readonly at: number
}

/** The colour of the tally's worst term, from a time in microseconds on. */
export interface TallyColour {
  readonly at: number
  readonly tone: RunBoard["health"]
}

/** How often the tally is sampled within the length of the timeline. */
const samples = 100

/** At the normal speed, a script takes at most this many wall seconds. */
const maxScriptSeconds = 45

export class Snapshots {
  readonly run: Run
  readonly #window: HistoryWindow
  readonly #history: HistoryRerun
  readonly #kept: ClusterView[] = []
  readonly #marks: FaultMarker[] = []
  readonly #faultEntries: number[] = []
  /** The entries between two snapshots. It grows with the board, so that snapshots cost a bounded time and space for each entry. */
  #interval = minInterval
  #head: ClusterView
  #lastView: ClusterView | undefined
  readonly #scriptEnd: number
  readonly moods: TallyColour[] = []
  #nextSample = 0
  /** The times of all captions so far, in order. */
  readonly captionTimes: number[] = []

  /** `scriptEnd` is the normal length of the run in microseconds, which sets the scale of its timeline and its speed. */
  constructor(run: Run, scriptEnd: number, window: HistoryWindow = defaultWindow) {
    this.run = run
    this.#scriptEnd = Math.max(1000, scriptEnd)
    this.#window = window
    this.#history = new HistoryRerun(run, (again) => new Snapshots(again, scriptEnd, window))
    run.trace.recall = this.#history
    run.world.transport.details.recall = () => this.#history.run?.world.transport.details
    this.#head = new ClusterView(run.nodeInfos, RunBoard.of(run), run.world.transport)
    this.#kept.push(this.#head.copy())
  }

  /** The normal speed, in virtual microseconds per wall second. */
  get pace(): number {
    const { crossing } = this.#head.board
    return Math.max(crossing / crossingSeconds, this.#scriptEnd / maxScriptSeconds)
  }

  /** The end of a timeline that includes a time. It doubles when the run reaches it, so that nothing moves in between. */
  horizon(at: number): number {
    return this.#scriptEnd * 2 ** Math.max(0, Math.ceil(Math.log2(at / this.#scriptEnd)))
  }

  /** The view at the latest time. */
  get head(): ClusterView {
    return this.#head
  }

  /** The oldest snapshot in memory. */
  get from(): ClusterView {
    return this.#kept[0] as ClusterView
  }

  get trace(): Trace {
    return this.run.trace
  }

  /** The trace indexes of all faults, heals, crashes, stops and disk damage so far, in order. */
  get faultEntries(): readonly number[] {
    return this.#faultEntries
  }

  /** The timeline marks so far, in order. */
  get marks(): readonly FaultMarker[] {
    return this.#marks
  }

  /** Processes the entries that were added since the last call. */
  follow(): void {
    const { trace, now } = this.run
    while (this.#head.index < trace.length) {
      const entry = trace.entry(this.#head.index)
      this.#sample(entry.at)
      this.#head.see(entry)
      this.#note(entry)
      if (this.#head.index % this.#interval !== 0) continue
      const size = { values: 0 }
      this.#kept.push(this.#head.copy(size))
      while (this.#interval * valuesPerEntry < size.values) this.#interval *= 2
      this.#forget()
    }
    this.#sample(now)
    this.#head.reach(now)
  }

  /** The snapshots at which the kept history can begin. */
  get #atChunkStarts(): readonly ClusterView[] {
    return this.#kept.filter(({ index }) => index % chunkRows === 0)
  }

  /** Drops whole trace chunks that are older than the window. */
  #forget(): void {
    const { micros, entries } = this.#window
    for (;;) {
      const [, second, third] = this.#atChunkStarts
      if (!second || !third || this.#head.index - second.index < entries || third.at >= this.#head.at - micros) break
      this.#kept.splice(0, this.#kept.indexOf(second))
    }
    this.trace.forget(this.from.index, this.from.entries)
    this.run.world.transport.details.forget(this.from.oldestMessage)
  }

  /** Returns the rerun that is needed before the time `at` and the entry `index` can be shown, if any. */
  missing(at: number, index = Number.POSITIVE_INFINITY): PendingRerun | undefined {
    // Count the oldest chunk in memory as missing, because the trace panel also reads the entries before a position.
    const first = this.#atChunkStarts[1] ?? this.from
    if (this.from.index === 0 || (at >= first.at && index >= first.index)) return undefined
    const until = Math.min(at, first.at)
    const snapshots = this.#history.missing(until, index)
    return snapshots && { snapshots, until }
  }

  /** Returns the view after `index` entries, at a time no earlier than the last of them. It is valid until the next call. */
  at(index: number, instant: number): ClusterView {
    const { from: oldest, trace } = this
    if (index < oldest.index) return this.#history.after(index).at(index, instant)
    const lastView = this.#lastView
    const near =
      lastView !== undefined &&
      lastView.index <= index &&
      index - lastView.index < this.#interval &&
      lastView.at <= instant
    const from = near ? lastView : (this.#kept.findLast((view) => view.index <= index) ?? oldest).copy()
    while (from.index < index) from.see(trace.entry(from.index))
    from.reach(instant)
    this.#lastView = from
    return from
  }

  /** Samples the tally at fixed times before `until`, so that the timeline does not depend on the speed. */
  #sample(until: number): void {
    for (let at = this.#nextSample; at < until; at += Math.ceil(this.horizon(at) / samples)) {
      this.#head.reach(Math.max(at, this.#head.at))
      const tone = this.#head.board.health
      if (tone !== this.moods.at(-1)?.tone) this.moods.push({ at, tone })
      this.#nextSample = at + Math.ceil(this.horizon(at) / samples)
    }
  }

  #note({ at, index, kind }: Entry): void {
    if (kind === Kind.fault || kind === Kind.heal)
      this.#marks.push({ what: kind === Kind.fault ? "fault" : "heal", at })
    if (faultEntryKinds.has(kind)) this.#faultEntries.push(index)
    const isNews = this.#head.requests.step?.index === index || this.#head.board.captions.at(-1)?.at === at
    if (isNews && this.captionTimes.at(-1) !== at) this.captionTimes.push(at)
  }
}
