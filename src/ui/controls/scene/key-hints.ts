/** Which keys the key bar offers on the pages of a run. */
import { hint, type KeyHint } from "#lessons"
import type { Commands } from "../commands.ts"
import { type Binding, bindings } from "../key-bindings.ts"
import type { Pager } from "../pager.ts"

/** The keys of the trace or the invariants. */
export const listHints = (pager: Pager): readonly KeyHint[] => {
  const turn = hint("tab", "next page")
  const ofRows = [hint("↑↓", "select"), hint("enter", "details")]
  if (pager.page !== "trace") return [turn, ...ofRows]
  const filters = [hint("/", "filter"), hint("a", "all")]
  if (pager.rows(1).length === 0) return [turn, ...filters]
  return [turn, ...ofRows, ...filters, hint("v", "draw request")]
}

/** A script offers its card only after the last step, because the card gives the outcome away. */
export const hasCardToShow = ({ narrator, session }: Commands): boolean => {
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
export const bindingHints = (controller: Commands): readonly KeyHint[] =>
  bindings.flatMap((each) =>
    each.hint !== undefined && isOffered(controller, each)
      ? { ...hint(each.shown, each.hint), isNeeded: isNeeded(controller, each) }
      : [],
  )
