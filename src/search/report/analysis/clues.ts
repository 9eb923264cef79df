/**
 * Sentences for what a diagram cannot show at a glance, such as a request that took effect without a response. The slice decides which of
 * them are tied to the violation.
 */

import { type Entry, Kind, type Trace } from "#simulator/kernel"
import { isDataLoss, isStatement, isUnevenRead } from "#simulator/kit"
import { fileOperationOf, formatDuration, formatInstant, type RunResult } from "#simulator/run"
import { firstFew, listed, plural } from "#simulator/text"
import { changesData, halfOpen, quoteOf, silentAmong, unansweredIn } from "./connections.ts"
import { diskLossOf } from "./disk-model.ts"
import { longTransit } from "./fault-attribution.ts"
import type { ViolatedInvariant } from "./happened-before.ts"
import { isOngoing, repeats, stallOf } from "./stalls.ts"
import { isWrite, pathOf, type RunSteps, segmentOf } from "./steps.ts"

export interface Clue {
  readonly entry: Entry
  readonly what: string
  /** The clue applies only if one of these steps is tied to the violation. Without them, it describes where a node is stuck. */
  readonly about?: readonly Entry[]
  /** Further entries that the sentence needs in the diagram. */
  readonly shows?: readonly Entry[]
  /** Set on a request that took effect, and whose response never arrived. */
  readonly isUnanswered?: true
}

/** A crash within this many microseconds of a write may have interrupted the work that the write belongs to. */
const recently = 250_000

/** Whether a program has stopped by an error of its own, which the entry before has logged. */
export const isOwnStop = (trace: Trace, { kind, cause }: Entry): boolean =>
  kind === Kind.stopped && cause >= 0 && trace.entry(cause).kind === Kind.log

const isData = (entry: Entry): boolean => entry.kind === Kind.deliver && segmentOf(entry)._tag === "~bytes"

/** `stuck` are the servers at which a liveness violation waits, and `chain` has the direct causes of the invariant's events. */
export const cluesOf = (
  result: RunResult,
  violated: ViolatedInvariant,
  { steps, stuck }: { readonly steps: RunSteps; readonly stuck: readonly number[] },
  chain: ReadonlySet<number>,
): readonly Clue[] => {
  const { trace, world, input } = result
  const { entries, connections } = steps
  const { violation } = violated
  const now = violation.at
  const id = (node: number) => world.nodes[node]?.id ?? ""
  const quote = (entry: Entry) => quoteOf((each) => steps.textOf(each), entry)
  /** Quotes an entry, with the command tag of an SQL statement, such as `UPDATE 1`. */
  const withTag = (entry: Entry) =>
    `${quote(entry)}${/ → ([A-Z]+ \d+)/.exec(steps.textOf(entry))?.[1]?.replace(/.+/, " ($&)") ?? ""}`

  const unanswered = unansweredIn(result, connections, violation.entry).flatMap((entry): Clue | [] => {
    // Between the nodes of a protocol, a lost response is routine. It matters if the request takes effect again.
    const isRepeated = steps
      .alike(entry)
      .some((each) => each.index > entry.index && steps.hasEffect(each) && steps.textOf(each) === steps.textOf(entry))
    if (connections.length === 0 && stuck.length === 0 && !isRepeated) return []
    const what = `${id(entry.node)} handles ${withTag(entry)}, but the response never reaches ${id(steps.actorOf(entry))}`
    return { entry, what, about: [entry], isUnanswered: true }
  })

  // Keys expire all the time, so only other losses of a real server's data get a sentence.
  const dataLosses = entries.flatMap((entry) =>
    isDataLoss(entry.value) && entry.value.how !== "expired"
      ? { entry, what: `${id(entry.node)} ${entry.value.text}`, about: [entry, ...steps.all.slice(-1)] }
      : [],
  )

  const start = Math.min(...input.operations.map(({ at }) => at))
  const interrupted = entries.flatMap((stop): readonly Clue[] => {
    const { index, node, at, kind } = stop
    if ((kind !== Kind.crash && kind !== Kind.stopped) || isOwnStop(trace, stop)) return []
    const own = entries.filter((each) => each.index < index && isWrite(each) && steps.actorOf(each) === node)
    const { paths, names, how } = diskLossOf(steps, stop)
    const lost = own.findLast((each) => paths.includes(pathOf(each)))
    if (lost !== undefined) {
      const what = {
        interrupted: `${id(node)} crashes while it writes ${listed(names)}, before that write is durable`,
        torn: `${id(node)} crashes, and only part of its unsynced changes to ${firstFew(names)} survives`,
        lost: `${id(node)} crashes, and loses its unsynced changes to ${firstFew(names)}`,
      }[how]
      // The fragment of a torn write affects every later use of its file.
      const uses =
        how === "torn" ? steps.at(node).filter((each) => each.index > index && paths.includes(pathOf(each))) : []
      return [{ entry: stop, what, about: [lost, ...uses], shows: [lost] }]
    }
    const write = own.findLast((each) => changesData(each.value))
    if (write === undefined || write.at < start || at - write.at > recently) return []
    if (unanswered.some(({ entry }) => entry.index === write.index)) return []
    const end = `${kind === Kind.crash ? "crashes" : "stops"} ${formatInstant(at - write.at)} ms later`
    return [
      { entry: write, what: `${id(node)} writes with ${withTag(write)}, and ${end}`, about: [write], shows: [stop] },
    ]
  })

  const transactions = connections.flatMap(({ ends, name, transaction, advisoryLock, rolledBack }): readonly Clue[] => {
    const entry = rolledBack?.begin ?? (ends[1] === undefined ? (advisoryLock ?? transaction?.begin) : undefined)
    if (entry === undefined || (rolledBack?.end.at ?? now) - entry.at <= longTransit || rolledBack?.writes === 0)
      return []
    const what = rolledBack
      ? `begins a transaction and never ends it, so the server rolls back its ${plural(rolledBack.writes, "write")}`
      : advisoryLock
        ? "takes an advisory lock, and keeps it"
        : "begins a transaction, which stays open"
    const about = entries.filter(
      ({ index, value }) => index >= entry.index && isStatement(value) && value.connection === name,
    )
    return [{ entry, what: `${name} ${what}`, ...((rolledBack || stuck.length === 0) && { about }) }]
  })

  const silent = [...silentAmong(connections, now, stuck)].map(([{ name, sent }, entry]) => {
    const hasSentMore = (sent[0]?.index ?? 0) > entry.index
    return {
      entry,
      what: `${name} sends ${quote(entry)}, and then ${hasSentMore ? "gets no further reply" : "goes silent"}`,
    }
  })

  const halfOpens = connections.flatMap((connection) => {
    const { side = -1, end, what = "" } = halfOpen(result, connection, now) ?? {}
    // An idle connection in a pool may stay half-open without harm.
    const isInUse =
      connection.name === undefined ||
      connection.pending?.isAwaited ||
      chain.has(connection.received[side]?.index ?? -1)
    return end && isInUse && stuck.includes(connection.nodes[side] ?? -1) ? { entry: end, what } : []
  })

  /** For programs that keep stopping with the same error until the violation: the first such stop of each, and the last writes before. */
  const crashLoop = (): readonly Clue[] => {
    const stops = entries.filter((entry) => isOwnStop(trace, entry))
    const loops = [...Map.groupBy(stops, ({ node }) => node).values()].flatMap((all) => {
      const errors = all.map(({ cause }) => steps.shapeOf(trace.entry(cause)))
      const series = all.slice(errors.findLastIndex((error) => error !== errors.at(-1)) + 1)
      return isOngoing(series, now) ? series.slice(0, 1) : []
    })
    const [entry] = loops.sort((a, b) => a.index - b.index)
    if (entry === undefined) return []
    const writes = steps.all.filter((each) => each.index < entry.index && isWrite(each)).slice(-2 * repeats)
    const what = `After each restart, an error stops ${listed(loops.map(({ node }) => id(node)))} again`
    // Two instances may both have initialized the database.
    const races = [
      ...Map.groupBy(
        writes.filter(({ value }) => changesData(value)),
        withTag,
      ),
    ].flatMap(([text, same]) => {
      const actors = [...new Set(same.map((write) => id(steps.actorOf(write))))].sort()
      return actors.length > 1 ? { entry: same[1] as Entry, what: `${listed(actors)} each write with ${text}` } : []
    })
    return [{ entry, what, shows: [...loops, ...writes] }, ...races.slice(0, 1)]
  }

  /** Data whose sender waited, and then closed the connection before the data arrived. */
  const lateArrivals = steps.all.filter(isData).flatMap((arrival): readonly Clue[] => {
    const sent = trace.entry(arrival.cause)
    if (arrival.at - sent.at < longTransit) return []
    const [close] = connections
      .flatMap(({ ends }) => (ends.some((end) => end && segmentOf(end).id === segmentOf(sent).id) ? [ends] : []))
      // If the receiver closed first, as a caller does after its timeout, the sender has only followed it.
      .flatMap((ends) =>
        ends
          .flatMap((end) => end ?? [])
          .sort((a, b) => a.index - b.index)
          .slice(0, 1),
      )
    if (
      close?.kind !== Kind.send ||
      close.node !== sent.node ||
      close.index > arrival.index ||
      close.at - sent.at < longTransit
    )
      return []
    const alike = steps.alike(arrival)
    if (
      alike.filter((each) => each.index < sent.index && steps.textOf(each) === steps.textOf(arrival)).length >= repeats
    )
      return []
    const overtaker = steps.all.findLast(
      (each) =>
        isData(each) &&
        each.node === arrival.node &&
        each.peer === arrival.peer &&
        each.cause > close.index &&
        each.index < arrival.index,
    )
    const when = `${formatDuration(arrival.at - close.at)} after ${id(close.node)} has closed the connection`
    const order = overtaker === undefined ? "" : `. The later ${quote(overtaker)} has overtaken it`
    const what = `${quote(arrival)} reaches ${id(arrival.node)} ${when}${order}`
    return [{ entry: arrival, what, about: [arrival], shows: overtaker ? [overtaker] : [] }]
  })

  // A fault is a likelier cause, and a known protocol usually has a parser that does not depend on the sizes of reads.
  const unevenReads = entries.flatMap((entry) => {
    if (input.faults.length > 0 || !isUnevenRead(entry.value) || !chain.has(entry.cause)) return []
    if (Object.hasOwn(Object(trace.entry(entry.cause).value), "messages")) return []
    const { bytes, sent, writes } = entry.value
    const got = bytes < sent ? `only ${bytes} of ${sent} bytes` : `${writes} writes`
    return { entry, what: `${id(entry.node)} gets ${got} in one read. TCP does not keep the boundaries of writes` }
  })

  /** The first file that a stuck node found after its last restart, and that it had written before. */
  const leftovers = stuck.flatMap((node) => {
    const boot = entries.findLast((entry) => entry.kind === Kind.boot && entry.node === node)?.index ?? 0
    const files = steps.all.filter((entry) => entry.node === node && fileOperationOf(entry) !== undefined)
    const written = new Set(files.filter(({ kind, index }) => kind === Kind.write && index < boot).map(pathOf))
    const reads = files.filter(({ kind, index }) => kind === Kind.read && index > boot)
    const entry = reads.find((each) => written.has(pathOf(each)) && !/→ E[A-Z]+$/.test(steps.textOf(each)))
    return entry
      ? { entry, what: `After its restart, ${id(node)} finds ${pathOf(entry)}, which it wrote before`, about: [entry] }
      : []
  })

  const read = new Set(violated.read)
  const isSeen = ({ index }: Entry) => steps.effectsOf(index).some((effect) => read.has(effect.index))

  /** A delayed message that changes what a liveness invariant reads, after a later message has changed that too. */
  const overtaken = (stuck.length > 0 ? steps.ofKind(Kind.deliver).filter(isSeen) : []).flatMap((entry, nth, all) => {
    const isLater = (each: Entry) =>
      each.node === entry.node && each.cause > entry.cause && each.peer === entry.peer && quote(each) !== quote(entry)
    const later = steps.faultsOf(entry).length > 0 && !isData(entry) && all.slice(0, nth).findLast(isLater)
    if (!later) return []
    const what = `${quote(entry)} takes effect at ${id(entry.node)} after the later ${quote(later)}`
    return { entry, what, about: [entry], shows: [later] }
  })

  const loop = stuck.length > 0 ? crashLoop() : []
  if (loop.length > 0) return [...loop, ...leftovers]
  return [
    ...lateArrivals,
    ...overtaken.slice(-1),
    ...unevenReads.slice(0, 1),
    ...unanswered,
    ...dataLosses,
    ...interrupted,
    ...transactions,
    ...silent.slice(0, repeats),
    ...halfOpens.slice(0, 1),
    ...leftovers,
    ...(silent.length + halfOpens.length > 0 ? [] : stallOf(result, steps, stuck, now, isSeen)),
  ]
}
