/** Chooses the caption, the question and the violation that the board shows at the displayed time. */
import type { Entry } from "#simulator/kernel"
import { formatConclusion } from "#simulator/run"
import type { RunBoard } from "#ui/board"
import type { CaptionStop } from "../../page-run/card-playback.ts"
import type { Scene } from "../../scene.ts"
import { openingOf } from "../../session/opening.ts"
import type { Session, ViolationInfo } from "../../session/session.ts"
import { hopCaption, requestLines } from "../playback/request-follower.ts"
import { isAtEnd } from "../session-state.ts"
import { quietPrompt } from "./quiet-prompt.ts"

interface ScreenState {
  /** The selected node or region. */
  readonly selected: string
  readonly zoom: RunBoard | undefined
  /** The time at which the session first paused, in microseconds. */
  readonly opensAt: number
  readonly stops: readonly CaptionStop[]
  readonly isAtStop: boolean
  /** What moves on the wires. */
  readonly motion: Pick<Scene["board"], "rate" | "hops">
  /** The violation at which the run has paused. */
  readonly violation: ViolationInfo | undefined
  /** What the UI is doing, or why it has refused a key. It replaces any other caption. */
  readonly status: string | undefined
  /** What the tour of the first minute adds. Its caption replaces the question and the stops. */
  readonly guided: Scene["board"] | undefined
  /** The concept of the next scenario, if this one has ended. */
  readonly next: string | undefined
  /** Whether a fix has passed its counterexample, so that a search is the next step. */
  readonly offersSearch: boolean
  /** Whether the board stands in for views that are still being computed. */
  readonly awaitsViews: boolean
  readonly isScripted: boolean
  readonly isLesson: boolean
  readonly describe: (entry: Entry) => string
}

/** The times of the script's faults after its opening question, in microseconds. */
const faultTimesAfterOpening = ({ scenario, originalFaults }: Session): readonly number[] => {
  const opening = openingOf(scenario, originalFaults)
  return originalFaults.map(({ at }) => at).filter((at) => at > opening.at)
}

/** The question with which the session opens. The user's first action removes it. */
const questionOf = (session: Session, screen: ScreenState): string | undefined => {
  const { scenario, actions, originalFaults } = session
  const hasOtherGuide = screen.isLesson || screen.guided !== undefined
  const isRecording = !session.open && (!screen.isScripted || scenario.card === undefined)
  const opensAfterFault = faultTimesAfterOpening(session).some((at) => at < screen.opensAt)
  if (actions.length > 0 || hasOtherGuide || isRecording || opensAfterFault) return undefined
  if (session.isQuiet) return quietPrompt(session)
  const { question, selects } = openingOf(scenario, originalFaults)
  // A question that asks for a fault names its target, which is the selection.
  return scenario.needsFault && selects !== undefined ? question.replace(selects, screen.selected) : question
}

/** A question that announces a fault is false once that fault has begun. */
const isOutdated = (session: Session, question: string): boolean =>
  /\b(will|about to)\b/.test(question) && faultTimesAfterOpening(session).some((at) => at <= session.at)

const violationsSoFar = ({ violations, index }: Session, screen: ScreenState): readonly ViolationInfo[] => {
  const past = violations.filter(({ entry }) => entry < index)
  // A violation before the question of a lesson would give its answer away.
  return screen.isLesson ? past.filter(({ at }) => at > screen.opensAt) : past
}

/** The violation at which the run has paused, or else the one that the scenario is about, or else the first. */
const violationOf = (session: Session, screen: ScreenState): ViolationInfo | undefined => {
  const past = violationsSoFar(session, screen)
  return screen.violation ?? past.find(({ name }) => session.scenario.about.includes(name)) ?? past[0]
}

/** Whether the board has something of its own to report after a time. A script's violations are covered by its stops. */
const hasNewsAfter = (session: Session, screen: ScreenState, time: number): boolean => {
  const { captions } = screen.zoom ?? session.view.board
  const violations = screen.isScripted ? [] : violationsSoFar(session, screen)
  return [...captions, ...violations].some(({ at }) => at > time)
}

/** The hop that the user's request has just made, unless the run has paused for something else. */
const currentHop = (session: Session, screen: ScreenState): CaptionStop | undefined => {
  if (screen.violation !== undefined || screen.isAtStop) return undefined
  const hop = hopCaption(session)
  return hop === undefined || hasNewsAfter(session, screen, hop.at) ? undefined : hop
}

/** The opening question and then each stop is the caption, until the board has a newer one. */
const currentStop = (session: Session, screen: ScreenState, question: string | undefined): CaptionStop | undefined => {
  const stops = screen.stops.filter(({ text }) => text !== "")
  if (question) stops.unshift({ at: screen.opensAt, text: question, colour: "accent" })
  // A run may end before its last stop.
  if (isAtEnd(session)) return stops.at(-1)
  const stop = stops.findLast(({ at }) => at <= session.at)
  return stop === undefined || hasNewsAfter(session, screen, stop.at) ? undefined : stop
}

const conclusionColours = { holds: "ok", avoided: "strong", unknown: "warn" } as const

/** The verdict of a run that has ended without a violation. A script ends with its own words instead, unless it was fixed. */
const conclusionCaption = (session: Session, { stops, isLesson }: ScreenState): Scene["board"]["caption"] => {
  const { conclusion, counterexampleTo } = session
  if (conclusion === undefined || conclusion.outcome === "violated" || isLesson || !isAtEnd(session)) return undefined
  const lastStop = stops.at(-1)
  const endsWithStop = lastStop !== undefined && (counterexampleTo === undefined || lastStop.at >= session.at)
  return endsWithStop
    ? undefined
    : { text: formatConclusion(conclusion), colour: conclusionColours[conclusion.outcome] }
}

const captionOf = (session: Session, screen: ScreenState, question: string | undefined): Scene["board"]["caption"] => {
  if (screen.status !== undefined) return { text: screen.status, colour: "warn" }
  const decisive = screen.guided?.caption ?? conclusionCaption(session, screen)
  return decisive ?? currentHop(session, screen) ?? currentStop(session, screen, question)
}

const instructionOf = ({ guided, awaitsViews, offersSearch, next }: ScreenState): string | undefined => {
  if (guided !== undefined) return guided.instruction
  if (awaitsViews) return "The chart is being computed, and will replace this board."
  if (offersSearch) return "This was one input. Press s to test the fix with a search."
  return next === undefined ? undefined : `Press n for the next scenario: ${next}.`
}

export const boardCaptions = (session: Session, screen: ScreenState): Scene["board"] => {
  const question = questionOf(session, screen)
  const caption = captionOf(session, screen, question)
  const staysAboveCaption = question !== undefined && question !== caption?.text && !isOutdated(session, question)
  return {
    ...screen.guided,
    ...screen.motion,
    selected: screen.selected,
    zoom: screen.zoom,
    violation: violationOf(session, screen),
    question: staysAboveCaption ? question : undefined,
    caption,
    instruction: instructionOf(screen),
    requests: requestLines(session, screen.zoom ?? session.view.board, screen.describe),
  }
}
