/** Clues about connections: transactions and locks that are never released, missed messages, and connections that no longer work. */

import { isStatement } from "#simulator/kit"
import { formatInstant } from "#simulator/run"
import { plural } from "#simulator/text"
import { halfOpen, silentAmong } from "../connection-states.ts"
import { client, server, type TracedConnection } from "../connections.ts"
import { longTransit } from "../fault-attribution.ts"
import { boundsOf } from "../subscriptions.ts"
import type { Clue, ClueContext } from "./clue.ts"

/** The transaction or the lock that a connection has kept for long, with a clause that says so. */
const unreleasedBy = ({ ends, transaction, advisoryLock, rolledBack }: TracedConnection, now: number) => {
  if (rolledBack !== undefined) {
    const { begin, end, writes } = rolledBack
    if (writes === 0 || end.at - begin.at <= longTransit) return undefined
    const clause = `begins a transaction and never ends it, so the server rolls back its ${plural(writes, "write")}`
    return { entry: begin, clause }
  }
  // The server releases everything when its side ends.
  if (ends[server] !== undefined) return undefined
  const entry = advisoryLock ?? transaction?.begin
  if (entry === undefined || now - entry.at <= longTransit) return undefined
  const clause = advisoryLock ? "takes an advisory lock, and keeps it" : "begins a transaction, which stays open"
  return { entry, clause }
}

export const openTransactions = ({ steps, stuck, violated }: ClueContext): readonly Clue[] =>
  steps.connections.flatMap((connection) => {
    const unreleased = unreleasedBy(connection, violated.violation.at)
    if (unreleased === undefined) return []
    const { entry, clause } = unreleased
    const what = `${connection.name} ${clause}`
    // A lock that is still held can block a stuck node, whatever its statements are about.
    if (stuck.length > 0 && connection.rolledBack === undefined) return { entry, what }
    const about = steps.entries.filter(
      ({ index, value }) => index >= entry.index && isStatement(value) && value.connection === connection.name,
    )
    return { entry, what, about }
  })

/** The subscriptions that end before a message is published, or begin after it. */
export const missedSubscriptions = ({ steps }: ClueContext): readonly Clue[] =>
  [...Map.groupBy(steps.missedMessages, ({ subscription }) => subscription)].flatMap(([subscription, missed]) => {
    const { connection, channel, begin } = subscription
    const subscribes = `${connection.name} subscribes to “${channel}”`
    const publications = missed.map(({ publication }) => publication)
    const { early = [], late = [] } = Object.groupBy(publications, ({ index }) =>
      index < begin.index ? "early" : "late",
    )
    const [, end] = boundsOf(subscription)
    const clues: Clue[] = []
    if (end !== undefined && late.length > 0) {
      const ends = `${isStatement(end.value) ? "unsubscribes" : "its connection ends"} at ${formatInstant(end.at)} ms`
      const what = `${subscribes}, but ${ends}, before a message is published`
      clues.push({ entry: begin, what, about: late, shows: [end] })
    }
    if (early.length > 0)
      clues.push({ entry: begin, what: `${subscribes} only after a message is published`, about: early })
    return clues
  })

export const silentConnections = ({ steps, stuck, violated }: ClueContext): readonly Clue[] =>
  [...silentAmong(steps.connections, violated.violation.at, stuck)].map(([{ name, sent }, entry]) => {
    const hasSentMore = sent[client] !== undefined && sent[client].index > entry.index
    const ending = hasSentMore ? "gets no further reply" : "goes silent"
    return { entry, what: `${name} sends ${steps.quote(entry)}, and then ${ending}` }
  })

/** The connections that a stuck node still uses, although the other side has ended. */
export const halfOpenConnections = ({ result, violated, steps, stuck, chain }: ClueContext): readonly Clue[] =>
  steps.connections.flatMap((connection) => {
    const half = halfOpen(result, connection, violated.violation.at)
    if (half === undefined || !stuck.includes(connection.nodes[half.openSide])) return []
    // An idle connection in a pool may stay half-open without harm.
    const isIdleInPool = connection.isDatabase && !connection.pending?.isAwaited
    const lastData = connection.received[half.openSide]
    const hasLedToViolation = lastData !== undefined && chain.has(lastData.index)
    return isIdleInPool && !hasLedToViolation ? [] : { entry: half.end, what: half.what }
  })
