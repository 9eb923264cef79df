/** What the first minute shows in each phase: a caption, an instruction and a few keys. Nothing here changes any state. */
import { hint, type KeyHint } from "#lessons"
import type { Milestone } from "#simulator/kit"
import type { LayoutOptions } from "#ui/board"
import { type DesignRunLabel, sameDesign } from "../../session/design-runs.ts"
import type { Commands } from "../commands.ts"
import type { Phase } from "./phase.ts"
import type { TourProgress } from "./progress.ts"

/** The tour at the displayed time. */
interface TourState {
  readonly controller: Commands
  readonly progress: Pick<TourProgress, "hasFix" | "hasShownLoss" | "names" | "introducedOrder">
  readonly phase: Phase
  /** How many steps of the phase have been the caption. */
  readonly stepsShown: number
  /** The time at which the run has paused at the phase's conclusion, if it has. */
  readonly concludedAt: number | undefined
  readonly hasSearched: boolean
}

interface Guidance {
  /** An empty instruction keeps its line, so that the captions do not move. */
  readonly instruction: string
  /** Without them, the key bar is the usual one. */
  readonly hints?: readonly KeyHint[]
}

export interface TourScreen {
  readonly board: LayoutOptions
  readonly hints: Guidance["hints"]
}

/** The region that x takes out: the selected one, or else the one with the only copy of an order. */
export const targetRegion = ({ focus, node }: Commands, phase: Phase): string =>
  focus.region ?? (phase._tag === "chance" ? phase.region : node.region)

/** A conclusion appears only after all steps that lead to it. */
const showsConclusion = ({ controller, phase, stepsShown, concludedAt }: TourState): boolean => {
  if (phase.conclusion === undefined) return false
  return concludedAt !== undefined || (!controller.player.isPlaying && stepsShown === phase.steps.length)
}

/** Whether the user has played on after the conclusion. */
const isPastConclusion = ({ controller, phase, concludedAt }: TourState): boolean => {
  if (phase._tag === "chance") return controller.player.isPlaying
  return concludedAt !== undefined && controller.session.at > concludedAt
}

// The instruction and the keys

const restartHint = hint("r", "restart")
const designsHint = hint("d", "designs")
const fixHint = hint("enter", "replay with the fix")
const playHint = ({ player }: Commands): KeyHint => hint("space", player.isPlaying ? "pause" : "play")

/** The way back, if the user is not looking at the whole board. */
const guideToBoard = ({ pager, focus }: Commands): Guidance | undefined => {
  if (pager.isList) return { instruction: "Press Esc to return to the board." }
  if (pager.shown === "view") return { instruction: "Press Tab for the next page." }
  if (focus.isZoomed) return { instruction: "Press Esc to return to the whole cluster." }
  return undefined
}

const guideToOutage = ({ controller, phase }: TourState): Guidance => {
  const { player, session } = controller
  const takeOut = `take out ${targetRegion(controller, phase)}`
  if (phase._tag === "chance" && !player.isPlaying)
    return { instruction: `Press x to ${takeOut}.`, hints: [hint("x", takeOut), hint("space", "next order")] }
  if (phase._tag === "waiting" && !session.hasTraffic)
    return { instruction: "Press t to let the customers order again." }
  const instruction = player.isPlaying
    ? "The run pauses at the next confirmed order that has only 1 copy."
    : "Press space to play until a confirmed order has only 1 copy."
  return { instruction, hints: [playHint(controller), hint("x", takeOut)] }
}

const guideToTour = ({ controller, progress }: TourState): Guidance => {
  const { session, focus, node } = controller
  if (session.view.activeFaults.length > 0) return { instruction: "Press h to heal every fault." }
  if (progress.hasShownLoss) return { instruction: "Press r to restart the first minute." }
  return { instruction: `Press x to take out ${focus.region ?? node.id} with this design.` }
}

const guideThroughSteps = ({ controller, phase }: TourState): Guidance => ({
  instruction: controller.player.isPlaying ? "" : "Press space to continue.",
  hints: [playHint(controller), phase._tag === "loss" ? fixHint : hint("enter", "skip")],
})

const guideAfterMiss = ({ player }: Commands, region: string): Guidance => {
  if (player.isPlaying) return { instruction: "Press h to end the outage." }
  return {
    instruction: `Press space to bring ${region} back, and to try again.`,
    hints: [hint("space", "try again"), restartHint],
  }
}

const guideAfterLoss = ({ progress }: TourState): Guidance => ({
  instruction: `Press Enter to replay the same fault, and to ${progress.names.fix}.`,
  hints: [fixHint, { ...hint("tab", "why"), isNeeded: true }, designsHint, restartHint],
})

const guideAfterFix = ({ controller, hasSearched }: TourState): Guidance => {
  const { session, player } = controller
  const explore = [hint("1-5", "open a tier"), designsHint]
  if (!session.open)
    return { instruction: "That was the first minute. Press Esc for all systems and lessons.", hints: explore }
  const instruction = hasSearched
    ? "Press Esc for all systems and lessons, or s to search again."
    : "You chose this outage. Press s to let a property-based test find one."
  return {
    instruction,
    hints: [hint("s", "search"), ...explore, hint("space", player.isPlaying ? "pause" : "continue")],
  }
}

const guidanceOf = (tour: TourState): Guidance => {
  const { controller, phase, progress } = tour
  if (phase._tag === "intro") return { instruction: "", hints: [hint("any key", "skip the introduction")] }
  const wayBack = guideToBoard(controller)
  if (wayBack !== undefined) return wayBack
  const { run, isCounterexample } = controller.session
  if (run.ended && !isCounterexample)
    return { instruction: "The run has ended. Press r to restart.", hints: [restartHint] }
  if (phase._tag === "waiting" || phase._tag === "chance") return guideToOutage(tour)
  if (phase._tag === "free") return guideToTour(tour)

  if (!showsConclusion(tour)) return guideThroughSteps(tour)
  if (phase._tag === "miss") return guideAfterMiss(controller, phase.region)
  if (phase._tag === "loss" && !progress.hasFix) return guideAfterLoss(tour)
  if (phase._tag === "fix") return guideAfterFix(tour)
  // The run has failed in a way that the tour does not cover.
  return { instruction: "Press Enter to see what is violated, and why." }
}

// The board

/** A paused run shows its latest step, because the user may have moved in time. */
const currentStep = ({ controller, phase, stepsShown }: TourState): Milestone | undefined =>
  controller.player.isPlaying ? phase.steps[stepsShown - 1] : phase.steps.at(-1)

const captionOf = (tour: TourState): LayoutOptions["caption"] => {
  if (showsConclusion(tour)) return tour.phase.conclusion
  const step = currentStep(tour)
  if (step?.sentence === undefined)
    return tour.phase._tag === "intro"
      ? { text: "Follow one order through an online shop.", colour: "strong" }
      : undefined
  if (step.column === undefined) return { text: step.sentence, colour: step.colour ?? "strong" }
  return { text: step.sentence, label: `${step.column + 1}`, colour: "accent" }
}

/** A replay shows the journey of the lost order beside its new one, each under the name of its design. */
const comparisonOf = (
  { controller, phase }: TourState,
  labels: readonly DesignRunLabel[],
): LayoutOptions["compared"] => {
  if (phase._tag !== "fix") return undefined
  // The user may have tried other designs since the loss.
  const nth = controller.session.designRuns.findIndex(({ design }) => sameDesign(design, phase.loss.design))
  const [earlier, current] = [labels[nth], labels.at(-1)]
  if (earlier === undefined || current === undefined) return undefined
  return { earlier: phase.loss.journey, names: [earlier.label, current.label] }
}

/** The id is known before the order is placed, which keeps the board from following another one until then. */
const followedOrder = ({ phase, progress }: TourState): string | undefined =>
  phase.journey?.id ?? (phase._tag === "fix" ? phase.loss.journey.id : progress.introducedOrder)

export const tourScreen = (tour: TourState, labels: readonly DesignRunLabel[]): TourScreen => {
  const { instruction, hints } = guidanceOf(tour)
  const column = currentStep(tour)?.column
  // After the conclusion, the board chooses its own caption and order.
  if (isPastConclusion(tour)) return { board: { instruction, column }, hints }
  const compared = comparisonOf(tour, labels)
  return { board: { instruction, column, caption: captionOf(tour), followed: followedOrder(tour), compared }, hints }
}
