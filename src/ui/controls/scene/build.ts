/** Builds the `Scene` of a frame from the state of the controller. */
import type { Scene } from "../../scene.ts"
import { labelRuns } from "../../session/design-runs.ts"
import { followedHops } from "../playback/request-follower.ts"
import { boardCaptions } from "./board-captions.ts"
import { keyHints } from "./key-hints.ts"
import { type ControllerState, offeredNext, offersSearch } from "./state.ts"

/** The dots after a status appear at this interval, in wall milliseconds. */
const dotMillis = 300

/** Dots finish their wires only while the run plays, so that a paused frame is exact. */
const motionOf = ({ controller, follower, speed }: ControllerState): Pick<Scene["board"], "rate" | "hops"> => {
  const { session, player } = controller
  if (!player.isPlaying) return { hops: followedHops(session, undefined) }
  return { rate: speed * player.rate, hops: followedHops(session, follower.progressIn(session)) }
}

/** What the UI is doing, or why it has refused a key. */
const statusOf = ({ controller, card, notice, wall }: ControllerState): string | undefined => {
  const { progress } = controller.session
  if (progress !== undefined) return `${progress.why}: ${Math.floor(100 * Math.min(1, progress.share))} %`
  if (notice !== undefined) return notice
  if (!card.isAwaited) return undefined
  const dots = ".".repeat((wall / dotMillis) % 4)
  return `Rerunning the input to explain it${dots}`
}

const modeOf = ({ controller, card, isOver }: ControllerState): Scene["mode"] => {
  if (card.violation !== undefined) return "broken"
  return isOver ? "over" : controller.player.mode
}

const boardOf = (state: ControllerState, guided: Scene["board"] | undefined): Scene["board"] => {
  const { controller } = state
  const { session, pager, focus } = controller
  const { stops, opensAt } = controller.player
  const { violation } = state.card
  return boardCaptions(session, {
    selected: focus.region ?? focus.node.id,
    zoom: focus.zoom(),
    opensAt,
    stops,
    isAtStop: controller.isAtStop,
    motion: motionOf(state),
    violation,
    status: statusOf(state),
    guided,
    next: state.card.isClosed ? offeredNext(state) : undefined,
    offersSearch: offersSearch(state),
    awaitsViews: pager.page === "view" && controller.player.isOverdue,
    isScripted: controller.narrator.isScripted,
    isLesson: controller.options.isLesson === true,
    describe: (entry) => pager.list().describe(entry),
  })
}

export const buildScene = (state: ControllerState): Scene => {
  const { controller } = state
  const { session, tracePanel, pager } = controller
  const { shown: card, violation } = state.card
  const { stops } = controller.player
  const labels = labelRuns(session)
  const designRuns = controller.tour?.labelled(labels) ?? labels
  const guided = controller.tour?.screen(designRuns)
  return {
    mode: modeOf(state),
    scenario: guided ? "" : session.scenario.name,
    seed: session.run.input.seed,
    speed: state.speed,
    designRuns,
    statuses: session.invariantStatuses,
    // The first minute has its own words for its fix.
    counterexampleTo: guided ? undefined : session.counterexampleTo,
    conclusion: state.isOver ? session.conclusion : undefined,
    invariant: pager.invariant,
    view: session.view,
    head: session.head,
    horizon: session.run.ended
      ? Math.max(1, session.head)
      : session.snapshots.horizon(Math.max(session.head, stops.at(-1)?.at ?? 0)),
    marks: session.snapshots.marks,
    moods: session.snapshots.moods,
    violations: session.violations,
    violation,
    card,
    page: pager.shown,
    allowsPanels: controller.tour === undefined && controller.options.isLesson !== true,
    views: pager.views,
    board: boardOf(state, guided?.board),
    rows: (maxRows) => pager.rows(maxRows),
    scroll: pager.scroll,
    filter: tracePanel.filter,
    matches: tracePanel.filter === "" ? undefined : pager.list().count(session.index),
    typing: tracePanel.typing,
    showsAll: tracePanel.showsAll,
    overlay: controller.overlays.overlay,
    hints: keyHints(state, guided?.hints),
  }
}
