/**
 * The guided first minute. It follows one order at a time, rests at each of its milestones, and gives one instruction:
 *
 * 1. One order crosses the five columns.
 * 2. The run pauses while a confirmed order has only 1 copy.
 * 3. The user takes out its region, and the order is lost.
 * 4. The same outage is replayed with the fix.
 * 5. A search finds the loss by itself, and its counterexample is explained like the third beat.
 *
 * The beat is derived from the run at the displayed time, so no sequence of keys can leave the instruction behind.
 */
import * as Record from "effect/Record"
import { hint, type KeyHint } from "#lessons"
import { type Colour, type Design, type Milestone, parseDesign, spellDesign } from "#simulator/kit"
import { deepEqual } from "#simulator/util"
import { faultShape, isOutage } from "#simulator/world"
import type { LayoutOptions, NamedJourney } from "#ui/board"
import type { Action } from "../session/actions.ts"
import { type DesignRunLabel, settingsOf } from "../session/design-runs.ts"
import type { Session } from "../session/session.ts"
import type { Commands } from "./commands.ts"

/** The run advances in slices of this many microseconds, so that its pauses do not depend on the frame rate. */
const slice = 5000
/** Speeds, in virtual microseconds per wall second. */
const speeds = { intro: 250_000, outage: 900_000, hurry: 5_000_000 }
/** The wall milliseconds for which playback rests at a sentence: a fixed time, and more for each character. */
const reading = { base: 500, each: 25 }
/** An outage is watched for at least and at most this many microseconds, which is enough for an election. */
const watched = { least: 1_500_000, most: 5_000_000 }

interface Beat {
  readonly name: "intro" | "waiting" | "chance" | "outage" | "miss" | "loss" | "fix" | "free"
  readonly journey?: NamedJourney | undefined
  /** The milestones that are explained, in order. */
  readonly steps?: readonly Milestone[]
  /** If the beat has reached its end, the sentence at which the run pauses. */
  readonly result?: { readonly text: string; readonly colour: Colour } | undefined
  /** The region that the pause selects. */
  readonly region?: string
}

/** The run that has lost an order. */
interface Loss {
  readonly journey: NamedJourney
  readonly actions: readonly Action[]
  readonly design: Design
}

const isTrouble = ({ sentence, column }: Milestone): boolean => sentence !== undefined && column === undefined

export class Tour {
  /** The time at which the session opens, in microseconds. */
  readonly opensAt: number
  /** The change that keeps the order, the values that it replaces, and all settings of the scenario. */
  readonly #fix: Design
  readonly #flaw: Design
  readonly #flawed: Design
  readonly #session: Session
  readonly #controller: Commands
  /** The order of the first beat. It is undefined once that beat is over. */
  #introduces: string | undefined
  /** The order at risk in the outage that began at the trace entry `fault`. */
  #atRisk: { readonly fault: number; readonly id: string | undefined } | undefined
  #loss: Loss | undefined
  /** The latest milestone that was explained, and the wall milliseconds that are left of its rest. */
  #explained:
    | { readonly run: Session["run"]; readonly id: string | undefined; readonly milestone: Milestone }
    | undefined
  #rest = 0
  /** The end of a beat at which the run has paused last. */
  #pause: { readonly run: Session["run"]; readonly key: string; readonly at: number } | undefined
  #isHurried = false
  #hasSearched = false
  /** The microseconds that playback may still advance. */
  #budget = 0

  /** Returns the tour of a session that plays the script of a scenario with a tour, or a counterexample of that scenario. */
  static of(session: Session, controller: Commands): Tour | undefined {
    const isGuided = session.isCounterexample || (session.open && session.hasScriptedFaults)
    const { tourFrom } = session.scenario.opening ?? {}
    return isGuided && tourFrom !== undefined ? new Tour(session, controller, session.open ? tourFrom : 0) : undefined
  }

  private constructor(session: Session, controller: Commands, from: number) {
    const { scenario, run } = session
    const first = run.input.operations.find(({ at, call }) => at >= from && Object(call)._tag === "order")
    this.#session = session
    this.#controller = controller
    this.#fix = parseDesign(scenario.card?.prefer ?? "")
    this.#flawed = settingsOf(scenario, scenario.script(run.input.seed))
    this.#flaw = Record.map(this.#fix, (_, choice) => this.#flawed[choice] ?? "")
    this.#introduces = session.open ? first?.id : undefined
    this.opensAt = Math.max(1, (first?.at ?? 0) - slice)
  }

  // The beat

  #has(design: Design, of = this.#session.design): boolean {
    return Object.entries(design).every(([name, value]) => of[name] === value)
  }

  get #isOver(): boolean {
    const { run, at, head } = this.#session
    return run.ended && at === head
  }

  get #beat(): Beat {
    const { view, open, at, design, actions, scenario } = this.#session
    const { board, activeFaults } = view
    const [loss, lost] = [this.#loss, board.tracker?.lost() ?? []]
    if (lost.length > 0) return this.#lossBeat(lost)
    if (loss !== undefined && deepEqual(loss.actions, actions) && !deepEqual(loss.design, design))
      return this.#fixBeat(loss)
    if (!open) {
      const journey = board.journeyOf(undefined)
      const result = this.#isOver ? ({ text: "The counterexample has ended.", colour: "strong" } as const) : undefined
      return { name: "outage", journey, steps: journey?.milestones.filter(isTrouble) ?? [], result }
    }
    if (this.#introduces !== undefined && at < (scenario.opening?.at ?? 0)) {
      const journey = board.journeyOf(this.#introduces)
      return { name: "intro", journey, steps: journey?.milestones.filter(({ column }) => column !== undefined) ?? [] }
    }
    const [outage, ...others] = activeFaults
    if (outage !== undefined) {
      const isRegional =
        others.length === 0 && faultShape(outage.fault.kind).targetKind === "region" && isOutage(outage.fault)
      return isRegional ? this.#outageBeat(outage.entry, outage.fault.target, outage.fault.at) : { name: "free" }
    }
    // Before the opening, too few orders are confirmed for the price of the fix.
    const onlyCopies = at < (scenario.opening?.at ?? 0) ? [] : (board.tracker?.onlyCopies() ?? [])
    const chance = onlyCopies.find(({ isConfirmed, isSent }) => isConfirmed && !isSent)
    const journey = chance && board.journeyOf(chance.id)
    if (chance === undefined || journey === undefined) return { name: this.#has(this.#flawed) ? "waiting" : "free" }
    const text = `A customer has just read "${journey.name} is confirmed", but only ${chance.region} has that order. Its copies have not left yet.`
    return { name: "chance", journey, region: chance.region, result: { text, colour: "strong" } }
  }

  /** What has happened to an order since the latest fault of the user. */
  #sinceFault(journey: NamedJourney | undefined): readonly Milestone[] {
    return journey?.milestones.filter((each) => isTrouble(each) && each.at * 1000 >= this.#faultAt - 1) ?? []
  }

  /** The time of the user's latest fault up to the displayed time, or of the first one after it. A counterexample has 0. */
  get #faultAt(): number {
    const times = this.#session.actions.flatMap(({ _tag, at }) => (_tag === "injected" ? at : []))
    return times.findLast((at) => at <= this.#session.at) ?? times[0] ?? 0
  }

  #outageBeat(fault: number, region: string, since: number): Beat {
    const { view, at } = this.#session
    const exposed = view.board.tracker?.onlyCopies().filter((each) => each.region === region && each.isConfirmed) ?? []
    if (this.#atRisk?.fault !== fault)
      this.#atRisk = { fault, id: (exposed.find(({ isSent }) => !isSent) ?? exposed[0])?.id }
    const journey = this.#atRisk.id === undefined ? undefined : view.board.journeyOf(this.#atRisk.id)
    const steps = this.#sinceFault(journey)
    if (at < since + watched[exposed.length === 0 ? "least" : "most"]) return { name: "outage", journey, steps }
    const text =
      exposed.length === 0
        ? `No order is lost, because every confirmed order has a copy outside ${region}.`
        : `No order is lost yet, because no other region has taken over from ${region}.`
    return { name: "miss", journey, steps, region, result: { text, colour: "accent" } }
  }

  #lossBeat(lost: readonly string[]): Beat {
    const { view, actions, design } = this.#session
    const journey = view.board.journeyOf(lost.find((id) => id === this.#atRisk?.id) ?? lost[0])
    if (journey === undefined) return { name: "free" }
    // The replay is compared with everything that was shown of this run, also after a rewind.
    if (!this.#has(this.#fix) && (journey.isOver || this.#loss?.actions !== actions || !this.#loss.journey.isOver))
      this.#loss = { journey, actions, design }
    const text = journey.milestones.flatMap(({ colour, sentence = "" }) => (colour === "bad" ? sentence : [])).join(" ")
    // In a counterexample, no customer opens a page afterwards.
    const result =
      journey.isOver || !this.#session.open || this.#isOver ? ({ text, colour: "bad" } as const) : undefined
    return { name: "loss", journey, steps: this.#sinceFault(journey), result }
  }

  #fixBeat(loss: Loss): Beat {
    const { view, at, violations, run } = this.#session
    const journey = view.board.journeyOf(loss.journey.id)
    const steps = journey?.milestones.filter(isTrouble) ?? []
    const since = run.input.faults.at(-1)?.at ?? 0
    const isSettled = at >= since + watched.least && journey?.isOver === true
    if (!isSettled && !this.#isOver && at < since + watched.most) return { name: "fix", journey, steps }
    const violation = violations.find((each) => each.at <= at)
    const result: Beat["result"] =
      violation !== undefined
        ? { text: `No order is lost with this design, but it violates ${violation.name}.`, colour: "warn" }
        : journey?.status !== "confirmed"
          ? { text: `No order is lost with this design, but ${loss.journey.name} is not confirmed.`, colour: "warn" }
          : this.#has(this.#fix)
            ? {
                text: `The same fault loses nothing: ${journey.name} is confirmed only once 2 regions have it.`,
                colour: "ok",
              }
            : { text: "With this design, the same fault loses nothing.", colour: "ok" }
    return { name: "fix", journey, steps, result }
  }

  // Playback

  /** The index of the latest milestone of a beat that was explained, or -1. */
  #explainedIn({ journey, steps = [] }: Beat): number {
    const explained = this.#explained
    if (explained?.run !== this.#session.run || explained.id !== journey?.id) return -1
    const index = steps.findIndex(
      ({ at, sentence }) => at === explained.milestone.at && sentence === explained.milestone.sentence,
    )
    return index >= 0 ? index : steps.findLastIndex(({ at }) => at <= explained.milestone.at)
  }

  #keyOf({ name, journey }: Beat): string {
    return `${name} ${journey?.id} ${name === "miss" ? this.#atRisk?.fault : ""}`
  }

  #hasPausedIn(beat: Beat): boolean {
    return this.#pause?.run === this.#session.run && this.#pause.key === this.#keyOf(beat)
  }

  /** Whether the tour sets the speed. Otherwise the run plays like any other. */
  get isLeading(): boolean {
    const beat = this.#beat
    return beat.name !== "free" && (beat.name === "chance" || !this.#hasPausedIn(beat) || beat.result === undefined)
  }

  /** Plays for `millis` of wall time: it rests at each milestone of the beat, and pauses at the end of a beat. */
  play(millis: number): void {
    const { player, focus } = this.#controller
    const session = this.#session
    this.#rest -= millis
    if (this.#rest > 0 && !this.#isHurried) return
    let beat = this.#beat
    this.#budget = Math.min(this.#budget, slice) + (this.#speedIn(beat) * millis) / 1000
    for (let runs = true; ; beat = this.#beat) {
      const milestone = beat.steps?.[this.#explainedIn(beat) + 1]
      if (milestone !== undefined) {
        this.#explained = { run: session.run, id: beat.journey?.id, milestone }
        if (this.#isHurried) continue
        this.#rest = reading.base + reading.each * (milestone.sentence?.length ?? 0)
        return
      }
      if (beat.name !== "intro") this.#introduces = undefined
      if (beat.result !== undefined && !this.#hasPausedIn(beat)) {
        this.#pause = { run: session.run, key: this.#keyOf(beat), at: session.at }
        this.#isHurried = false
        player.wait()
        if (beat.name === "chance" && !focus.isZoomed) focus.select(beat.region)
        return
      }
      if (!runs || this.#budget < slice) return
      this.#budget -= slice
      runs = player.play(slice - (session.at % slice))
    }
  }

  #speedIn({ name, journey }: Beat): number {
    // A replay hurries to the order that it is about.
    if (this.#isHurried || (name === "fix" && journey === undefined)) return speeds.hurry
    if (name === "intro" && !journey?.isOver) return speeds.intro
    return name === "waiting" || name === "chance" ? this.#session.pace : speeds.outage
  }

  // Keys

  /** Handles the keys that have their own meaning in the current beat. Returns whether the key was one of them. */
  press(key: string): boolean {
    const controller = this.#controller
    const { focus } = controller
    const { name, result, region } = this.#beat
    if (key === "s" && name === "fix") this.#hasSearched = true
    // The instruction names a region, also if a node was selected on another page.
    if ((key === "x" || key === "c") && (name === "chance" || name === "waiting") && !focus.isZoomed)
      focus.select(this.#targetOf(region))
    if (name === "intro" && key !== "q" && key !== "?") this.#skipIntro()
    else if (controller.pager.shown !== "board") return false
    else if (name === "loss" && key === "enter" && !this.#has(this.#fix)) controller.redesign(this.#fix)
    else if (name === "loss" && key === "tab") controller.showCard()
    else if (name === "miss" && key === "space" && !controller.player.isPlaying) controller.faultActions.healAll()
    else if (key !== "enter" || this.#session.violations.length > 0) return false
    else if (result === undefined && (name === "outage" || name === "fix")) {
      this.#isHurried = true
      controller.player.resume()
    } else if (result === undefined) controller.notify("No order is lost so far, so there is nothing to explain.")
    return true
  }

  /** The region that x takes out: the selected one, or else the `suggested` one. */
  #targetOf(suggested: string | undefined): string {
    return this.#controller.focus.region ?? suggested ?? this.#controller.node.region
  }

  #skipIntro(): void {
    const session = this.#session
    const until = session.scenario.opening?.at ?? 0
    while (session.at < until && !session.run.ended) session.pass(until - session.at)
    this.#rest = 0
    this.#controller.player.resume()
    this.play(0)
  }

  /** Whether the last beat has ended, in which the counterexample is replayed with the fix. */
  get isFinished(): boolean {
    const { name, result } = this.#beat
    return !this.#session.open && name === "fix" && result !== undefined
  }

  /** The design for a search. It is without the fix, which would leave nothing to find. */
  get searchedDesign(): Design {
    const { design } = this.#session.run.input
    return this.#has(this.#fix) ? { ...design, ...this.#flaw } : design
  }

  /** The search must say that it lacks the fix, or its violation would seem to refute the fix. */
  get searchedDesignName(): string | undefined {
    return this.#has(this.#fix) ? `without the fix (${spellDesign(this.#flaw)})` : undefined
  }

  // The screen

  /** Replaces labels such as `ack=local` by the words of the scenario's card. */
  labelled(labels: readonly DesignRunLabel[]): readonly DesignRunLabel[] {
    const [flawed = "", fixed = ""] = this.#session.scenario.card?.headings ?? []
    const names = { [spellDesign(this.#flaw)]: flawed, [spellDesign(this.#fix)]: fixed }
    return labels.map((each) => ({ ...each, label: names[each.label]?.toLowerCase() ?? each.label }))
  }

  /** The instruction of a beat, and its keys. Without keys, the key bar is the usual one. */
  #guidanceOf(beat: Beat, isExplained: boolean): readonly [instruction: string, keys?: readonly KeyHint[]] {
    const { player, focus, pager } = this.#controller
    const { open, view, scenario } = this.#session
    const play = hint("space", player.isPlaying ? "pause" : "play")
    const target = beat.name === "free" ? (focus.region ?? this.#controller.node.id) : this.#targetOf(beat.region)
    if (beat.name === "intro") return ["", [hint("any key", "skip the introduction")]]
    if (pager.isList) return ["Press Esc to return to the board."]
    if (pager.shown === "view") return ["Press Tab for the next page."]
    if (focus.isZoomed) return ["Press Esc to return to the whole cluster."]
    if (beat.name === "chance" && !player.isPlaying)
      return [`Press x to take out ${target}.`, [hint("x", `take out ${target}`), hint("space", "next order")]]
    if (beat.name === "waiting" && !this.#session.hasTraffic) return ["Press t to let the customers order again."]
    if (beat.name === "chance" || beat.name === "waiting")
      return [
        player.isPlaying
          ? "The run pauses at the next confirmed order that has only 1 copy."
          : "Press space to play until a confirmed order has only 1 copy.",
        [play, hint("x", `take out ${target}`)],
      ]
    if (beat.name === "free")
      return view.activeFaults.length > 0
        ? ["Press h to heal every fault."]
        : [this.#loss ? "Press r to restart the first minute." : `Press x to take out ${target} with this design.`]
    if (beat.result === undefined || !isExplained) {
      const next = beat.name === "loss" ? "replay with the fix" : "skip"
      return [player.isPlaying ? "" : "Press space to continue.", [play, hint("enter", next)]]
    }
    const restart = hint("r", "restart")
    if (beat.name === "miss")
      return player.isPlaying
        ? ["Press h to end the outage."]
        : [`Press space to bring ${beat.region} back, and to try again.`, [hint("space", "try again"), restart]]
    if (beat.name === "loss" && !this.#has(this.#fix))
      return [
        `Press Enter to replay the same fault, and to ${scenario.card?.headings?.[1]?.toLowerCase()}.`,
        [hint("enter", "replay with the fix"), hint("tab", "why"), hint("d", "designs"), restart],
      ]
    if (beat.name !== "fix") return ["Press Enter to see what is violated, and why."]
    const more = [hint("1-5", "open a tier"), hint("d", "designs")]
    return open
      ? [
          this.#hasSearched
            ? "Press Esc for all systems and lessons, or s to search again."
            : "You chose this outage. Press s to let a property-based test find one.",
          [hint("s", "search"), ...more, ...(player.isPlaying ? [play] : [hint("space", "continue")])],
        ]
      : ["That was the first minute. Press Esc for all systems and lessons.", more]
  }

  /** What the tour adds to the board, and the keys of the moment. */
  screen(labels: readonly DesignRunLabel[]): {
    readonly board: LayoutOptions
    readonly hints: readonly KeyHint[] | undefined
  } {
    const { player } = this.#controller
    const { at } = this.#session
    const beat = this.#beat
    const { name, journey, steps = [], result } = beat
    const explained = this.#explainedIn(beat)
    const hasPaused = this.#hasPausedIn(beat) && result !== undefined
    // A user who plays on after the end of a beat gets the board's own captions and wire.
    const isPast = name === "chance" ? player.isPlaying : hasPaused && at > (this.#pause?.at ?? at)
    const isExplained = hasPaused || (!player.isPlaying && (name === "chance" || explained === steps.length - 1))
    const { sentence, column, colour } = steps[player.isPlaying ? explained : steps.length - 1] ?? {}
    const label = column === undefined ? undefined : `${column + 1}`
    const opening =
      name === "intro" ? ({ text: "Follow one order through an online shop.", colour: "strong" } as const) : undefined
    const step =
      sentence === undefined ? opening : { text: sentence, label, colour: label ? "accent" : (colour ?? "strong") }
    const caption = isPast ? undefined : ((isExplained ? result : undefined) ?? step)
    const [instruction, keys] = this.#guidanceOf(beat, isExplained)
    const loss = name === "fix" && !isPast ? this.#loss : undefined
    const [earlier, current] = labels.map(({ label }) => label).slice(-2)
    return {
      board: {
        instruction,
        column,
        followed: isPast ? undefined : (journey?.id ?? loss?.journey.id ?? this.#introduces),
        compared: loss && { earlier: loss.journey, names: [earlier ?? "", current ?? ""] },
        ...(caption && { caption }),
      },
      hints: keys,
    }
  }
}
