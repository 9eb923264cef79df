/** Finds the connections that are in trouble at the time of a violation, and describes them. */

import { type Entry, Kind } from "#simulator/kernel"
import { isRedisCommand } from "#simulator/kit"
import { entryFormatter, formatInstant, type RunResult } from "#simulator/run"
import { plural } from "#simulator/text"
import {
  type ConnectionSide,
  client,
  isOpenAt,
  otherSide,
  quoteOf,
  server,
  sides,
  type TracedConnection,
} from "./connections.ts"
import { longTransit } from "./fault-attribution.ts"
import { nodeIdOf } from "./nodes.ts"

/** A loop that has not repeated its blocking command for this many microseconds has stopped. */
const longSilence = 2_000_000

const timeOf = ({ at }: Entry): string => `${formatInstant(at)} ms`

const isOpen = (connection: TracedConnection): boolean => sides.every((side) => isOpenAt(connection, side))

/** If only one side of a connection has ended, and not just now: that end, the other side, and a clause that says so. */
export const halfOpen = (result: RunResult, { nodes, ends }: TracedConnection, now: number) => {
  const openSide = sides.find((side) => ends[side] === undefined)
  if (openSide === undefined) return undefined
  const end = ends[otherSide(openSide)]
  if (end === undefined || now - end.at <= longTransit) return undefined
  const how = end.kind === Kind.send ? "closed" : "lost"
  const keeper = nodeIdOf(result, nodes[openSide])
  const what = `${nodeIdOf(result, end.node)} ${how} the connection at ${timeOf(end)}, but ${keeper} keeps it open`
  return { openSide, end, what }
}

/** Whether a Redis connection works, and its last command waits for data. */
const isListening = (connection: TracedConnection): boolean => {
  const last = connection.command?.value
  return isOpen(connection) && isRedisCommand(last) && last.result === "waits"
}

/** A timeout, a count or a position in a stream, such as `0.5`, `1700-2` or `$`. The digits in a key such as `queue1` do not match. */
const numericArgument = / [\d$.-]+(?= |$)/g

/** It is equal for connections between the same nodes whose blocking commands differ only in their numeric arguments. */
const loopOf = ({ nodes, blocking }: TracedConnection): string | undefined =>
  isRedisCommand(blocking?.value) ? `${nodes} ${blocking.value.command.replace(numericArgument, "")}` : undefined

/** The command that still awaits a reply after the server has lost the connection, or a blocking one that no connection has repeated. */
const finalCommandOf = (connection: TracedConnection, all: readonly TracedConnection[]): Entry | undefined => {
  const { pending, blocking, command } = connection
  const isAbandoned = isOpenAt(connection, client) && !isOpenAt(connection, server) && pending?.isAwaited
  if (isAbandoned) return command
  if (blocking === undefined || isListening(connection)) return undefined
  const isRepeated = all.some(
    (other) => other.blocking && other.blocking.index > blocking.index && loopOf(other) === loopOf(connection),
  )
  return isRepeated ? undefined : blocking
}

/** The Redis connections of the `stuck` nodes that have gone silent, each with its last command that matters. */
export const silentAmong = (connections: readonly TracedConnection[], now: number, stuck: readonly number[]) => {
  const silent = new Map<TracedConnection, Entry>()
  for (const connection of connections.filter(({ nodes }) => stuck.includes(nodes[client]))) {
    const command = finalCommandOf(connection, connections)
    if (command !== undefined && now - command.at >= longSilence) silent.set(connection, command)
  }
  return silent
}

/** Clauses about the transaction and the locks of a connection. There are none once the server has closed or lost it. */
const statesInDatabase = (connection: TracedConnection, all: readonly TracedConnection[]): string[] => {
  const { name, blockers, transaction, advisoryLock } = connection
  if (name === undefined || !isOpenAt(connection, server)) return []
  const waiters = all.filter((other) => isOpenAt(other, server) && other.blockers?.includes(name))
  const states: string[] = []
  if (transaction) states.push(`in a transaction since ${timeOf(transaction.begin)}`)
  if (transaction?.writes) states.push(`has ${plural(transaction.writes, "uncommitted write")}`)
  if (advisoryLock) states.push(`holds an advisory lock since ${timeOf(advisoryLock)}`)
  if (waiters.length > 0) states.push(`holds a lock that blocks ${waiters.map((each) => each.name).join(", ")}`)
  if (blockers) states.push(`awaits a lock of ${blockers.join(", ")}`)
  return states
}

const overdueRequestOf = (connection: TracedConnection, now: number): Entry | undefined => {
  const { pending } = connection
  if (!isOpenAt(connection, client) || !pending?.isAwaited) return undefined
  // A Redis command that blocks, or a request that has just been sent, is no sign of trouble.
  const isNormal = isListening(connection) || now - pending.request.at <= longTransit
  return isNormal ? undefined : pending.request
}

/** The moment of the violation, which all diagnoses share. */
interface Moment {
  readonly result: RunResult
  readonly format: (entry: Entry) => string
  readonly connections: readonly TracedConnection[]
  readonly silent: ReadonlyMap<TracedConnection, Entry>
  readonly now: number
  readonly stuck: readonly number[]
}

/** The side at which a stuck node keeps the connection open. */
const stuckSideOf = (connection: TracedConnection, { stuck }: Moment): ConnectionSide | undefined =>
  sides.find((side) => isOpenAt(connection, side) && stuck.includes(connection.nodes[side]))

/** A clause about a client that awaits a response, or whose loop has stopped. */
const statesOfClient = (connection: TracedConnection, { format, silent, now }: Moment): readonly string[] => {
  const overdue = overdueRequestOf(connection, now)
  if (overdue) return [`awaits the response to ${quoteOf(format, overdue)} at ${timeOf(overdue)}`]
  const lastCommand = silent.get(connection)
  return lastCommand ? [`has not repeated ${quoteOf(format, lastCommand)} since ${timeOf(lastCommand)}`] : []
}

/** In an unknown protocol, the last data is the only hint at what a stuck node waits for. */
const lastTraffic = (connection: TracedConnection, moment: Moment): readonly string[] => {
  const { result, format, now } = moment
  const side = stuckSideOf(connection, moment)
  if (side === undefined || connection.isDatabase || overdueRequestOf(connection, now)) return []
  const [sent, received] = [connection.sent[side], connection.received[side]]
  const states: string[] = []
  if (sent) states.push(`${nodeIdOf(result, sent.node)} last sent ${quoteOf(format, sent)} at ${timeOf(sent)}`)
  if (received) states.push(`${nodeIdOf(result, received.node)} last received data at ${timeOf(received)}`)
  return states
}

const statesOf = (connection: TracedConnection, moment: Moment): readonly string[] => {
  const states = [...statesInDatabase(connection, moment.connections), ...statesOfClient(connection, moment)]
  // Any crash leaves half-open connections behind. They matter only if something depends on them.
  const matters = states.length > 0 || stuckSideOf(connection, moment) !== undefined
  const half = halfOpen(moment.result, connection, moment.now)
  if (half && matters) states.push(`half-open, because ${half.what}`)
  return [...states, ...lastTraffic(connection, moment)]
}

/**
 * One line for each connection that is in a transaction, holds or awaits a lock, awaits a response, or is open at a `stuck` node. One
 * more line counts the others.
 */
export const describeConnections = (
  result: RunResult,
  connections: readonly TracedConnection[],
  now: number,
  stuck: readonly number[],
): readonly string[] => {
  const id = (node: number) => nodeIdOf(result, node)
  const silent = silentAmong(connections, now, stuck)
  const moment = { result, format: entryFormatter(result), connections, silent, now, stuck }

  const lines: string[] = []
  let healthy = 0
  for (const connection of connections) {
    const { name, nodes } = connection
    const states = statesOf(connection, moment)
    if (states.length > 0) lines.push(`${name ?? id(nodes[client])}→${id(nodes[server])}: ${states.join("; ")}`)
    else if (isOpen(connection)) healthy++
  }
  if (lines.length > 0 && healthy > 0) lines.push(`and ${plural(healthy, "healthy connection")}`)
  return lines
}
