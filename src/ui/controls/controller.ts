/**
 * The controller of the terminal UI. It applies key presses to the session and the selection, and builds the `Scene` of each frame. It
 * never reads the wall clock: the caller passes the elapsed time to `frame`.
 */

import type { Design } from "#kit"
import { type Opening, run, type Scenario, tokenOfRun } from "#run"
import { isGrowing } from "../growing/game.ts"
import { detailOf, measuredIn } from "../pages/index.ts"
import { aboutInvariant } from "../pages/invariant.ts"
import { ownOf } from "../panels/system-pictures.ts"
import { everyPanel, type Hint, numberOf, type Own, type Scene, type TraceRow } from "../scene.ts"
import { labelRuns } from "../session/design-runs.ts"
import { asksForKey, openingOf } from "../session/opening.ts"
import { type Break, Session } from "../session/session.ts"
import type { Direction } from "../stage/geometry.ts"
import { Playback } from "../stage/playback.ts"
import { type Past, sequenceOfBreak, sequenceOfOperation } from "../stage/sequences.ts"
import { type Aim, Pace } from "../stage/slow-motion.ts"
import { Stage } from "../stage/stage.ts"
import type { ThemeName } from "../terminal/theme.ts"
import type { Commands } from "./commands.ts"
import { FaultActions } from "./fault-actions.ts"
import { bindingOf, bindings } from "./keys.ts"
import type { Choice, Menu } from "./menus.ts"
import { playable, type Recent, type Start } from "./menus.ts"
import { type Matter, Overlays, type Picked } from "./overlays.ts"
import { Selection } from "./selection.ts"
import type { Listing } from "./trace-list.ts"
import { Browse } from "./trace-list.ts"

/** The selectable speeds, in virtual seconds per wall second. */
const speeds = [1 / 8, 1 / 4, 1 / 2, 1, 2, 4, 8, 16, 32, 64]
const usualSpeed = speeds.indexOf(1)

/** The number of events to simulate in the first frame of a rerun. */
const firstSlice = 12_000

/** The target duration of later frames of a rerun, in milliseconds. It balances responsiveness and throughput. */
const busyMillis = 100

/** How long a toast is shown, in wall milliseconds. */
const toastMillis = 4000

/** One second, in microseconds. */
const second = 1_000_000

/** A playback in progress: its elapsed milliseconds, and whether the user is stepping through it. */
interface Playing {
  readonly playback: Playback
  /** The cluster view of the failed run, when another design is shown next to it. */
  readonly against?: Stage
  millis: number
  isStopped?: boolean
}

interface ControllerOptions {
  readonly session: Session
  readonly scenarios: readonly Scenario[]
  /** Earlier sessions, newest first. */
  readonly recent?: readonly Recent[]
  /** The time to open at, in microseconds. */
  readonly at?: number
  /** Copies text to the clipboard. */
  readonly copy?: (text: string) => void
  readonly theme?: (next: ThemeName) => void
  /** Turns mouse reporting on, or off so that the terminal can select text. */
  readonly mouse?: (isOn: boolean) => void
  /** Starts at constant speed instead of automatic slow motion. */
  readonly isSteady?: boolean
}

export class Controller implements Commands {
  session: Session
  readonly #options: ControllerOptions
  #speed = usualSpeed
  readonly selection = new Selection()
  readonly faultActions = new FaultActions(this)
  readonly browse = new Browse()
  readonly #overlays = new Overlays()
  /** The time at which the session opened. Undefined if the caller chose the time. */
  #opensAt: number | undefined
  /** The violation that is being shown, and the latest one that was shown. */
  #broken: Break | undefined
  #lit: Break | undefined
  #playing: Playing | undefined
  /** The latest playback of a violation, and the one to show side by side when a rerun with another design finishes. */
  #told: { readonly playback: Playback; readonly stage: Stage } | undefined
  #next: { readonly playback: Playback; readonly stage: Stage } | undefined
  #toast: { readonly words: string; readonly tone: "ok" | "warn" | "bad"; until: number } | undefined
  /** Keys that were pressed during a rerun. They are handled when it finishes. */
  readonly #waiting: string[] = []
  #wall = 0
  #slow: number | undefined
  #slice = firstSlice
  #recent: readonly Choice<Start>[] | undefined
  #theme: ThemeName = "dark"
  #hasMouse = true
  #stage: Stage
  /** The automatic speed controls for live time and for replaying the past. */
  #pace: Pace
  #pastPace: Pace | undefined
  /** Whether the speed is constant instead of automatic. */
  #isSteady: boolean
  /** Whether the user has quit. "keep" leaves the last frame in the terminal. */
  left: "no" | "quit" | "keep" = "no"
  /** The scenario that the user switched to, if it has its own UI. */
  elsewhere: Scenario | undefined

  constructor(options: ControllerOptions) {
    this.#options = options
    this.session = options.session
    this.#stage = Stage.of(options.session)
    this.#pace = this.#paceOf()
    this.#isSteady = options.isSteady === true
    this.#begin(options.at)
  }

  /** Runs to the scenario's opening and pauses. With `at`, runs to that time instead, past any violations. */
  #begin(at?: number): void {
    const { session, selection } = this
    const { selects, ...opening } = this.#opening
    // Nodes boot in the first microsecond.
    const opens = at ?? Math.max(1, opening.at)
    while (session.head < opens && !session.run.ended && (session.playing || at !== undefined)) {
      session.playing = true
      session.pass(opens - session.head)
    }
    session.playing = false
    this.#opensAt = at === undefined ? session.head : undefined
    const [own] = this.own()
    selection.selectChief(session.view.nodes, session.run.parts[0]?.as)
    selection.turnTo(own?.isMap === true ? own.panel : "stage")
    if (selects !== undefined) selection.select(selects, session.view)
    this.notice()
    // Skip the playback of an earlier violation, so that the user sees the requested time.
    if (at !== undefined && (this.#lit?.at ?? at) < at - second / 500) this.#goOn()
  }

  get isOpening(): boolean {
    return this.session.mode === "paused" && this.session.head === this.#opensAt
  }

  get #opening(): Opening {
    const { scenario, run } = this.session
    return openingOf(scenario, run.input.faults)
  }

  // Frames

  /** Advances by `millis` of wall time. Returns whether the scene changed. */
  frame(millis: number): boolean {
    const { session } = this
    if (session.watches === undefined) this.#watch()
    this.#wall += millis
    const before = this.#stamp()
    if (session.mode === "working") {
      session.pass(0, this.#slice)
      this.#slice = Math.max(firstSlice / 4, Math.round(this.#slice * (millis < busyMillis ? 1.5 : 0.7)))
    } else if (this.#playing !== undefined) this.#playBack(this.#playing, millis)
    else this.#pass(Math.min(millis, 100))
    this.notice()
    if (session.mode !== "working" && this.#next !== undefined) this.#compare()
    this.#beginAgain()
    if (session.mode !== "working") for (const key of this.#waiting.splice(0)) this.press(key)
    if (this.#toast !== undefined && this.#wall >= this.#toast.until) this.#toast = undefined
    return this.#stamp() !== before
  }

  /** The speed multiplier that the user selected. */
  get #factor(): number {
    return speeds[this.#speed] ?? 1
  }

  /** The current speed, in virtual microseconds per wall second. */
  get #rate(): number {
    const { mode } = this.session
    if (this.#playing !== undefined) return this.#playing.playback.after(this.#playing.millis).rate
    if (this.#isSteady || mode === "reverse") return this.#factor * second
    return this.#factor * (mode === "replay" ? (this.#pastPace ?? this.#pace) : this.#pace).rate
  }

  #paceOf(): Pace {
    const { session } = this
    const { expects, about } = session.scenario
    const { calmAt } = session.rehearsed
    const aim = (): Aim => {
      // Do not fast-forward while the scenario waits for the user to press a key.
      if (!this.faultActions.struck && asksForKey(this.#opening)) return "nowhere"
      if (expects === "violated" && !session.breaks.some(({ name }) => about.includes(name))) return "break"
      // Nothing new happens after the script has ended.
      return session.at < calmAt ? "next" : "nowhere"
    }
    return new Pace(session.run.world.transport, this.stage, aim)
  }

  /** Converts wall milliseconds to virtual microseconds at the current speed. */
  #microsIn(millis: number): number {
    const { session } = this
    if (this.#isSteady || session.mode === "reverse") return (this.#rate * millis) / 1000
    if (session.mode !== "replay") {
      this.#pastPace = undefined
      return this.#factor * this.#pace.after(session.at, millis)
    }
    this.#pastPace ??= this.#paceOf()
    return this.#pastPace.through(session.run.trace, session.index, session.at, millis, this.#factor).micros
  }

  /** Restarts with the next seed when an open-ended session has ended. */
  #beginAgain(): void {
    const { next } = this.session
    if (next === undefined) return
    this.#enter(next)
    this.say(`the scenario has ended and restarts with seed ${next.run.input.seed}`)
  }

  /** Advances virtual time. If an intercepted message pauses the session, opens the delivery menu. */
  #pass(millis: number): void {
    const { session } = this
    const went = session.playing
    session.pass(went ? Math.round(this.#microsIn(millis)) : 0)
    if (went && !session.playing && session.pendingMessage !== undefined) this.open("delivery")
  }

  /** Whether an animation or background work needs more frames. */
  get moving(): boolean {
    const { mode } = this.session
    const time = mode === "live" || mode === "replay" || mode === "reverse" || mode === "working"
    const isTold = this.#playing === undefined || this.#playing.millis >= this.#playing.playback.millis
    return time || !isTold || this.#toast !== undefined || this.browse.searching
  }

  #stamp(): string {
    const { session } = this
    return `${this.#playing?.millis} ${session.at} ${session.index} ${session.mode} ${session.progress?.share ?? ""} ${this.#toast?.words ?? ""} ${this.browse.searching}`
  }

  /** Shows a newly violated invariant, if there is one. */
  notice(): void {
    const news = this.session.takeNews()
    if (news === undefined) return
    this.#lit = news
    this.#show(news)
    this.#overlays.close()
    this.browse.scroll = 0
  }

  /** The data from which playbacks are built. */
  get #past(): Past {
    const { session, stage } = this
    return { run: session.run, tokens: stage.tokens, view: session.view, befell: session.snapshots.befell }
  }

  /** Starts a playback in the cluster view. */
  #tell(playback: Playback, against?: Stage): void {
    this.#playing = { playback, millis: 0, ...(against !== undefined && { against }) }
    this.selection.zoomed = false
    this.selection.turnTo("stage")
  }

  /** Starts the playback of a violation. */
  #show(broken: Break): void {
    this.#broken = broken
    const playback = new Playback(sequenceOfBreak(this.#past, broken))
    this.#told = { playback, stage: this.stage }
    this.#tell(playback)
  }

  /** After a rerun with another design that holds, plays back the earlier violation side by side with it. */
  #compare(): void {
    const next = this.#next
    this.#next = undefined
    if (next === undefined || this.session.breaks.length > 0) return
    this.#tell(next.playback, next.stage)
    if (this.#playing !== undefined) this.#playBack(this.#playing, 0)
  }

  #playBack(playing: Playing, millis: number): void {
    if (playing.isStopped !== true) playing.millis = Math.min(playing.playback.millis, playing.millis + millis)
    this.session.seek(Math.round(playing.playback.after(playing.millis).at))
  }

  /** Ends the playback and returns to the latest time. */
  #goOn(): void {
    this.#broken = undefined
    this.#playing = undefined
    this.session.live()
  }

  /** Sets the frame rate to show in the header. Pass undefined when the terminal keeps up. */
  draws(fps: number | undefined): void {
    this.#slow = fps
  }

  // Keys

  press(key: string): void {
    if (this.browse.typing || this.#overlays.isOpen) {
      if (key === "ctrl+c") this.quit()
      else if (this.browse.typing) this.browse.type(key)
      else this.#pick(this.#overlays.press(key, this.#matter()))
      return
    }
    if (this.session.mode === "working") {
      if (key === "escape") this.session.cancel()
      else if (key === "q" || key === "Q" || key === "ctrl+c") bindingOf(key)?.act(this, key)
      else this.#waiting.push(key)
      return
    }
    const broken = this.#broken
    const binding = bindingOf(key)
    const playing = this.#playing
    if (playing !== undefined && key === "r") {
      this.#tell(playing.playback, playing.against)
      return
    }
    if (playing !== undefined && (key === "left" || key === "right")) {
      playing.millis = playing.playback.step(playing.millis, key === "left" ? -1 : 1)
      playing.isStopped = true
      this.#playBack(playing, 0)
      return
    }
    if (broken !== undefined && key === "e") {
      const standing = this.session.invariantStatuses.find(({ name }) => name === broken.name)
      if (standing !== undefined)
        this.#overlays.tell({ title: broken.name, lines: aboutInvariant(this.session, standing) })
      return
    }
    if (broken !== undefined || playing !== undefined) {
      this.#goOn()
      // Any key ends the playback. Space, enter, escape and unbound keys also resume the run; other keys run their command.
      if (binding === undefined || key === "space" || key === "enter" || key === "escape") {
        this.session.playing = true
        return
      }
    }
    if (binding === undefined) return
    const idle = binding.idle?.(this)
    if (idle === undefined) binding.act(this, key)
    else this.say(idle, "warn")
  }

  say(words: string, tone: "ok" | "warn" | "bad" = "ok"): void {
    this.#toast = { words, tone, until: this.#wall + toastMillis }
  }

  quit(keep = false): void {
    this.left = keep ? "keep" : "quit"
  }

  // Time

  toggle(): void {
    const { session } = this
    if (session.run.ended && session.mode === "paused") {
      this.say("the run has ended: rewind, or press p for another scenario", "warn")
      return
    }
    session.toggle()
  }

  step(entries: number): void {
    this.session.step(entries)
    this.browse.scroll = 0
  }

  shift(micros: number): void {
    const { session } = this
    const to = session.at + micros
    if (micros > 0 && session.mode === "paused") session.run.ended || this.#through(micros)
    else session.seek(to)
  }

  /** Advances a paused run by `micros` and pauses again. */
  #through(micros: number): void {
    const { session } = this
    session.playing = true
    session.pass(micros, Number.POSITIVE_INFINITY)
    session.playing = false
    this.notice()
  }

  scrub(direction: 1 | -1): void {
    const { session } = this
    session.seek(session.at + direction * Math.max(1000, Math.round(session.head / 20)))
  }

  jump(direction: 1 | -1): void {
    if (!this.session.jump(direction))
      this.say(
        direction > 0 ? "there is no later fault or violation" : "there is no earlier fault or violation",
        "warn",
      )
    this.browse.scroll = 0
  }

  seek(at: number): void {
    this.session.seek(at)
    this.browse.scroll = 0
  }

  live(): void {
    this.session.live()
    this.browse.scroll = 0
  }

  reverse(): void {
    if (this.session.at === 0) this.say("this is the start of the run", "warn")
    else this.session.reverse()
  }

  forget(): void {
    if (this.session.forget()) this.say("stopped comparing with the previous run")
    else this.say("there is no previous run: rewind and inject a fault to get one", "warn")
  }

  steady(): void {
    this.#isSteady = !this.#isSteady
    this.say(this.#isSteady ? "the speed is now constant" : "playback now slows down for new kinds of events")
  }

  faster(direction: 1 | -1): void {
    this.#speed = Math.min(speeds.length - 1, Math.max(0, this.#speed + direction))
  }

  again(): void {
    const { session } = this
    const selected =
      this.selection.focus === "trace" ? this.list().rows(session.index, 1, this.browse.scroll, nothing)[0] : undefined
    const way = selected && sequenceOfOperation(this.#past, selected.entry.index, (node) => this.stage.boxOf(node))
    if (way !== undefined) this.#tell(new Playback(way))
    else if (this.#lit !== undefined) this.#show(this.#lit)
    else session.again(session.at - second, session.at)
  }

  // Navigation

  /** Returns the system-specific panels. */
  own(): readonly Own[] {
    const { run, view } = this.session
    return ownOf({ parts: run.parts, pictures: run.parts.map(({ as }) => view.picture(as)) })
  }

  /** Focuses the panel with a given number, or the next or previous panel. */
  turn(to: string | 1 | -1): void {
    const selection = this.selection
    const own = this.own()
    if (typeof to === "number") selection.turnBy(to, own)
    else {
      const panel = everyPanel(own).find((each) => numberOf(each, own) === to)
      if (panel !== undefined) selection.turnTo(panel)
    }
    // Select a node of the part that the focused panel shows, so that fault keys apply to that part.
    const part = own.find(({ panel }) => panel === selection.focus)?.part
    if (part !== undefined && this.faultActions.node?.part !== part)
      selection.selectChief(this.session.view.nodes, part)
  }

  zoom(): void {
    this.selection.zoomed = !this.selection.zoomed
  }

  move(rows: number): void {
    const selection = this.selection
    const within = (place: number, length: number) => Math.max(0, Math.min(length - 1, place + rows))
    if (selection.focus === "trace") this.browse.scrollBy(-rows)
    else if (selection.focus === "invariants")
      selection.invariant = within(selection.invariant, this.session.invariantStatuses.length)
    else if (selection.focus === "timeline") selection.enlarge(rows < 0 ? 1 : -1)
    else this.go(rows < 0 ? "up" : "down", "node")
  }

  go(direction: Direction, what: "node" | "link"): void {
    const { selection, stage } = this
    const next = stage.neighbour(selection.node, direction)
    if (next === undefined) return
    selection.link = what === "link" ? { from: selection.node, to: next } : undefined
    if (what === "node") selection.node = next
  }

  /** Attaches automatic slow motion to the current run. */
  #watch(): void {
    const pace = this.#paceOf()
    this.#pace = pace
    this.session.watches = (entry) => !this.#isSteady && pace.see(entry)
  }

  /** The cluster view of the current run. */
  get stage(): Stage {
    const { session } = this
    if (!this.#stage.shows(session.run)) this.#stage = Stage.of(session, this.#stage)
    return this.#stage
  }

  type(): void {
    this.browse.typing = true
    this.selection.turnTo("trace")
  }

  showEvery(): void {
    this.browse.every = !this.browse.every
    this.browse.scroll = 0
  }

  /** Jumps to the next or previous entry that matches the trace filter. */
  nextMatch(direction: 1 | -1): void {
    const { session } = this
    const { index } = session
    const listing = this.list()
    const entry =
      direction < 0
        ? listing.rows(index - 1, 1, 0, nothing)[0]?.entry.index
        : listing.after(index, session.run.trace.length)
    if (entry === undefined) this.say("there are no more matches in that direction", "warn")
    else this.step(entry + 1 - index)
  }

  changeMouse(): void {
    this.#hasMouse = !this.#hasMouse
    this.#options.mouse?.(this.#hasMouse)
    this.say(this.#hasMouse ? "the mouse selects nodes, links and times" : "the mouse selects text")
  }

  changeTheme(): void {
    this.#theme = this.#theme === "dark" ? "light" : "dark"
    this.#options.theme?.(this.#theme)
  }

  escape(): void {
    if (this.selection.zoomed) this.selection.zoomed = false
    else if (this.browse.filter !== "") this.browse.filter = ""
    else this.live()
  }

  copyLine(): void {
    const { session } = this
    const input = session.inputAt(session.calmAt)
    const token = tokenOfRun(run(session.scenario, input, { keep: "nothing" }))
    if (token === undefined) this.say("too long for a token; quit with --save FILE instead", "warn")
    else if (this.#options.copy === undefined) this.say("this terminal has no clipboard", "warn")
    else {
      this.#options.copy(`npx snowglobe replay ${token}`)
      this.say("copied: npx snowglobe replay …")
    }
  }

  // Overlays

  open(what: Menu | "help"): void {
    this.#overlays.open(what)
  }

  /** Opens the detail page of the current selection. */
  explain(): void {
    this.#overlays.tell(detailOf(this))
  }

  /** Opens the page of metrics. */
  measure(): void {
    this.#overlays.tell({ title: "measurements", lines: measuredIn(this.session.run) })
  }

  #matter(): Matter {
    const { scenarios } = this.#options
    return {
      session: this.session,
      scenarios,
      recent: () => this.#before(),
      target: this.faultActions.target,
      waiting: this.faultActions.asked,
      keys: bindings.filter((each) => each.idle?.(this) === undefined),
    }
  }

  /** Returns earlier sessions. Their tokens are decoded on first use. */
  #before(): readonly Choice<Start>[] {
    const { recent = [], scenarios } = this.#options
    this.#recent ??= playable(recent, scenarios)
    return this.#recent
  }

  #pick(picked: Picked | undefined): void {
    if (picked?.menu === "palette") this.faultActions.strike(picked.value)
    else if (picked?.menu === "designs") this.#redesign(picked.value)
    else if (picked?.menu === "picker") this.#play(picked.value)
    else if (picked?.menu === "key") this.press(picked.value)
    else if (picked?.menu === "delivery") this.faultActions.decide(picked.value)
  }

  #redesign(design: Design): void {
    const now = this.session.design
    if (Object.entries(design).every(([choice, value]) => now[choice] === value))
      this.say("that is already the current design", "warn")
    else {
      this.session.redesign(design)
      // When the rerun finishes, play back the violation next to the new design.
      this.#next = this.#told
    }
  }

  #play({ scenario, input }: Start): void {
    if (isGrowing(scenario) && input === undefined) {
      this.elsewhere = scenario
      this.quit()
      return
    }
    this.#enter(new Session(scenario, input === undefined ? {} : { input }))
  }

  /** Switches to another session, at its opening. */
  #enter(session: Session): void {
    this.session = session
    this.#broken = undefined
    this.#lit = undefined
    this.#playing = undefined
    this.#told = undefined
    this.faultActions.struck = false
    this.selection.invariant = 0
    this.browse.scroll = 0
    this.#begin()
  }

  // The scene

  list(): Listing {
    const { sayable, index } = this.session
    return this.browse.list(sayable, index, this.#broken?.chain)
  }

  get #parts(): ReadonlyMap<string, string> {
    return new Map(this.session.run.parts.map(({ as, system }) => [as, as === "" ? system.name : as]))
  }

  /** The status line. With several parts, it describes the part of the selected node. */
  #headline(): string {
    const { run, view } = this.session
    const part = view.cast[this.selection.node]?.part ?? ""
    const words = view.picture(part)?.headline() ?? ""
    return run.parts.length === 1 || words === "" ? words : `${this.#parts.get(part)}: ${words}`
  }

  #question(): string {
    const { session } = this
    if (session.progress !== undefined) return ""
    if (!this.faultActions.struck) return session.open ? this.#opening.question : ""
    if (session.breaks.length > 0 && session.designRuns.length === 1) return "Press d to replay with another design."
    return ""
  }

  #hints(): readonly Hint[] {
    if (this.browse.typing) return [hint("enter", "apply"), hint("esc", "clear"), hint("!text", "exclude matches")]
    if (this.#overlays.isOpen) return [hint("esc", "close")]
    if (this.#playing !== undefined)
      return playbackHints.filter(({ keys }) => keys !== "e" || this.#broken !== undefined)
    if (this.session.mode === "working") return [hint("esc", "cancel"), hint("q", "quit")]
    return hinted.flatMap(([binding, told]) =>
      binding.idle?.(this) !== undefined ? [] : told.keys === "space" && !this.session.playing ? goesOn : told,
    )
  }

  scene(): Scene {
    const { session } = this
    const { view, snapshots, index } = session
    const isOver = session.mode === "paused" && session.run.ended
    const mode =
      this.#playing !== undefined ? (this.#broken === undefined ? "replay" : "broken") : isOver ? "over" : session.mode
    const list = this.list()
    const lit = this.#lit?.chain ?? nothing
    return {
      mode,
      progress: session.progress,
      scenario: session.scenario.name,
      seed: session.run.input.seed,
      speed: this.#rate / second,
      factor: this.#factor,
      isSteady: this.#isSteady,
      slow: this.#slow,
      designRuns: labelRuns(session.designRuns, session.scenario),
      standings: session.invariantStatuses,
      invariant: this.selection.invariant,
      headline: this.#headline(),
      question: this.#question(),
      view,
      parts: this.#parts,
      own: this.own(),
      beside: session.beside,
      head: session.head,
      activity: snapshots.activity,
      marks: snapshots.marks,
      breaks: session.breaks,
      broken: this.#broken,
      playing: this.#playing,
      against: this.#playing?.against,
      rows: (most): readonly TraceRow[] => list.rows(index, most, this.browse.scroll, lit),
      scroll: this.browse.scroll,
      filter: this.browse.filter,
      matches: this.browse.filter === "" ? undefined : list.count(index),
      typing: this.browse.typing,
      every: this.browse.every,
      focus: this.selection.focus,
      recent: this.selection.recent,
      zoomed: this.selection.zoomed,
      enlarged: this.selection.enlarged,
      selected: this.selection.node,
      link: this.selection.link,
      stage: this.stage,
      overlay: this.#overlays.isOpen ? this.#overlays.overlay(this.#matter()) : undefined,
      toast: this.#toast,
      hints: this.#hints(),
    }
  }
}

const nothing: ReadonlySet<number> = new Set()

/** The footer hints during a playback. */
const playbackHints: readonly Hint[] = [
  { keys: "r", label: "replay" },
  { keys: "d", label: "try another design" },
  { keys: "e", label: "report" },
  { keys: "← →", label: "step" },
  { keys: "any key", label: "continue" },
]

const hint = (keys: string, label: string): Hint => ({ keys, label })

const goesOn = hint("space", "play")

/** The bindings that have a footer hint. The hints are created once, so that frames can compare them by identity. */
const hinted = bindings.flatMap((binding) =>
  binding.hint === undefined ? [] : [[binding, hint(binding.shown, binding.hint)] as const],
)
