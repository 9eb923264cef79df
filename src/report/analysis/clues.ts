/**
 * Finds the events that explain a violation although its checker does not name them. The rules use only causality and repetition, so
 * they apply to any system.
 */
import type { Completion, Invocation } from "#consistency"
import { isDataLoss, isRedisCommand, isStateFact, isStatement, isUnevenRead } from "#kit"
import { callOf, entryFormatter, fileOperationOf, formatInstant, neverSucceeds, type RunResult } from "#run"
import { type Entry, Kind, type Trace } from "#sim"
import { listed, plural } from "#text"
import {
  changesData,
  connectionsAt,
  describeConnections,
  halfOpen,
  quoteOf,
  silentAmong,
  unansweredIn,
} from "./connections.ts"
import { pathOf } from "./context.ts"
import { longTransit } from "./fault-attribution.ts"
import { causalChainOf, deliveryBefore, proofOf, type ViolatedInvariant } from "./happened-before.ts"
import { isUpkeep } from "./tcp-events.ts"

/** An entry that the diagram must show. It may stand for `more` similar ones, and `what` is its sentence for a card. */
export interface Clue {
  readonly entry: number
  readonly more?: number
  readonly what?: string
  /** Its priority in the diagram, if that is not the usual one. */
  readonly rank?: number
}

/** Only this many entries before the violation are searched, because that formats them. */
const maxEntries = 20_000
/** The most responses, stuck nodes, events of such a node, and writes that are followed. */
const few = 3
/** A message that a node has received this many times, whatever its numbers, is a heartbeat or polling. */
const polling = 12
/** A crash within this many microseconds of a write may have interrupted the work that the write belongs to. */
const recently = 250_000

const isFate = ({ kind }: Entry): boolean => kind === Kind.deliver || kind === Kind.drop || kind === Kind.hold

/** Whether a program has stopped by an error of its own, which the entry before has logged. */
export const isOwnStop = (trace: Trace, { kind, cause }: Entry): boolean =>
  kind === Kind.stopped && cause >= 0 && trace.entry(cause).kind === Kind.log

const isWrite = (entry: Entry): boolean =>
  changesData(entry.value) ||
  (entry.kind === Kind.write && fileOperationOf(entry) !== undefined) ||
  (entry.kind === Kind.fact && isStateFact(entry.value) && entry.value.durable === "written")

/** The words in a value, and its numbers together with their keys, as in `"cents":5`. A small number alone would match too much. */
const tokensOf = (value: unknown): readonly string[] =>
  JSON.stringify(value, (key, each: unknown) => (key === "_tag" ? undefined : each))?.match(
    /"\w+":-?[\d.]+|(?<![\w-])[\w-]+(?![\w-]|":)/g,
  ) ?? []

const withoutKey = (token: string): string => token.replace(/.*:/, "")

export class Clues {
  readonly all: readonly Clue[]
  /** The requests that took effect, and whose response never arrived. */
  readonly unanswered: readonly Entry[]
  /** The deliveries of data for a connection that the receiver no longer had, each with the loss of the connection. */
  readonly discarded: ReadonlyMap<number, Entry>
  /** The lines of the report's section on connections. */
  readonly connections: readonly string[]
  /** The entry at which a crash loop begins, if there is one. */
  readonly loopStart: number
  /** The commands of healthy Redis connections, after another connection of their node has gone silent. */
  readonly healthy: ReadonlySet<number>
  readonly #result: RunResult
  readonly #format: (entry: Entry) => string
  readonly #entries: readonly Entry[]

  constructor(result: RunResult, violated: ViolatedInvariant) {
    const { trace } = result
    const { entry: last, at, reason, steps = [] } = violated.violation
    const first = Math.max(0, last - maxEntries)
    this.#result = result
    this.#format = entryFormatter(result)
    this.#entries = Array.from({ length: last + 1 - first }, (_, nth) => trace.entry(first + nth))
    const proof = proofOf(violated).map((index) => trace.entry(index))
    const connections = connectionsAt(trace, last)
    this.unanswered = unansweredIn(result, connections, last)
    this.discarded = new Map(connections.flatMap(({ discarded }) => discarded))
    const isLiveness = violated.kind === "eventually" || reason === neverSucceeds
    const loop = isLiveness ? this.#crashLoop(at) : []
    this.loopStart = loop[0]?.entry ?? Number.POSITIVE_INFINITY
    const stuck = isLiveness && loop.length === 0 ? this.#stuckNodes(proof, violated) : []
    this.connections = describeConnections(result, connections, at, stuck)
    const silent = [...silentAmong(connections, at, stuck)].slice(0, few)
    const silenced = new Map(silent.toReversed().map(([{ nodes }, { index }]) => [nodes[0], index]))
    const isHealthy = (entry: Entry) =>
      isRedisCommand(entry.value) &&
      entry.index > (silenced.get(this.#actorOf(entry)) ?? last) &&
      !silent.some(([, { index }]) => index === entry.index)
    this.healthy = new Set(silent.length === 0 ? [] : this.#entries.filter(isHealthy).map(({ index }) => index))
    const held = connections.flatMap(({ ends, name, transaction, advisoryLock }) => {
      const since = ends[1] === undefined ? (advisoryLock ?? transaction?.begin) : undefined
      const what = advisoryLock ? "takes an advisory lock, and keeps it" : "begins a transaction, which stays open"
      return since === undefined || at - since.at <= longTransit ? [] : { entry: since.index, what: `${name} ${what}` }
    })
    const forgotten = connections.flatMap(({ name, rolledBack }) => {
      if (rolledBack === undefined) return []
      const { begin, writes, end } = rolledBack
      const what = `${name} begins a transaction and never ends it, so the server rolls back its ${plural(writes, "write")}`
      return writes > 0 && end.at - begin.at > longTransit ? { entry: begin.index, what } : []
    })
    const abandoned = connections.flatMap((connection) => {
      const { side = -1, end, what = "" } = halfOpen(result, connection, at) ?? {}
      const isInUse = connection.name === undefined || connection.pending?.isAwaited
      return end && isInUse && stuck.includes(connection.nodes[side] ?? -1) ? { entry: end.index, what } : []
    })
    this.all = [
      ...loop,
      ...this.unanswered.slice(-2).map((entry) => {
        const [server, client] = [entry.node, this.#actorOf(entry)].map((node) => this.#id(node))
        const what = `${server} handles ${this.#withTag(entry)}, but the response never reaches ${client}`
        return { entry: entry.index, what }
      }),
      ...this.#dataLosses(isLiveness),
      ...(loop.length > 0 ? [] : this.#interruptedWork()),
      ...[...held, ...forgotten].slice(0, few),
      ...silent.map(([{ name }, entry]) => ({
        entry: entry.index,
        rank: 0,
        what: `${name} sends ${this.#quote(entry)}, and then goes silent`,
      })),
      ...abandoned.slice(0, 1),
      ...stuck
        .filter((node) => !silenced.has(node))
        .flatMap((node) => this.#lastEventsOf(node, stuck.length === 1))
        // The steps of a checker are more to the point.
        .map((clue) => (steps.length > 1 ? { entry: clue.entry, more: clue.more ?? 0, rank: 4 } : clue)),
      ...(isLiveness ? [] : proof.slice(-few).flatMap((entry) => this.#originOf(entry))),
      ...(isLiveness ? [] : proof.slice(-few).flatMap((entry) => this.#earlier(entry, proof.length === 1))),
      ...stuck.flatMap((node) => this.#leftoverAt(node)),
    ]
  }

  #id(node: number): string {
    return this.#result.world.nodes[node]?.id ?? ""
  }

  #quote(entry: Entry): string {
    // The text of a message that was held or lost also says why, which is not part of the message.
    const isStopped = entry.kind === Kind.hold || entry.kind === Kind.drop
    return quoteOf(this.#format, isStopped ? this.#result.trace.entry(entry.cause) : entry)
  }

  /** Quotes an entry, with the command tag of an SQL statement, such as `UPDATE 1`. */
  #withTag(entry: Entry): string {
    const tag = / → ([A-Z]+ \d+)/.exec(this.#format(entry))?.[1]
    return `${this.#quote(entry)}${tag ? ` (${tag})` : ""}`
  }

  /** The node whose program has caused an entry: the sender of a message or of an SQL statement. */
  #actorOf(entry: Entry): number {
    const { trace, world } = this.#result
    const { value } = entry
    if (isStatement(value)) return world.nodes.findIndex(({ id }) => value.connection.startsWith(`${id}#`))
    return isFate(entry) ? trace.entry(entry.cause).node : entry.node
  }

  /** It is equal for events that differ only in their numbers, such as the rounds of a polling loop. */
  shapeOf(entry: Entry): string {
    const own = isFate(entry) ? this.#result.trace.entry(entry.cause) : entry
    return `${own.node} ${own.peer} ${this.#format(own).replace(/(?<![a-z])\d+/gi, "")}`
  }

  /** The last data that a real server has lost or evicted. Keys expire all the time, so that gets no sentence, and no row in a long wait. */
  #dataLosses(isLiveness: boolean): readonly Clue[] {
    const all = this.#entries.flatMap(({ index, node, value }) => (isDataLoss(value) ? { index, node, ...value } : []))
    const faulty = all.filter(({ how }) => how !== "expired").slice(-few)
    const expired = isLiveness ? [] : all.filter(({ how }) => how === "expired").slice(-2)
    return [
      ...faulty.map(({ index, node, text }) => ({ entry: index, what: `${this.#id(node)} ${text}` })),
      ...expired.map(({ index }) => ({ entry: index, rank: 2 })),
    ]
  }

  /** The last write to a database that a node made right before a fault stopped it. The step that should follow that write is often missing. */
  #interruptedWork(): readonly Clue[] {
    const { trace, input } = this.#result
    const start = Math.min(...input.operations.map(({ at }) => at))
    const stops = this.#entries.filter(
      (entry) => (entry.kind === Kind.crash || entry.kind === Kind.stopped) && !isOwnStop(trace, entry),
    )
    return stops.slice(-2).flatMap(({ index, node, at, kind }) => {
      const write = this.#entries.findLast(
        (entry) => entry.index < index && changesData(entry.value) && this.#actorOf(entry) === node,
      )
      if (write === undefined || write.at < start || at - write.at > recently) return []
      if (this.unanswered.some((each) => each.index === write.index)) return []
      const how = `${kind === Kind.crash ? "crashes" : "stops"} ${formatInstant(at - write.at)} ms later`
      return { entry: write.index, what: `${this.#id(node)} writes with ${this.#withTag(write)}, and ${how}` }
    })
  }

  /** For programs that keep stopping with the same error until `now`: the first such stop of each, and the last writes before. */
  #crashLoop(now: number): readonly Clue[] {
    const { trace } = this.#result
    const stops = this.#entries.filter((entry) => isOwnStop(trace, entry))
    const loops = [...Map.groupBy(stops, ({ node }) => node).values()].flatMap((all) => {
      const errors = all.map(({ cause }) => this.shapeOf(trace.entry(cause)))
      const [first, ...later] = all.slice(errors.findLastIndex((error) => error !== errors.at(-1)) + 1) as [Entry]
      const [more, end = 0] = [later.length, all.at(-1)?.at]
      return more + 1 >= few && now - end <= (2 * (end - first.at)) / more ? { ...first, more } : []
    })
    const [start] = loops.sort((a, b) => a.index - b.index)
    if (start === undefined) return []
    const writes = this.#entries.filter((entry) => entry.index < start.index && isWrite(entry)).slice(-2 * few)
    const what = `After each restart, an error stops ${listed(loops.map(({ node }) => this.#id(node)))} again`
    const rows = loops.map(({ index, more }) => ({ entry: index, more, ...(index === start.index && { what }) }))
    return [...rows, ...writes.map(({ index }) => ({ entry: index })), ...this.#raceAmong(writes)]
  }

  /** The first of the `writes` that repeats another node's change to a database, as when 2 instances both initialize it. */
  #raceAmong(writes: readonly Entry[]): readonly Clue[] {
    const changes = writes.filter(({ value }) => changesData(value))
    for (const [text, same] of Map.groupBy(changes, (write) => this.#withTag(write))) {
      const actors = [...new Set(same.map((write) => this.#id(this.#actorOf(write))))].sort()
      if (actors.length > 1)
        return [{ entry: (same[1] as Entry).index, what: `${listed(actors)} each write with ${text}` }]
    }
    return []
  }

  /** The servers at which the invariant's events happen. If those are clients or databases, any other server may be stuck. */
  #stuckNodes(proof: readonly Entry[], { tested }: ViolatedInvariant): readonly number[] {
    const { trace, world } = this.#result
    const databases = new Set(this.#entries.flatMap(({ node, value }) => (isStatement(value) ? node : [])))
    const servers = world.nodes.flatMap(({ client }, node) => (client || databases.has(node) ? [] : node))
    const named = proof.length > 0 || tested === undefined ? proof : [trace.entry(tested.entry)]
    const stuck = servers.filter((node) => named.some((entry) => entry.node === node))
    return stuck.length > 0 || servers.length > few ? stuck.slice(0, few) : servers
  }

  /** What a node did last, and the last things that it did for the first time. Each is shown at its last occurrence. */
  #lastEventsOf(node: number, isAlone: boolean): readonly Clue[] {
    const { trace } = this.#result
    const seen = new Set<number>()
    const own = this.#entries.filter((entry) => {
      const { kind, cause, value } = entry
      if (kind === Kind.fact) return !isUnevenRead(value) && this.#actorOf(entry) === node
      if (!isFate(entry) || seen.has(cause) || isUpkeep(trace, entry)) return false
      seen.add(cause)
      return this.#actorOf(entry) === node || (kind === Kind.deliver && entry.node === node)
    })
    // A database records each statement, which makes its messages redundant.
    const databases = new Set(own.flatMap((entry) => (isStatement(entry.value) ? entry.node : [])))
    const events = own.filter(
      (entry) => entry.kind !== Kind.deliver || !(databases.has(entry.node) || databases.has(entry.peer)),
    )
    const groups = [...Map.groupBy(events, (entry) => this.shapeOf(entry)).values()]
    const lastOf = (group: readonly Entry[]) => group.at(-1) as Entry
    const latest = groups.toSorted((a, b) => lastOf(a).index - lastOf(b).index)
    const final = latest.findLast((group) => this.#actorOf(lastOf(group)) === node)
    const count = isAlone ? few + 1 : 1
    return [...new Set([...groups.slice(-count), ...latest.slice(-count), ...(final ? [final] : [])])].map((group) => {
      const entry = lastOf(group)
      const verb = entry.kind === Kind.fact && !isStatement(entry.value) ? "records" : "sends"
      const more = group.length > few ? group.length - 1 : 0
      const what = `${this.#id(node)} ${verb} ${this.#quote(entry)}${more ? ` ${group.length} times` : ", and nothing after that"}`
      return { entry: entry.index, more, ...(group === final && isAlone && { what }) }
    })
  }

  /** The first file that a node found after its last restart, and that it had written before. */
  #leftoverAt(node: number): readonly Clue[] {
    const boot = this.#entries.findLast((entry) => entry.kind === Kind.boot && entry.node === node)?.index ?? 0
    const files = this.#entries.filter((entry) => entry.node === node && fileOperationOf(entry) !== undefined)
    const written = new Set(files.filter(({ kind, index }) => kind === Kind.write && index < boot).map(pathOf))
    const reads = files.filter(({ kind, index }) => kind === Kind.read && index > boot)
    const found = reads.find((entry) => written.has(pathOf(entry)) && !/→ E[A-Z]+$/.test(this.#format(entry)))
    const what = found && `${this.#id(node)} restarts, and finds ${pathOf(found)}, which it wrote before`
    return found && what ? [{ entry: found.index, what }] : []
  }

  /** The first occurrence of a duplicate fact, with the messages that led to it. A fact that is the whole proof may instead get the last one of its form. */
  #earlier(entry: Entry, isWholeProof: boolean): readonly Clue[] {
    if (entry.kind !== Kind.fact) return []
    const [text, shape] = [this.#format(entry), this.shapeOf(entry)]
    const facts = this.#entries.filter(({ kind, index }) => kind === Kind.fact && index < entry.index)
    const same = facts.filter((each) => this.#format(each) === text)
    const isDuplicate = same.length === 1 && same[0]?.node === entry.node
    const earlier = isDuplicate ? same[0] : facts.findLast((each) => isWholeProof && this.shapeOf(each) === shape)
    if (earlier === undefined) return []
    const what = `${this.#id(earlier.node)} records ${this.#quote(earlier)} for the first time`
    const { trace } = this.#result
    const chain = isDuplicate ? [...causalChainOf(trace, [earlier.index])] : []
    const messages = chain.filter((index) => trace.entry(index).kind === Kind.deliver).slice(0, 2)
    return [
      { entry: earlier.index, ...(isDuplicate && isWholeProof && { what }) },
      ...messages.map((index) => ({ entry: index })),
    ]
  }

  /** For a response: the path of its value, and the last news that the responding node had received. */
  #originOf(returned: Entry): readonly Clue[] {
    const { trace } = this.#result
    const delivery = returned.kind === Kind.return ? deliveryBefore(trace, returned.index) : -1
    if (delivery < 0) return []
    const response = trace.entry(trace.entry(delivery).cause)
    const own = callOf(trace, returned.index)
    const before = this.#entries.filter(({ index }) => index < response.index)
    const received = before.filter(
      (each) => each.kind === Kind.deliver && each.node === response.node && !isUpkeep(trace, each),
    )
    const rare = [...Map.groupBy(received, (entry) => this.shapeOf(entry)).values()].flatMap((group) =>
      group.length < polling ? [...new Map(group.toReversed().map((each) => [this.#format(each), each])).values()] : [],
    )
    const others = rare.filter(({ index }) => callOf(trace, index) !== own)
    const news = others.sort((a, b) => a.index - b.index).slice(-2)
    const { source, path } = this.#pathOf(returned, response, before)
    const isNews = (each: Entry) => news.includes(each) || path.includes(each)
    const last = received.findLast((each) => isNews(each) && !this.#result.world.nodes[each.peer]?.client)
    const isKey = (each: Entry) => each === last || (each.node === response.node && isWrite(each))
    const rows = [...news, ...path].map((each) => ({ entry: each.index, ...(isKey(each) && { rank: 0 }) }))
    const after =
      last && `, and ${this.#id(response.node)} responded after ${this.#quote(last)} from ${this.#id(last.peer)}`
    const what = source && `“${this.#format(source)}” last sent that value${after ?? ""}`
    return what === undefined ? rows : [...rows, { entry: returned.index, what }]
  }

  /** The last call that sent a value of a response, the messages that first carried it towards the responding node, and its writes. */
  #pathOf(returned: Entry, response: Entry, before: readonly Entry[]): { source?: Entry; path: readonly Entry[] } {
    const { trace } = this.#result
    const { id, call, outcome } = returned.value as Completion
    const asked = tokensOf([id, call]).map(withoutKey)
    const values = outcome._tag === "ok" ? tokensOf([outcome.value]) : []
    // Among several numbers, only the key identifies the one that a call has sent.
    const keyed = values.filter((token) => token !== withoutKey(token))
    const comparable = (token: string) => (keyed.length > 1 ? token : withoutKey(token))
    const isValue = (token: string) =>
      values.some((each) => comparable(each) === comparable(token)) && !asked.includes(withoutKey(token))
    const isSource = ({ kind, value }: Entry) =>
      kind === Kind.call && tokensOf(value).some((token) => token !== "null" && isValue(token))
    // The response of a final check is a sentence, and not a value.
    const source = this.#result.input.operations.some((each) => each.id === id) ? before.findLast(isSource) : undefined
    if (source === undefined) return { path: [] }
    const marks = [(source.value as Invocation).id, ...tokensOf(source.value).filter(isValue)]
    const carriers = before.filter(
      (entry) =>
        entry.index > source.index &&
        (isWrite(entry) || (entry.kind === Kind.deliver && !isUpkeep(trace, entry))) &&
        (callOf(trace, entry.index) === source.index || tokensOf(entry.value).some((token) => marks.includes(token))),
    )
    const path = [source]
    for (let sent = response; ; ) {
      const hop = carriers.find(
        ({ kind, node, index }) => kind === Kind.deliver && node === sent.node && index < sent.index,
      )
      const write = carriers.find((entry) => isWrite(entry) && (entry.node === sent.node || changesData(entry.value)))
      if (write !== undefined) path.push(write)
      if (hop === undefined) return { source, path }
      path.push(hop)
      sent = trace.entry(hop.cause)
    }
  }
}
