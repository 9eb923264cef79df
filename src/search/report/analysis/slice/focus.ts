/** What a violation is about: its events, its keys, and the servers at which it waits. The slice grows from these. */

import { type Entry, Kind } from "#simulator/kernel"
import { canonicalJson, isLivenessReason, type RunResult } from "#simulator/run"
import { proofOf, type ViolatedInvariant } from "../happened-before.ts"
import { nodeIdOf } from "../nodes.ts"
import { isOutage, type RunSteps, valuesOf } from "../steps.ts"
import { few } from "./edges.ts"

export interface SliceFocus {
  /** The events that prove the violation. */
  readonly events: readonly Entry[]
  /** Whether the invariant has named its evidence. If not, `events` may include a guess. */
  readonly hasEvidence: boolean
  /** The other events that the invariant has read, with the most relevant one last. */
  readonly read: readonly Entry[]
  /** The identifiers in the violation's sentences, and the operations behind its events. */
  readonly keys: ReadonlySet<string>
  readonly isLiveness: boolean
  /** The servers at which a liveness violation waits. */
  readonly stuck: readonly number[]
  /** The servers that the violation's sentences name. */
  readonly namedServers: readonly number[]
}

/** These numbers say how long a final check was retried. After a long wait, they would look like identifiers. */
const effortOfCheck = /\d+ attempts? in \d+ s/

export const focusOf = (result: RunResult, violated: ViolatedInvariant, steps: RunSteps): SliceFocus => {
  const { because, reason, steps: statedSteps = [] } = violated.violation
  const words = valuesOf([because.replace(effortOfCheck, ""), statedSteps.map(({ what }) => what)])
  const isNode = (word: string) => result.world.nodes.some(({ id }) => id === word)
  const identifiers = words.filter((word) => isIdentifier(word) && !isNode(word))

  const proof = proofOf(violated).map((index) => result.trace.entry(index))
  const read = eventsRead(result, violated, steps).filter((event) => !proof.some((each) => isRepeat(event, each)))
  const relevant = relevantAmong(read, words, proof)

  // If the invariant names no events, the one that fits its sentence best stands in for them.
  const hasEvidence = proof.length > 1 || statedSteps.length > 0
  const bestFit = relevant.findLast(({ value }) => valuesOf(value).some((word) => identifiers.includes(word)))
  const events = hasEvidence || bestFit === undefined ? proof : [...proof, bestFit]

  const isLiveness = violated.kind === "eventually" || isLivenessReason(reason)
  const servers = result.world.nodes.flatMap(({ client }, node) => (client || steps.databases.has(node) ? [] : node))
  const serversIn = (text: readonly string[]) => servers.filter((node) => text.includes(nodeIdOf(result, node)))
  return {
    events,
    hasEvidence,
    read: relevant.length > 0 ? relevant : read,
    keys: keysOf(steps, events, identifiers),
    isLiveness,
    stuck: isLiveness ? stuckAmong(servers, serversIn(valuesOf(because)), [...events, ...read.toReversed()]) : [],
    namedServers: serversIn(words),
  }
}

/** An identifier mixes digits with other characters, or has 3 digits. Small numbers and plain words, such as a status, identify nothing. */
const isIdentifier = (word: string): boolean => /\D.*\d|\d.*\D|\d{3}/.test(word)

/** Whether two entries are the same, or are equal responses to equal calls. The second one then explains nothing. */
const isRepeat = (a: Entry, b: Entry): boolean => {
  if (a.kind !== Kind.return || b.kind !== Kind.return) return a.index === b.index
  return canonicalJson({ ...a.value, id: "" }) === canonicalJson({ ...b.value, id: "" })
}

/** The steps of programs that the invariant has read. */
const eventsRead = ({ trace }: RunResult, { violation, read = [] }: ViolatedInvariant, steps: RunSteps) => {
  // An invariant with a deadline reads unrelated events, as the ticks of its clock.
  if (violation.waitsSince !== undefined) return []
  return read
    .filter((index) => steps.has(steps.drawnAt(index)) || steps.changes.has(index))
    .map((index) => trace.entry(index))
    .filter((event) => event.kind !== Kind.calm && !isOutage(event))
}

/** The events that share values with the violation's `words`, or else with its proof. The best match is last. */
const relevantAmong = (events: readonly Entry[], words: readonly string[], proof: readonly Entry[]) => {
  const mentioned = sortedByMatch(events, words)
  const candidates = mentioned.length > 0 ? mentioned : events
  return sortedByMatch(candidates, [...words, ...valuesOf(proof.map(({ value }) => value))])
}

/** The events that contain any of the words, with the best match last. A rare word counts more. */
const sortedByMatch = (events: readonly Entry[], words: readonly string[]): readonly Entry[] => {
  const scored = events.map((event) => ({ event, values: valuesOf(event.value), score: 0 }))
  for (const word of new Set(words)) {
    const matches = scored.filter(({ values }) => values.includes(word))
    for (const match of matches) match.score += 1 + 1 / matches.length
  }
  return scored
    .filter(({ score }) => score > 0)
    .sort((a, b) => a.score - b.score)
    .map(({ event }) => event)
}

/** The first identifiers that name an operation or occur in the events, and the operations behind the events. */
const keysOf = (steps: RunSteps, events: readonly Entry[], identifiers: readonly string[]): ReadonlySet<string> => {
  const isKey = (word: string) => steps.inputIds.has(word) || events.some((event) => steps.keysOf(event).has(word))
  const operations = events.map(({ index }) => steps.inputOperationOf(index)).filter((id) => id !== "")
  return new Set([...identifiers.filter(isKey).slice(0, few), ...operations])
}

const stuckAmong = (servers: readonly number[], named: readonly number[], events: readonly Entry[]) => {
  const isLarge = servers.length > few
  // In a large system, the events of a violation may be far from the node at which it waits, which its sentence then names.
  if (isLarge && named.length > 0) return named.slice(0, few)
  const active = [...new Set(events.map(({ node }) => node))].filter((node) => servers.includes(node))
  if (active.length > 0) return active.slice(0, few)
  // Without any hint, every server is a suspect, which helps only if there are few.
  return isLarge ? [] : servers
}
