/**
 * A session: a run under way, what the user has done to it, and the moment that is looked at.
 *
 * It knows no wall clock: `pass` says how much virtual time goes by. Looking back folds the snapshots; doing something else back
 * there plays the input again from its start, in slices, with what the user had done by then, because fibers cannot be copied.
 * Looking at what is so long ago that it was dropped does the same.
 * At every moment the session is an input, and playing that input headless leaves the same trace.
 */

import type { Design } from "#kit"
import type { Finding } from "#report"
import {
  type Describable,
  endedInError,
  type Input,
  type InvariantResult,
  inPart,
  nextOrdinal,
  Run,
  type RunResult,
  run,
  type Scenario,
} from "#run"
import type { Entry, Fault } from "#world"
import { type FaultAction, type FaultRequest, inputOf, planned } from "./actions.ts"
import { choicesApart, type DesignRun, type DesignRunLabel, labelRuns, sameDesign } from "./design-runs.ts"
import { Intercept, type PendingMessage } from "./intercept.ts"
import { type Break, breaksOf, type InvariantStatus, statusesOf } from "./invariant-status.ts"
import { breaksInTheEnd } from "./opening.ts"
import { type Beside, PreviousRun } from "./previous-run.ts"
import { Snapshots, type Window } from "./snapshots.ts"
import type { View } from "./view.ts"

export type { Break, FaultRequest, InvariantStatus }

/** A session that nobody ends is over after an hour of virtual time, in microseconds. */
const longest = 3_600_000_000

/** What broke less than this ago is what one looks at, in microseconds: a frame of a fast clock is as long. */
const justNow = 300_000

/** A run that is being played again up to an instant, and what comes after that. */
interface Task {
  readonly snapshots: Snapshots
  /** The run that it is played instead of. */
  readonly previous?: PreviousRun
  readonly until: number
  readonly why: string
  readonly afterwards: () => void
}

export interface SessionOptions {
  readonly seed?: number
  readonly design?: Design
  /** Instead of those of the story. */
  readonly faults?: readonly Fault[]
  /** Plays this input to its own end, instead of a story that is held open. */
  readonly input?: Input
  /**
   * For how long the story is held open, in microseconds: an hour where nobody says so. One that breaks something only once the
   * faults have stopped is held no longer than it is told.
   */
  readonly lasts?: number
  /** How much of the past is kept at hand. */
  readonly window?: Window
}

/** What a session ends in. */
export interface Ending {
  /** The run to remember: under the design that broke its invariant, if one did, else under the last one. */
  readonly result: RunResult
  readonly designRuns: readonly DesignRunLabel[]
  /** What the last design had different from that of the result. */
  readonly otherwise: Design
}

export class Session {
  readonly scenario: Scenario
  /** Whether the story is held open until somebody quits. */
  readonly open: boolean
  /** The input without what the user has done. */
  #origin: Input
  #actions: readonly FaultAction[] = []
  #run: Run
  #snapshots: Snapshots
  readonly #options: SessionOptions
  #task: Task | undefined
  #designRuns: readonly DesignRun[] = []
  /** The moment looked at: undefined for the latest one. */
  #glance: { readonly index: number; readonly at: number } | undefined
  /** Whether time goes by, and whether it goes back. */
  playing = true
  #backwards = false
  /** The run that was left for this one. */
  #previous: PreviousRun | undefined
  /** The link on which a person decides what becomes of each message. */
  #intercept: Intercept | undefined
  /** Where replaying stops, in microseconds. */
  #stopAt: number | undefined
  /** How many broken invariants have been noticed, and the one that was noticed last until somebody asks. */
  #noticed = 0
  #news: Break | undefined
  #breaks: readonly Break[] = []
  #judged: { readonly moment: readonly unknown[]; readonly results: readonly InvariantResult[] } | undefined
  #sayable: Describable | undefined
  #design: { readonly of: Run; readonly design: Design } | undefined
  /**
   * Sees what happens in the run that is shown as time goes by for the first time; where it says so, time goes no further at once.
   * Another run needs another one.
   */
  watches: ((entry: Entry) => boolean) | undefined
  /** Whether this is no longer the scenario as it is told, but what the user has made of it. */
  #changed: boolean

  constructor(scenario: Scenario, options: SessionOptions = {}) {
    this.scenario = scenario
    this.open = options.input === undefined
    this.#changed = (options.input ?? options.design ?? options.faults) !== undefined
    const { seed = 1, lasts = longest } = options
    const heldUntil = breaksInTheEnd(scenario) ? Math.min(lasts, scenario.story(seed).calmAt) : lasts
    const story = options.input ?? scenario.story(seed, heldUntil)
    const faults = options.faults ?? story.faults
    this.#origin = {
      ...story,
      design: { ...story.design, ...options.design },
      faults: this.open ? faults.map(planned) : faults,
    }
    this.#options = options
    this.#run = this.#start(this.#origin)
    this.#snapshots = new Snapshots(this.#run, options.window)
  }

  #start(input: Input): Run {
    const run = new Run(this.scenario, input, { haltAtViolation: true })
    run.awaits = (entry) => {
      const isNew = this.#run === run && this.watches?.(entry) === true
      return this.#intercept?.awaits(entry) === true || isNew
    }
    return run
  }

  // What there is to see

  /** The run that is shown. */
  get run(): Run {
    return this.#run
  }

  get snapshots(): Snapshots {
    return this.#snapshots
  }

  /** The story as it is told where nobody holds it open, or the input that is played. */
  get rehearsed(): Input {
    return this.open ? { ...this.scenario.story(this.#origin.seed), design: this.#origin.design } : this.#origin
  }

  /** What must be known of the run that is shown to say what happened in it. */
  get sayable(): Describable {
    const run = this.#run
    if (this.#sayable?.trace !== run.trace) {
      this.#sayable = {
        scenario: this.scenario,
        get input() {
          return run.input
        },
        world: { nodes: run.cast },
        trace: run.trace,
      }
    }
    return this.#sayable
  }

  /** The instant that has been reached, in microseconds. */
  get head(): number {
    return this.#run.now
  }

  /** The instant that is looked at. */
  get at(): number {
    return this.#glance?.at ?? this.head
  }

  /** How many entries of the trace have happened by the moment that is looked at. */
  get index(): number {
    return this.#glance?.index ?? this.#run.trace.length
  }

  get view(): View {
    return this.#glance === undefined ? this.#snapshots.head : this.#snapshots.at(this.#glance.index, this.#glance.at)
  }

  get mode(): "live" | "paused" | "past" | "replay" | "reverse" | "working" {
    if (this.#task !== undefined) return "working"
    if (this.playing && this.#backwards) return "reverse"
    if (this.#glance !== undefined) return this.playing ? "replay" : "past"
    return this.playing && !this.#run.ended ? "live" : "paused"
  }

  /** How far the playing again has come (0 to 1), and why it is done. */
  get progress(): { readonly share: number; readonly why: string } | undefined {
    const task = this.#task
    if (task === undefined) return undefined
    return { share: task.until === 0 ? 1 : task.snapshots.run.now / task.until, why: task.why }
  }

  /** Every choice of the design as it is played now. */
  get design(): Design {
    if (this.#design?.of !== this.#run) this.#design = { of: this.#run, design: designOf(this.#run) }
    return this.#design.design
  }

  /** The designs that this input was played under, the current one last. */
  get designRuns(): readonly DesignRun[] {
    return [...this.#designRuns, this.#designRun()]
  }

  #designRun(): DesignRun {
    const { about } = this.scenario
    const results = this.#results
    const broken = results.filter(({ verdict }) => verdict === "violated")
    const brokeAt = Math.min(...broken.map(({ violation }) => violation?.at ?? this.head))
    const isTested = results.some(
      ({ part, name, tested, kind }) =>
        about.includes(inPart(part, name)) && tested !== undefined && kind !== "eventually",
    )
    return {
      design: this.design,
      chosen: this.#origin.design,
      verdict: broken.length > 0 ? "violated" : isTested ? "holds" : "unknown",
      brokeAt: broken.length > 0 ? brokeAt : undefined,
      results,
    }
  }

  /** A broken invariant with all that a report of it needs. */
  finding(invariant: string): Finding {
    const input = this.inputAt(this.calmAt)
    return { scenario: this.scenario, input, result: { ...this.#whole.result(), input }, invariant }
  }

  /** The run with all its entries: a report reads them in any order. */
  get #whole(): Run {
    if (this.#snapshots.from.index === 0) return this.#run
    const run = new Run(this.scenario, this.#run.input)
    run.advance(this.head)
    return run
  }

  /** When faults stop if it is quit now. */
  get calmAt(): number {
    return nextMillisecond(this.head)
  }

  /** Every invariant as it stands in the run by now: put together once for each moment, since a frame asks several times. */
  get #results(): readonly InvariantResult[] {
    const run = this.#run
    const moment = [run, run.now, run.trace.length, run.ended] as const
    if (this.#judged === undefined || moment.some((each, nth) => each !== this.#judged?.moment[nth]))
      this.#judged = { moment, results: run.invariants }
    return this.#judged.results
  }

  /** Every invariant as it stood at the moment that is looked at, the broken ones first, then what the scenario is about. */
  get invariantStatuses(): readonly InvariantStatus[] {
    return statusesOf(this.#results, this.index, this.view.calm, this.scenario.about)
  }

  /** The invariants that have broken by the latest moment, in the order in which they did. */
  get breaks(): readonly Break[] {
    const broken = this.#results.filter(({ verdict }) => verdict === "violated")
    if (broken.length !== this.#breaks.length) this.#breaks = breaksOf(broken, this.#run.trace, this.#snapshots.befell)
    return this.#breaks
  }

  /** The invariant that broke since this was asked last: time has stopped there. */
  takeNews(): Break | undefined {
    const news = this.#news
    this.#news = undefined
    return news
  }

  /** The run that was left for this one, at the moment that is looked at; undefined where there is none. */
  get beside(): Beside | undefined {
    return this.#previous?.beside(this.at)
  }

  /** Forgets the run that was left for this one; says whether there was one. */
  forget(): boolean {
    const had = this.#previous !== undefined
    this.#previous = undefined
    return had
  }

  // Time

  /**
   * Lets so much virtual time go by (microseconds), or plays on what is being played again, with no more than so many events.
   * Where an invariant breaks meanwhile, time stops.
   */
  pass(micros: number, events = 50_000): void {
    if (this.#task !== undefined) this.#work(this.#task, events)
    else if (!this.playing) return
    else if (this.#backwards) this.#rewind(this.at - micros)
    else if (this.#glance !== undefined) this.#replay(this.at + micros)
    else this.#advance(this.head + micros, events)
  }

  #advance(until: number, events: number): void {
    this.#run.advance(until, events)
    this.#snapshots.follow()
    this.#notice()
  }

  #notice(): void {
    if (this.#intercept?.takeHeld() === true) this.playing = false
    const { breaks } = this
    const news = breaks.slice(this.#noticed).find((each) => this.#matters(each))
    this.#noticed = breaks.length
    if (news === undefined) return
    this.#news = news
    this.playing = false
  }

  /** A story is told for the sake of some invariants, and others that its design breaks as well do not interrupt it. */
  #matters({ name, entry }: Break): boolean {
    const { about, parts } = this.scenario
    if (about.includes(name)) return true
    // One failure often violates several invariants in turn. Only the first one after each action of the user pauses the run.
    const previous = this.breaks.findLast((each) => each.entry < entry)
    if (
      previous === undefined
        ? this.#changed || this.#actions.length > 0
        : this.#actions.some(({ at }) => at > previous.at)
    )
      return true
    // What any system must keep is no aside.
    return !Object.entries(parts).some(([as, { system }]) =>
      system.invariants.some((each) => inPart(as, each.name) === name),
    )
  }

  #replay(until: number): void {
    const stop = Math.min(until, this.#stopAt ?? this.head)
    if (stop < this.head) this.#look(stop)
    else this.live()
    if (this.#stopAt !== undefined && stop >= this.#stopAt) {
      this.#stopAt = undefined
      this.playing = false
    }
  }

  /** Lets time go back from the moment that is looked at, to the start. */
  reverse(): void {
    this.#stopAt = undefined
    this.playing = true
    this.#backwards = true
  }

  #rewind(until: number): void {
    this.#look(Math.max(0, until))
    if (until > 0) return
    this.playing = false
    this.#backwards = false
  }

  /** Looks at an instant, after all that happened in it. */
  #look(at: number): void {
    this.#once(at, () => {
      this.#glance = { index: this.#run.trace.since(at + 1), at }
    })
  }

  /**
   * Looks somewhere as soon as it can be seen: what was dropped is executed again first. It is at an instant, or shortly before
   * it, after so many entries.
   */
  #once(at: number, look: () => void, index?: number): void {
    const missing = this.#snapshots.missing(at, index) ?? this.#previous?.missing(at)
    if (missing === undefined) {
      look()
      return
    }
    this.#task = {
      ...missing,
      why: "rebuilding an earlier part of the run",
      afterwards: () => {
        this.#task = undefined
        this.#once(at, look, index)
      },
    }
  }

  /** Looks at the latest moment again. */
  live(): void {
    this.#backwards = false
    this.#once(this.head, () => {
      this.#glance = undefined
    })
  }

  /** Stops time, or lets it go on. */
  toggle(): void {
    this.playing = !this.playing
    this.#backwards = false
  }

  /** Looks at an instant, no later than the latest moment, and stops there. */
  seek(at: number): void {
    this.playing = false
    this.#backwards = false
    this.#stopAt = undefined
    if (at >= this.head) this.live()
    else this.#look(Math.max(0, at))
  }

  /** Looks so many entries of the trace further on, or further back, and stops there. */
  step(entries: number): void {
    this.playing = false
    this.#backwards = false
    this.#stopAt = undefined
    const { trace } = this.#run
    const index = Math.max(1, this.index + entries)
    if (index < trace.length) {
      const look = () => {
        this.#glance = { index, at: trace.entry(index - 1).at }
      }
      this.#once(this.at, look, index)
    } else if (this.#glance === undefined && entries > 0) this.#next()
    else this.live()
  }

  /** Lets the run itself take a step: as little as makes an entry. */
  #next(): void {
    const { trace } = this.#run
    const before = trace.length
    while (trace.length === before && !this.#run.ended) this.#run.advance(this.head + 1_000_000, 1)
    this.#snapshots.follow()
    this.#notice()
  }

  /** Looks at the next fault, cure or broken invariant after the moment looked at, or the one before; says whether there is one. */
  jump(direction: 1 | -1): boolean {
    const { index, at: now } = this
    // Whoever looks at the end sees what has just broken already.
    const isSeen = ({ at }: Break) => direction < 0 && now === this.head && now - at < justNow
    const breaks = this.breaks.filter((each) => !isSeen(each))
    const marks = [...this.#snapshots.marks, ...breaks].sort((a, b) => a.entry - b.entry)
    // One looks at a mark when it is the latest entry that has happened.
    const mark =
      direction > 0 ? marks.find(({ entry }) => entry >= index) : marks.findLast(({ entry }) => entry < index - 1)
    if (mark === undefined) return false
    const { at, entry } = mark
    this.playing = false
    this.#backwards = false
    this.#stopAt = undefined
    const look = () => {
      this.#glance = { index: entry + 1, at: this.#run.trace.entry(entry).at }
    }
    this.#once(at, look, entry + 1)
    return true
  }

  /** Plays a stretch of the past once more and stops at its end. */
  again(from: number, until: number): void {
    this.#look(Math.max(0, from))
    this.#stopAt = Math.min(until, this.head)
    this.playing = true
    this.#backwards = false
  }

  // Actions

  /** Lets a fault befall the moment that is looked at. */
  strike(request: FaultRequest): void {
    this.#from("inject the fault", () => {
      const at = this.head + 1
      const fault = planned({ ...request, id: `f${nextOrdinal(this.#run.input.faults)}`, at })
      this.#actions = [...this.#actions, { _tag: "struck", at, fault }]
      this.#run.inject(fault)
      this.#advance(at, Number.POSITIVE_INFINITY)
    })
  }

  /** Holds back every message on a link from now on, and stops time at each, so that a person can decide what becomes of it. */
  intercept(from: string, to: string): void {
    this.#intercept = new Intercept(this.#run, from, to)
    this.strike({ kind: "clog", target: this.#intercept.target })
  }

  /** Whether a person decides what becomes of messages. */
  get isIntercepting(): boolean {
    return this.#intercept?.clog(this.view) !== undefined
  }

  /** The message that has waited longest for a person's decision. */
  get pendingMessage(): PendingMessage | undefined {
    return this.#intercept?.pending(this.view, this.#run)
  }

  /** Lets all go that is held back, and decides no more. */
  letGo(): void {
    const clog = this.#intercept?.clog(this.view)
    this.#intercept = undefined
    if (clog !== undefined) this.heal([clog.id])
  }

  /** Ends faults that are in force at the moment that is looked at. One whose plan depends on its end cannot be ended early. */
  heal(ids: readonly string[]): void {
    this.#from("heal the fault", () => {
      const at = this.head + 1
      const { faults } = this.#run.input
      for (const id of ids) {
        const fault = faults.find((each) => each.id === id)
        if (fault === undefined || planned(fault) !== fault) continue
        this.#actions = [...this.#actions, { _tag: "healed", at, id }]
        this.#run.heal(id)
      }
      this.#advance(at, Number.POSITIVE_INFINITY)
    })
  }

  /** Plays the same input, with all that the user has done, under another design up to now. */
  redesign(design: Design): void {
    const before = this.#designRun()
    const origin = { ...this.#origin, design: { ...this.#origin.design, ...design } }
    this.#play(origin, this.#actions, this.head, "running the same faults with another design", () => {
      this.#changed = true
      this.playing = true
      this.#notice()
      this.#designRuns = [
        ...this.#designRuns.filter((designRun) => !sameDesign(designRun.design, before.design)),
        before,
      ].filter((designRun) => !sameDesign(designRun.design, this.design))
    })
  }

  /** Stops all faults at the moment that is looked at, and plays on to the end, where all is judged. */
  judge(): void {
    const calmAt = nextMillisecond(this.at)
    const known = new Set(this.breaks.map(({ name }) => name))
    const actions: readonly FaultAction[] = [
      ...this.#actions.filter(({ at }) => at <= this.at),
      { _tag: "calmed", at: calmAt },
    ]
    const { until } = inputOf(this.#origin, actions)
    this.#play(this.#origin, actions, until, "running to the end without faults", () => {
      this.#previous = undefined
      this.playing = false
      this.#news = this.breaks.find(({ name }) => !known.has(name))
      this.#noticed = this.breaks.length
    })
  }

  /** Gives up what is being played again; nothing has changed, but that time does not go back any more. */
  cancel(): void {
    if (this.#task !== undefined && this.#backwards) this.toggle()
    this.#task = undefined
  }

  /** Does something at the moment that is looked at: where that is past, what came after it is undone first. */
  #from(why: string, act: () => void): void {
    if (this.#glance === undefined) {
      act()
      return
    }
    const { at } = this.#glance
    const actions = this.#actions.filter((action) => action.at <= at)
    this.#play(this.#origin, actions, at, `rewinding to ${why}`, () => {
      this.#noticed = this.breaks.length
      // What other designs made of another past says nothing of this one.
      this.#designRuns = []
      act()
    })
  }

  #play(origin: Input, actions: readonly FaultAction[], until: number, why: string, after: () => void): void {
    const run = this.#start(inputOf(origin, actions))
    const snapshots = new Snapshots(run, this.#options.window)
    // What nobody has changed is the same.
    const shared = origin === this.#origin ? this.#run.trace.since(until + 1) : 0
    const previous = new PreviousRun(this.#snapshots, run, shared)
    this.#task = {
      snapshots,
      previous,
      until,
      why,
      afterwards: () => {
        this.#task = undefined
        this.#previous = previous
        this.#backwards = false
        this.#origin = origin
        this.#actions = actions
        this.#run = run
        this.watches = undefined
        this.#snapshots = snapshots
        this.#glance = undefined
        this.#stopAt = undefined
        this.#noticed = 0
        this.#breaks = []
        after()
      },
    }
  }

  #work({ snapshots, previous, until, afterwards }: Task, events: number): void {
    const { run } = snapshots
    const { simulation } = run.world
    const limit = simulation.events + events
    // An invariant that breaks on the way interrupts, and is noticed in the end.
    while (run.now < until && !run.ended && simulation.events < limit) run.advance(until, limit - simulation.events)
    previous?.compare()
    snapshots.follow()
    if (run.now >= until || run.ended) afterwards()
  }

  // The end

  /**
   * The same story under the next seed, where this one has been told and nobody has stopped it: none can go on for ever, since nodes
   * and judges remember every write.
   */
  get next(): Session | undefined {
    const { seed, design, calmAt } = this.#origin
    const isTold = this.open && this.#run.ended && this.head >= calmAt
    if (!isTold || !this.playing || this.#glance !== undefined || this.#task !== undefined) return undefined
    return new Session(this.scenario, { ...this.#options, seed: (seed + 1) >>> 0, design })
  }

  /** The input that this session is, if it is quit at an instant. */
  inputAt(calmAt: number): Input {
    const { input } = this.#run
    if (!this.open) return input
    const heldUntil = Math.min(calmAt, input.calmAt)
    const { operations, until } = this.scenario.story(this.#origin.seed, heldUntil)
    const faults = input.faults.filter(({ at }) => at < heldUntil)
    return { ...input, operations, faults, calmAt: heldUntil, until }
  }

  /**
   * Ends the session: faults stop at the next whole millisecond, and the calm is played headless. A session that plays
   * an input to its own end goes on to that.
   */
  end(): Ending {
    this.cancel()
    const calmAt = this.calmAt
    const designRuns = this.designRuns
    while (this.head < calmAt - 1 && !this.#run.ended) this.#run.advance(calmAt - 1)
    const input = this.inputAt(calmAt)
    if (this.open && !this.#run.ended && calmAt < this.#run.input.calmAt) this.#run.settle(calmAt)
    while (!this.#run.ended) this.#run.advance(this.#run.input.until)
    const result = { ...this.#run.result(), input }
    const broke = designRuns.findLast(({ verdict }) => verdict === "violated")
    // The current design was labelled before its run was played to the end, where it may have met an error.
    const labels = labelRuns(designRuns, this.scenario).map((label) =>
      endedInError(result) && label.current && label.verdict === "holds"
        ? { ...label, verdict: "unknown" as const }
        : label,
    )
    if (result.verdict === "violated" || broke === undefined) return { result, designRuns: labels, otherwise: {} }
    const { design } = this
    return {
      result: run(this.scenario, { ...input, design: broke.chosen }),
      designRuns: labels,
      otherwise: Object.fromEntries(
        choicesApart([design, broke.design]).map((choice) => [choice, design[choice] ?? ""]),
      ),
    }
  }
}

/** The next whole millisecond after an instant, in microseconds. */
const nextMillisecond = (at: number): number => (Math.floor(at / 1000) + 1) * 1000

const designOf = (run: Run): Design =>
  Object.fromEntries(
    run.parts.flatMap(({ as, design }) => Object.entries(design).map(([choice, value]) => [inPart(as, choice), value])),
  )
