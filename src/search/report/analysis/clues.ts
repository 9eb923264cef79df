/**
 * Sentences for what a diagram cannot show at a glance, such as a request that took effect without a response. The slice decides which of
 * them are tied to the violation.
 */

import type { Entry } from "#simulator/kernel"
import type { Clue, ClueContext } from "./clues/clue.ts"
import { crashLoop, dataLosses, interruptedWrites, leftoverFiles } from "./clues/crashes.ts"
import { lateArrivals, overtakenMessages, unansweredRequests, unevenReads } from "./clues/messages.ts"
import { halfOpenConnections, missedSubscriptions, openTransactions, silentConnections } from "./clues/sessions.ts"
import { stalls } from "./clues/stalls.ts"

export type { Clue }

const maxSilentConnections = 3

/** The entries that a clue needs in the diagram. */
export const entriesOfClue = ({ entry, shows = [] }: Clue): readonly Entry[] => [entry, ...shows]

/** The clues of a violation. A card has room for few, so the most specific ones come first. */
export const cluesOf = (context: ClueContext): readonly Clue[] => {
  // A crash loop breaks connections and loses responses all the time, so those are only its symptoms.
  const loop = crashLoop(context)
  if (loop.length > 0) return [...loop, ...leftoverFiles(context)]

  const unanswered = unansweredRequests(context)
  const deadConnections = [
    ...silentConnections(context).slice(0, maxSilentConnections),
    ...halfOpenConnections(context).slice(0, 1),
  ]
  const clues = [
    ...lateArrivals(context),
    ...overtakenMessages(context).slice(-1),
    ...unevenReads(context).slice(0, 1),
    ...unanswered,
    ...dataLosses(context),
    ...interruptedWrites(context, unanswered),
    ...missedSubscriptions(context),
    ...openTransactions(context),
    ...deadConnections,
    ...leftoverFiles(context),
  ]
  // A dead connection already explains why a node has stalled, and so does a checker with several steps.
  return deadConnections.length > 0 || context.violated.violation.steps?.[1] ? clues : [...clues, ...stalls(context)]
}
