/** Clues about messages: lost responses, late or overtaken messages, and data that TCP has split or joined. */

import { type Entry, Kind } from "#simulator/kernel"
import { isUnevenRead } from "#simulator/kit"
import { formatDuration } from "#simulator/run"
import { segmentOf } from "../connections.ts"
import { longTransit } from "../fault-attribution.ts"
import { nodeIdOf } from "../nodes.ts"
import type { RunSteps } from "../steps.ts"
import { unansweredIn } from "../unanswered.ts"
import { type Clue, type ClueContext, minSeries, quoteWithTag, seenByInvariant } from "./clue.ts"

const isData = (entry: Entry): boolean => entry.kind === Kind.deliver && segmentOf(entry)._tag === "~bytes"

/** Requests that took effect, and whose response never arrived. */
export const unansweredRequests = ({ result, violated, steps, stuck }: ClueContext): readonly Clue[] => {
  // Between the nodes of a protocol, a lost response is routine. It matters if the request takes effect again.
  const isRoutine = steps.connections.length === 0 && stuck.length === 0
  const takesEffectAgain = (request: Entry) =>
    steps.equalTo(request).some((each) => each.index > request.index && steps.hasEffect(each))
  return unansweredIn(result, steps.connections, violated.violation.entry)
    .filter((request) => !isRoutine || takesEffectAgain(request))
    .map((entry) => {
      const receiver = nodeIdOf(result, entry.node)
      const sender = nodeIdOf(result, steps.actorOf(entry))
      const what = `${receiver} handles ${quoteWithTag(steps, entry)}, but the response never reaches ${sender}`
      return { entry, what, about: [entry], isUnanswered: true }
    })
}

/** The close with which the sender of data gave up waiting, before that data arrived. */
const closeBefore = (steps: RunSteps, arrival: Entry): Entry | undefined => {
  const sent = steps.originOf(arrival)
  if (arrival.at - sent.at < longTransit) return undefined
  const connection = steps.connections.find(({ ends }) =>
    ends.some((end) => end && segmentOf(end).id === segmentOf(sent).id),
  )
  if (connection === undefined) return undefined
  // If the receiver closed first, as a caller does after its timeout, the sender has only followed it.
  const [close] = connection.ends.filter((end) => end !== undefined).sort((a, b) => a.index - b.index)
  if (close?.kind !== Kind.send || close.node !== sent.node) return undefined
  const hasWaited = close.at - sent.at >= longTransit
  return hasWaited && close.index < arrival.index ? close : undefined
}

/** Data whose sender waited, and then closed the connection before the data arrived. */
export const lateArrivals = ({ result, steps }: ClueContext): readonly Clue[] => {
  const arrivals = steps.all.filter(isData)
  return arrivals.flatMap((entry) => {
    const close = closeBefore(steps, entry)
    if (close === undefined) return []
    const isHeartbeat = steps.equalTo(entry).filter(({ index }) => index < entry.cause).length >= minSeries
    if (isHeartbeat) return []

    const when = `${formatDuration(entry.at - close.at)} after ${nodeIdOf(result, close.node)} has closed the connection`
    const what = `${steps.quote(entry)} reaches ${nodeIdOf(result, entry.node)} ${when}`
    const later = arrivals.findLast((each) => overtakes(each, entry) && each.cause > close.index)
    if (later === undefined) return { entry, what, about: [entry] }
    return { entry, what: `${what}. The later ${steps.quote(later)} has overtaken it`, about: [entry], shows: [later] }
  })
}

/** Whether one delivery precedes another on the same link, although it was sent later. The cause of a delivery is its send. */
const overtakes = (fast: Entry, slow: Entry): boolean =>
  fast.node === slow.node && fast.peer === slow.peer && fast.cause > slow.cause && fast.index < slow.index

/** Delayed messages that change what a liveness property reads, after a later message has changed that too. */
export const overtakenMessages = (context: ClueContext): readonly Clue[] => {
  const { result, steps, stuck } = context
  if (stuck.length === 0) return []
  const seen = steps.ofKind(Kind.deliver).filter(seenByInvariant(context))
  const delayed = seen.filter((entry) => steps.faultsOf(entry).length > 0 && !isData(entry))
  return delayed.flatMap((entry) => {
    const later = seen.findLast((each) => overtakes(each, entry) && steps.quote(each) !== steps.quote(entry))
    if (later === undefined) return []
    const what = `${steps.quote(entry)} takes effect at ${nodeIdOf(result, entry.node)} after the later ${steps.quote(later)}`
    return { entry, what, about: [entry], shows: [later] }
  })
}

/** Reads that got a part of a write, or several writes. */
export const unevenReads = ({ result, steps, chain }: ClueContext): readonly Clue[] => {
  // A fault is a likelier cause.
  if (result.input.faults.length > 0) return []
  return steps.entries.flatMap((entry) => {
    if (!isUnevenRead(entry.value) || !chain.has(entry.cause)) return []
    // A known protocol usually has a parser that does not depend on the sizes of reads.
    const isKnownProtocol = Object.hasOwn(segmentOf(result.trace.entry(entry.cause)), "messages")
    if (isKnownProtocol) return []
    const { bytes, sent, writes } = entry.value
    const got = bytes < sent ? `only ${bytes} of ${sent} bytes` : `${writes} writes`
    const what = `${nodeIdOf(result, entry.node)} gets ${got} in one read. TCP does not keep the boundaries of writes`
    return { entry, what }
  })
}
