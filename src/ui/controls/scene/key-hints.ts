/** Which keys the key bar offers during a run. */
import { hint, type KeyHint } from "#lessons"
import type { Commands } from "../commands.ts"
import { type Binding, bindings } from "../key-bindings.ts"
import type { Pager } from "../pager.ts"
import { expectsViolation } from "../playback/pause-rule.ts"
import { type ControllerState, offeredNext, offersSearch } from "./state.ts"

/** The keys of the trace or the invariants. */
const listHints = (pager: Pager): readonly KeyHint[] => {
  const turn = hint("tab", "next page")
  const ofRows = [hint("↑↓", "select"), hint("enter", "details")]
  if (pager.page !== "trace") return [turn, ...ofRows]
  const filters = [hint("/", "filter"), hint("a", "all")]
  if (pager.rows(1).length === 0) return [turn, ...filters]
  return [turn, ...ofRows, ...filters, ...(pager.selectsRequest ? [hint("v", "draw request")] : [])]
}

/** A script offers its card only after the last step, because the card gives the outcome away. */
const hasCardToShow = ({ narrator, session }: Commands): boolean => {
  if (!narrator.isScripted) return session.violations.length > 0
  return narrator.card !== undefined && session.at >= narrator.lastNeeded
}

const isOffered = (controller: Commands, binding: Binding): boolean => {
  const { isQuiet, view, actions, scenario } = controller.session
  // The controller adds space itself, because its label changes.
  if (binding.shown === "space") return false
  const isUsedByHand = isQuiet || view.requests.all.length > 0
  if (binding.isByHand && !isUsedByHand) return false
  // Until there is an action to replay, the designs leave their room to the members, which the prompt names.
  const promptsForMembers = isQuiet && actions.length === 0 && scenario.system.manual?.membership !== undefined
  if (binding.shown === "d" && promptsForMembers) return false
  return binding.disabledReason?.(controller) === undefined
}

/** A quiet system needs a write while it has no traffic. At its opening, it also shows that it has tiers or members. */
const isNeeded = ({ session: { isQuiet, actions, scenario, hasTraffic } }: Commands, { shown }: Binding): boolean => {
  if (!isQuiet) return false
  if (shown === "w") return !hasTraffic
  const isSpecial = shown === "1-5" || (shown === "m" && scenario.system.manual?.membership !== undefined)
  return isSpecial && actions.length === 0
}

/** The enabled bindings that have a label, in the order of the help. */
const bindingHints = (controller: Commands): readonly KeyHint[] =>
  bindings.flatMap((each) =>
    each.hint !== undefined && isOffered(controller, each)
      ? { ...hint(each.shown, each.hint), isNeeded: isNeeded(controller, each) }
      : [],
  )

/** Whether the run has no further step to show. It then plays to its end, and restarts by itself with the next seed. */
const isRestartNext = ({ session, player }: Commands): boolean => {
  const { loops, isExtended, at, run } = session
  const lastStop = player.stops.at(-1)
  if (!loops || (lastStop !== undefined && lastStop.at > at)) return false
  if (expectsViolation(session)) return false
  const hasFinishedScript = !isExtended && lastStop !== undefined
  return hasFinishedScript || at >= run.input.calmAt
}

/** What space does on a card. After the end of the run, it only shows the card again. */
const resumeHints = ({ controller, isOver }: ControllerState): readonly KeyHint[] =>
  isOver ? [] : [hint("space", isRestartNext(controller) ? "finish, next seed" : "continue")]

const playHint = ({ controller, card, isOver }: ControllerState): KeyHint => {
  if (isOver) return hint("r", "restart")
  if (controller.player.isPlaying) return hint("space", "pause")
  const hasPausedItself = controller.isAtStop || card.violation !== undefined
  return hint("space", hasPausedItself ? "continue" : "play")
}

/** The keys of the topmost part of the screen. Those of a tour replace those of the page. */
export const keyHints = (state: ControllerState, ofTour: readonly KeyHint[] | undefined): readonly KeyHint[] => {
  const { controller, card, size, escapeLabel } = state
  const { session, pager, tracePanel } = controller
  if (tracePanel.typing) return [hint("enter", "apply"), hint("esc", "clear"), hint("!text", "exclude matches")]
  if (controller.hasDialog) return [hint("esc", "close")]
  if (session.isRerunning) return [hint("esc", "cancel"), hint("q", "quit")]
  const up = escapeLabel === undefined ? [] : [hint("esc", escapeLabel)]
  const next = offeredNext(state) === undefined ? [] : [hint("n", "next")]
  const always = [...up, hint("?", "help"), hint("q", "quit")]
  if (card.shown !== undefined) return [...card.hints(size, [...next, ...resumeHints(state)]), ...always]
  if (ofTour !== undefined) return [...ofTour, ...always]
  if (pager.isList) return [...listHints(pager), playHint(state), ...always]
  const why = hasCardToShow(controller) ? [hint("enter", "why")] : []
  const search = offersSearch(state) ? [hint("s", "search")] : []
  return [playHint(state), ...search, ...why, ...next, ...up, ...bindingHints(controller)]
}
