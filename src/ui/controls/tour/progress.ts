/**
 * Which phase of the first minute the run is in. The phase is derived from the run at the displayed time, so no sequence of keys can leave
 * the instruction behind. Reading `phase` changes nothing: only `observe` and `endIntro` add to what is remembered.
 */
import * as Record from "effect/Record"
import { assert, type Design, type Milestone, parseDesign } from "#simulator/kit"
import { deepEqual } from "#simulator/util"
import { type Fault, faultShape, isOutage } from "#simulator/world"
import type { NamedJourney } from "#ui/board"
import { settingsOf } from "../../session/design-runs.ts"
import type { Session } from "../../session/session.ts"
import { hasDesign, isAtEnd } from "../session-state.ts"
import type { Loss, Phase, PhaseEnding, Risk } from "./phase.ts"

/** An outage is watched for at least and at most this many microseconds, which is enough for an election. */
const watched = { least: 1_500_000, most: 5_000_000 }

const stalled = "no new order has been confirmed since the fault"

const free: Phase = { _tag: "free", steps: [] }

/** The milestones of an order's usual way, each of which belongs to a column of the board. */
const usualStepsOf = (journey: NamedJourney | undefined): readonly Milestone[] =>
  journey?.milestones.filter(({ column }) => column !== undefined) ?? []

/** The milestones off the usual way, such as a failover. */
const troublesOf = (journey: NamedJourney | undefined): readonly Milestone[] =>
  journey?.milestones.filter(({ sentence, column }) => sentence !== undefined && column === undefined) ?? []

const isRegionalOutage = (fault: Fault): boolean => faultShape(fault.kind).targetKind === "region" && isOutage(fault)

export class TourProgress {
  /** The design values that keep the order, and those that they replace. */
  readonly fix: Design
  readonly flaw: Design
  /** What the scenario's card calls those two, in lower case. */
  readonly names: { readonly flaw: string; readonly fix: string }
  /** The time at which the introduction ends, in microseconds. */
  readonly introEndsAt: number
  readonly #session: Session
  /** All design values and parameters of the unchanged scenario. */
  readonly #original: Design

  // What the displayed run cannot show, and must therefore be remembered.
  #introducedOrder: string | undefined
  #risk: Risk | undefined
  #loss: Loss | undefined

  /** Without `introducedOrder`, the tour has no introduction. */
  constructor(session: Session, introducedOrder: string | undefined) {
    const { scenario, run } = session
    const { card, opening } = scenario
    assert(opening !== undefined, "a scenario with a tour has an opening")
    assert(card?.prefer !== undefined && card.headings !== undefined, "the card of a tour has a fix and headings")
    this.#session = session
    this.#introducedOrder = introducedOrder
    this.#original = settingsOf(scenario, scenario.script(run.input.seed))
    this.fix = parseDesign(card.prefer)
    this.flaw = Record.filter(this.#original, (_, choice) => choice in this.fix)
    this.names = { flaw: card.headings[0].toLowerCase(), fix: card.headings[1].toLowerCase() }
    this.introEndsAt = opening.at * 1000
  }

  get hasFix(): boolean {
    return hasDesign(this.#session, this.fix)
  }

  /** What the card calls a design, if it is the tour's flaw or its fix. A parameter counts only if the user has changed it. */
  nameOf(design: Design): string | undefined {
    const { scenario, comparedChoices } = this.#session
    const choices = [...Object.keys(scenario.system.designs), ...comparedChoices]
    const isSameAs = (other: Design) => choices.every((choice) => design[choice] === other[choice])
    if (isSameAs(this.#original)) return this.names.flaw
    return isSameAs({ ...this.#original, ...this.fix }) ? this.names.fix : undefined
  }

  get hasShownLoss(): boolean {
    return this.#loss !== undefined
  }

  /** The id of the order that the introduction follows, until that has ended. */
  get introducedOrder(): string | undefined {
    return this.#introducedOrder
  }

  // Remembering

  /** After this, a rewind does not start the introduction again. */
  endIntro(): void {
    this.#introducedOrder = undefined
  }

  /** Returns the current phase, and remembers what later phases need of it. */
  observe(): Phase {
    const { phase } = this
    if (phase._tag === "outage" || phase._tag === "miss") this.#risk = phase.risk
    if (phase._tag === "loss" && !this.hasFix) this.#rememberLoss(phase.journey)
    return phase
  }

  #rememberLoss(journey: NamedJourney): void {
    const { actions, design } = this.#session
    // The replay is compared with everything that was shown of this run, so a rewind must not shorten the journey.
    const isRewound = this.#loss?.actions === actions && this.#loss.journey.isOver && !journey.isOver
    if (!isRewound) this.#loss = { journey, actions, design }
  }

  // Deriving the phase

  get phase(): Phase {
    const { view, open, at } = this.#session
    const lostOrders = view.board.tracker?.lost() ?? []
    if (lostOrders.length > 0) return this.#lossPhase(lostOrders)
    if (this.#loss !== undefined && this.#isReplayOf(this.#loss)) return this.#fixPhase(this.#loss)
    if (!open) return this.#counterexamplePhase()
    if (this.#introducedOrder !== undefined && at < this.introEndsAt) return this.#introPhase()

    const [active, ...others] = view.activeFaults
    if (active === undefined) return this.#chancePhase() ?? this.#waitingPhase()
    if (others.length === 0 && isRegionalOutage(active.fault)) return this.#outagePhase(active.fault, active.entry)
    return free
  }

  #isReplayOf(loss: Loss): boolean {
    const { actions, design } = this.#session
    return deepEqual(loss.actions, actions) && !deepEqual(loss.design, design)
  }

  #introPhase(): Phase {
    const journey = this.#session.view.board.journeyOf(this.#introducedOrder)
    return { _tag: "intro", journey, steps: usualStepsOf(journey) }
  }

  #waitingPhase(): Phase {
    // With another design, a chance may never come.
    return hasDesign(this.#session, this.#original) ? { _tag: "waiting", steps: [] } : free
  }

  #chancePhase(): Phase | undefined {
    const { view, at } = this.#session
    // Before the introduction ends, too few orders are confirmed to show what the fix costs.
    if (at < this.introEndsAt) return undefined
    const order = this.#exposedOrders.find(({ isSent }) => !isSent)
    const journey = order && view.board.journeyOf(order.id)
    if (order === undefined || journey === undefined) return undefined
    const text = `A customer has just read "${journey.name} is confirmed", but only ${order.region} has that order. Its copies have not left yet.`
    return { _tag: "chance", journey, steps: [], region: order.region, conclusion: { text, colour: "strong" } }
  }

  /** The confirmed orders that only one region has. */
  get #exposedOrders() {
    return this.#session.view.board.tracker?.onlyCopies().filter(({ isConfirmed }) => isConfirmed) ?? []
  }

  /** The order is chosen once for each outage, so that the board keeps following it. */
  #riskOf(region: string, faultEntry: number): Risk {
    if (this.#risk?.faultEntry === faultEntry) return this.#risk
    const exposed = this.#exposedOrders.filter((order) => order.region === region)
    // A copy that is already on its way may still save its order.
    const likeliestLoss = exposed.find(({ isSent }) => !isSent) ?? exposed[0]
    return { faultEntry, orderId: likeliestLoss?.id }
  }

  #outagePhase(fault: Fault, faultEntry: number): Phase {
    const { view, at } = this.#session
    const region = fault.target
    const risk = this.#riskOf(region, faultEntry)
    const journey = risk.orderId === undefined ? undefined : view.board.journeyOf(risk.orderId)
    const steps = this.#troublesSinceFault(journey)
    const canLose = this.#exposedOrders.some((order) => order.region === region)
    const endsAt = fault.at + (canLose ? watched.most : watched.least)
    if (at < endsAt) return { _tag: "outage", risk, journey, steps }

    const text = canLose
      ? `No order is lost yet, because no other region has taken over from ${region}.`
      : `No order is lost, because every confirmed order has a copy outside ${region}.`
    const conclusion: PhaseEnding = this.#isStalledSince(fault.at)
      ? { text: `${text} But ${stalled}.`, colour: "warn" }
      : { text, colour: "accent" }
    return { _tag: "miss", risk, journey, steps, region, conclusion }
  }

  /** A design that confirms nothing also loses nothing, so a conclusion must not stop at the loss. `at` is in microseconds. */
  #isStalledSince(at: number): boolean {
    return this.#session.view.board.tracker?.isStalledSince(at / 1000) === true
  }

  /** What has happened to an order since the user's latest fault. A counterexample has no such fault, so everything counts. */
  #troublesSinceFault(journey: NamedJourney | undefined): readonly Milestone[] {
    const { actions, at } = this.#session
    const faults = actions.filter(({ _tag }) => _tag === "injected")
    const fault = faults.findLast((each) => each.at <= at) ?? faults[0]
    if (fault === undefined) return troublesOf(journey)
    // Milestones are in milliseconds, and the conversion can be off by a microsecond.
    return troublesOf(journey).filter((milestone) => milestone.at * 1000 >= fault.at - 1)
  }

  #lossPhase(lostOrders: readonly string[]): Phase {
    const session = this.#session
    const followed = lostOrders.find((id) => id === this.#risk?.orderId) ?? lostOrders[0]
    const journey = session.view.board.journeyOf(followed)
    if (journey === undefined) return free
    const steps = this.#troublesSinceFault(journey)
    // The journey ends when its customer misses the order. In a counterexample, no customer looks for it.
    const awaitsCustomer = !journey.isOver && session.open && !isAtEnd(session)
    if (awaitsCustomer) return { _tag: "loss", journey, steps }

    const harms = journey.milestones.filter(({ colour }) => colour === "bad")
    const text = harms.map(({ sentence }) => sentence).join(" ")
    return { _tag: "loss", journey, steps, conclusion: { text, colour: "bad" } }
  }

  #fixPhase(loss: Loss): Phase {
    const { view, at, run } = this.#session
    const journey = view.board.journeyOf(loss.journey.id)
    const lastFaultAt = run.input.faults.at(-1)?.at ?? 0
    const endsAt = lastFaultAt + (journey?.isOver ? watched.least : watched.most)
    const hasEnded = at >= endsAt || isAtEnd(this.#session)
    const conclusion = hasEnded ? this.#concludeFix(loss, journey, lastFaultAt) : undefined
    return { _tag: "fix", loss, journey, steps: troublesOf(journey), conclusion }
  }

  /** The user may replay with any design, and some of them keep the order only by failing in another way. */
  #concludeFix(loss: Loss, journey: NamedJourney | undefined, faultAt: number): PhaseEnding {
    if (this.#isStalledSince(faultAt))
      return { text: `No order is lost with this design, but ${stalled}.`, colour: "warn" }
    const { violations, at } = this.#session
    const violation = violations.find((each) => each.at <= at)
    if (violation !== undefined)
      return { text: `No order is lost with this design, but it violates ${violation.name}.`, colour: "warn" }
    if (journey?.status !== "confirmed")
      return { text: `No order is lost with this design, but ${loss.journey.name} is not confirmed.`, colour: "warn" }
    if (!this.hasFix) return { text: "With this design, the same fault loses nothing.", colour: "ok" }
    return {
      text: `The same fault loses nothing: ${journey.name} is confirmed only once 2 regions have it.`,
      colour: "ok",
    }
  }

  #counterexamplePhase(): Phase {
    // Without an id, the board chooses the order.
    const journey = this.#session.view.board.journeyOf(undefined)
    const ending: PhaseEnding = { text: "The counterexample has ended.", colour: "strong" }
    const conclusion = isAtEnd(this.#session) ? ending : undefined
    return { _tag: "counterexample", journey, steps: troublesOf(journey), conclusion }
  }
}
