/**
 * Finds the messages of Redis and Postgres that were published while a subscriber did not listen. No event shows such a loss: what
 * explains it is the end of the subscription, which may be much earlier, on another connection, and without the channel's name.
 */

import { type Entry, Kind } from "#simulator/kernel"
import { isRedisCommand, isSqlStatement, isStatement, type SqlStatement } from "#simulator/kit"
import { client, opensTransaction, server, type TracedConnection, transactionEndOf } from "./connections.ts"

/** The channels, patterns and shard channels of Redis are separate. Postgres has only channels. */
type Family = "channel" | "pattern" | "shard"

/** What a statement does. Without `channels`, it unsubscribes from its whole family. */
interface Action {
  readonly verb: "subscribe" | "unsubscribe" | "publish"
  readonly family: Family
  readonly channels: readonly string[]
}

export interface Subscription {
  readonly connection: TracedConnection
  readonly family: Family
  readonly channel: string
  readonly begin: Entry
  /** The statement that has unsubscribed, or the end of the connection. */
  end: Entry | undefined
}

/** A publication, and the subscription that is nearest to it at a node which had none then. */
export interface MissedMessage {
  readonly publication: Entry
  readonly subscription: Subscription
}

const familiesByPrefix: Readonly<Record<string, Family>> = { "": "channel", p: "pattern", s: "shard" }

const actionsOfRedis = ([name = "", ...channels]: readonly string[]): readonly Action[] => {
  if (name === "reset")
    return Object.values(familiesByPrefix).map((family) => ({ verb: "unsubscribe", family, channels }))
  const [, prefix = "", verb] = /^([ps]??)(subscribe|unsubscribe|publish)$/.exec(name) ?? []
  return [{ verb: verb as Action["verb"], family: familiesByPrefix[prefix] as Family, channels }]
}

const sqlVerbs = { listen: "subscribe", unlisten: "unsubscribe", notify: "publish" } as const
const sqlActions = /(?:^|;)\s*(listen|unlisten|notify)\b\s*(?:"([^"]+)"|([^\s,;*]+)|\*)|\bpg_notify\s*\(\s*'([^']+)'/gi

/**
 * The actions that a query has executed. Its text may also have some in a function, a rule or a block, so its command tags decide: each
 * keyword has its own tag, and a call of `pg_notify` counts unless the query has such code.
 */
const actionsOfSql = ({ sql, result }: typeof SqlStatement.Type): readonly Action[] => {
  const tags = result.split("; ")
  if (tags.some((tag) => tag.startsWith("ERROR"))) return []
  const hasCode = tags.some((tag) => /^(CREATE (FUNCTION|PROCEDURE|RULE|VIEW)|DO)$/.test(tag))
  return [...sql.matchAll(sqlActions)].flatMap(([, keyword, quoted, plain, argument]) => {
    if (keyword === undefined ? hasCode : !tags.includes(keyword.toUpperCase())) return []
    // Postgres folds a name to lower case, unless it is quoted.
    const channel = quoted ?? argument ?? plain?.toLowerCase()
    const verb = sqlVerbs[(keyword ?? "notify").toLowerCase() as keyof typeof sqlVerbs]
    return { verb, family: "channel", channels: channel === undefined ? [] : [channel] }
  })
}

/** The actions of a connection, each with the entry at which it takes effect. In a transaction of Postgres, that is the commit. */
function* actionsOf({ statements }: TracedConnection): Generator<readonly [Entry, Action]> {
  let uncommitted: Action[] | undefined
  for (const entry of statements) {
    const { value } = entry
    if (isRedisCommand(value)) for (const action of value.pubSub?.flatMap(actionsOfRedis) ?? []) yield [entry, action]
    if (!isSqlStatement(value) || value.result.startsWith("waits")) continue
    const end = transactionEndOf(value)
    if (end === "rollback") uncommitted = undefined
    // The statements after a rollback in the same query still count.
    const sql = end === "rollback" ? value.sql.replace(/^.*\b(rollback|abort)\b/is, "") : value.sql
    const actions = [...(uncommitted ?? []), ...actionsOfSql({ ...value, sql })]
    if (end !== "commit" && (uncommitted !== undefined || opensTransaction(value))) {
      uncommitted = actions
      continue
    }
    for (const action of actions) yield [entry, action]
    uncommitted = opensTransaction(value) ? [] : undefined
  }
}

/** Whether a channel matches a pattern of Redis, which has `*`, `?`, sets and escapes. */
const matchesPattern = (pattern: string, channel: string): boolean => {
  const literal = (character: string) => `\\u{${character.codePointAt(0)?.toString(16)}}`
  const range = (_: string, from: string, to = from) => [from, to].sort().map(literal).join("-")
  const source = pattern.replace(/\[(\^?)((?:\\.|[^\]])*)\]|\\?(.)/gsu, (token, negation, set, character) => {
    if (set !== undefined) return `[${negation}${set.replace(/\\?(.)(?:-(.))?/gsu, range)}]`
    return { "*": ".*", "?": "." }[token] ?? literal(character)
  })
  return new RegExp(`^${source}$`, "su").test(channel)
}

const covers = ({ family, channel }: Subscription, published: Action): boolean =>
  family === "pattern"
    ? published.family === "channel" && published.channels.some((each) => matchesPattern(channel, each))
    : published.family === family && published.channels.includes(channel)

/** The entry after which a connection receives nothing. A client that has only sent its close may read until the server follows. */
const lossOf = ({ ends }: TracedConnection): Entry | undefined =>
  ends.filter((end, side) => end !== undefined && (side === server || end.kind !== Kind.send)).sort(byIndex)[0]

const byIndex = (a: Entry | undefined, b: Entry | undefined): number => (a?.index ?? 0) - (b?.index ?? 0)

const subscriptionsOf = (connection: TracedConnection): readonly Subscription[] => {
  const all: Subscription[] = []
  for (const [entry, { verb, family, channels }] of actionsOf(connection)) {
    if (verb === "subscribe")
      all.push(...channels.map((channel) => ({ connection, family, channel, begin: entry, end: undefined })))
    if (verb !== "unsubscribe") continue
    for (const each of all)
      if (each.family === family && (channels.length === 0 || channels.includes(each.channel))) each.end ??= entry
  }
  for (const each of all) each.end ??= lossOf(connection)
  return all
}

/** Of a node's subscriptions to a message: none if one was active, or else the last that has ended, or else the first that came late. */
const nearestMiss = (subscriptions: readonly Subscription[], { index }: Entry): readonly Subscription[] => {
  const earlier = subscriptions.filter(({ begin }) => begin.index <= index)
  if (earlier.some(({ end }) => end === undefined || end.index > index)) return []
  if (earlier.length > 0) return earlier.sort((a, b) => byIndex(a.end, b.end)).slice(-1)
  return subscriptions.toSorted((a, b) => byIndex(a.begin, b.begin)).slice(0, 1)
}

export const missedMessagesIn = (connections: readonly TracedConnection[]): readonly MissedMessage[] => {
  const subscriptions = connections.flatMap(subscriptionsOf)
  const missesOf = (publication: Entry, action: Action): readonly MissedMessage[] => {
    const matching = subscriptions.filter((each) => each.begin.node === publication.node && covers(each, action))
    return [...Map.groupBy(matching, ({ connection }) => connection.nodes[client]).values()]
      .flatMap((ofNode) => nearestMiss(ofNode, publication))
      .map((subscription) => ({ publication, subscription }))
  }
  return connections
    .flatMap((connection) => [...actionsOf(connection)])
    .flatMap(([entry, action]) => (action.verb === "publish" ? missesOf(entry, action) : []))
}

/** The entries that bound a subscription. If its connection has ended, the side that did so first shows why. */
export const boundsOf = ({ connection, begin, end }: Subscription): readonly Entry[] => {
  if (end === undefined) return [begin]
  const [first = end] = isStatement(end.value) ? [] : connection.ends.toSorted(byIndex)
  return [begin, first]
}
