/**
 * Finds the behaviour of TCP that programs tend to overlook: data that arrives after its sender has closed the connection, and reads
 * that differ from the writes. Entries are given by their index in the trace.
 */
import { isTcpUpkeep, isUnevenRead, type TcpSegment } from "#kit"
import { entryFormatter, formatDuration, type RunResult } from "#run"
import { type Entry, Kind, type Trace } from "#sim"
import { MessageKind } from "#world"
import { longTransit } from "./fault-attribution.ts"
import { causalChainOf } from "./happened-before.ts"

const segmentOf = ({ value }: Entry): TcpSegment | undefined => (value ?? undefined) as TcpSegment | undefined

/** The two ends of a connection have the same id, except that the server's ends with a prime. */
const connectionOf = (entry: Entry): string => `${segmentOf(entry)?.id}`.replace("'", "")

const isData = (entry: Entry): boolean => entry.kind === Kind.deliver && segmentOf(entry)?._tag === "~bytes"

const isClose = (entry: Entry): boolean =>
  entry.kind === Kind.send && ["~end", "~reset"].includes(segmentOf(entry)?._tag ?? "")

/** Whether the fate of a message is about TCP's own segments, which would crowd out the data. A failure to connect is not. */
export const isUpkeep = (trace: Trace, { kind, cause }: Entry): boolean => {
  if (kind !== Kind.deliver && kind !== Kind.drop && kind !== Kind.hold) return false
  const sent = trace.entry(cause)
  const request = sent.detail === MessageKind.answer && sent.cause >= 0 ? trace.entry(sent.cause) : sent
  if (!isTcpUpkeep(request.value)) return false
  return segmentOf(request)?._tag !== "~connect" || (kind === Kind.deliver && sent.value !== "connection refused")
}

/**
 * The sends of the closes that arrive, but say nothing. After the first close of a connection, the others only complete its teardown. The first
 * one says nothing either if a client closes a connection that it has never used.
 */
export const redundantClosesIn = (trace: Trace): ReadonlySet<number> => {
  const used = new Set(trace.filter(isData).map(connectionOf))
  const isSpare = (close: Entry) => !used.has(connectionOf(close)) && segmentOf(close)?.id.endsWith("'")
  const closes = Map.groupBy(
    trace.filter(({ kind, cause }) => kind === Kind.deliver && isClose(trace.entry(cause))),
    connectionOf,
  )
  const redundant = [...closes.values()].flatMap((all) => all.filter((close, nth) => nth > 0 || isSpare(close)))
  return new Set(redundant.map(({ cause }) => cause))
}

/** Data whose sender waited, and then closed the connection before the data arrived. */
export interface LateArrival {
  readonly arrival: Entry
  readonly close: Entry
  /** The last data that the sender sent later, and that the receiver got first. */
  readonly overtaker: Entry | undefined
}

/** The late arrivals among the given entries. */
export const lateArrivalsIn = (trace: Trace, entries: readonly number[]): readonly LateArrival[] =>
  entries.flatMap((index) => {
    const arrival = trace.entry(index)
    if (!isData(arrival)) return []
    const sent = trace.entry(arrival.cause)
    let [close, overtaker]: (Entry | undefined)[] = []
    for (let between = trace.since(sent.at + longTransit); between < index; between++) {
      const entry = trace.entry(between)
      const isOwn = segmentOf(entry)?.id === segmentOf(sent)?.id
      if (isOwn && isClose(entry)) close ??= entry
      const isOnLink = entry.node === arrival.node && entry.peer === arrival.peer
      if (isData(entry) && isOnLink && !isOwn && close !== undefined && entry.cause > close.index) overtaker = entry
    }
    return close === undefined ? [] : { arrival, close, overtaker }
  })

/** The first split or joined read of each message on the causal chain of the `proof`. */
export const unevenReadsBefore = (trace: Trace, proof: readonly number[]): readonly Entry[] => {
  const unread = new Set(causalChainOf(trace, proof))
  const reads: Entry[] = []
  for (let index = 0; index < (proof.at(-1) ?? 0); index++) {
    const entry = trace.entry(index)
    if (entry.kind === Kind.fact && isUnevenRead(entry.value) && unread.delete(entry.cause)) reads.push(entry)
  }
  return reads
}

/** A message counts as a heartbeat if nodes have received the same text this many times before it was sent. */
const heartbeatRepeats = 3

/** A step for an explanation card: the last late arrival in the causal `past`, or else the last uneven read before the `proof`. */
export const tcpStepOf = (
  result: RunResult,
  past: readonly number[],
  proof: readonly number[],
): { readonly entry: number; readonly what: string } | undefined => {
  const { trace, world, input } = result
  const idOf = (node: number) => world.nodes[node]?.id
  const format = entryFormatter(result)
  // A pause makes heartbeats late too, but they rarely cause a violation.
  const isHeartbeat = ({ arrival }: LateArrival): boolean => {
    const text = format(arrival)
    const earlier = Array.from({ length: arrival.cause }, (_, index) => trace.entry(index))
    return earlier.filter((entry) => isData(entry) && format(entry) === text).length >= heartbeatRepeats
  }
  // If the receiver closed first, as a caller does after its timeout, the sender has only followed it.
  const hasFollowed = ({ arrival, close }: LateArrival): boolean =>
    Array.from({ length: close.index }, (_, index) => trace.entry(index)).some(
      (entry) => isClose(entry) && entry.node === arrival.node && connectionOf(entry) === connectionOf(close),
    )
  const late = lateArrivalsIn(trace, past).findLast((each) => !isHeartbeat(each) && !hasFollowed(each))
  if (late !== undefined) {
    const { arrival, close, overtaker } = late
    const when = `${formatDuration(arrival.at - close.at)} after ${idOf(close.node)} has closed the connection`
    const order = overtaker === undefined ? "" : `. The later “${format(overtaker)}” has overtaken it`
    return { entry: arrival.index, what: `“${format(arrival)}” reaches ${idOf(arrival.node)} ${when}${order}` }
  }
  // A fault is a likelier cause, and a known protocol usually has a parser that does not depend on the sizes of reads.
  const isRaw = ({ cause }: Entry) =>
    isData(trace.entry(cause)) && !Object.hasOwn(trace.entry(cause).value as object, "messages")
  const read = input.faults.length === 0 ? unevenReadsBefore(trace, proof).findLast(isRaw) : undefined
  if (read === undefined || !isUnevenRead(read.value)) return undefined
  const { bytes, sent, writes } = read.value
  const got = bytes < sent ? `only ${bytes} of ${sent} bytes` : `${writes} writes`
  return {
    entry: read.index,
    what: `${idOf(read.node)} gets ${got} in one read. TCP does not keep the boundaries of writes`,
  }
}
