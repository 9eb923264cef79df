/**
 * One operation followed through a run: all that it set in motion, wherever that led, and of it what the client's answer
 * waited for. It is read off the trace alone.
 *
 * A step belongs to an operation if something of the operation caused it. Two more ties count, for work changes hands: what
 * names the operation, as entries of a log and messages of a queue do; and what a node does in the very instant in which
 * something of the operation reaches it, or its disk, if that leads to more that names it. What another client asked for is
 * that client's.
 */
import type { Called } from "#consistency"
import { type Entry, Kind, type Trace } from "#sim"

export interface TracedStep {
  readonly entry: Entry
  /** The answer waited for it. */
  readonly awaited: boolean
}

export interface OperationTrace {
  /** The operation, as its client calls it. */
  readonly id: string
  readonly call: Entry
  /** Absent while the client waits. */
  readonly answer: Entry | undefined
  readonly steps: readonly TracedStep[]
}

/** What wakes a program that waits. */
const wakes = new Set<number>([Kind.deliver, Kind.sync])

/** Where a message ends. */
const ends = new Set<number>([Kind.deliver, Kind.drop])

/** What may name an operation. */
const mayMention = new Set<number>([Kind.send, Kind.fact])

/** What says nothing that another step does not say. */
const redundant = new Set<number>([Kind.write, Kind.log, Kind.duplicate])

/** Whether something names an operation, however deep inside. */
export const mentionsOperation = (value: unknown, id: string): boolean => {
  if (typeof value === "string") return value === id
  if (typeof value !== "object" || value === null) return false
  // No for-in: over so many shapes V8 compiles it again and again, for ever.
  return Object.values(value).some((each) => mentionsOperation(each, id))
}

/** The call of a client's own that an entry goes back to, or -1. What a proxy calls, somebody asked it for. */
export const callOf = (trace: Trace, index: number): number => {
  for (let at = index; at >= 0; ) {
    const { kind, cause } = trace.entry(at)
    if (kind === Kind.call && cause < 0) return at
    at = cause
  }
  return -1
}

/** How an entry is tied to an operation. */
interface Link {
  /** The step before it. */
  readonly before: number
  /** The call caused it, and nothing else came in between. */
  readonly isCaused: boolean
  readonly isNamed: boolean
  /** It is where a message ends. */
  readonly isEnd: boolean
}

/** All that goes back to a call, before an entry. */
const descendants = (trace: Trace, call: number, id: string, end: number): ReadonlySet<number> => {
  const ties = new Map<number, Link>([[call, { before: -1, isCaused: true, isNamed: true, isEnd: false }]])
  /** Whether an entry goes back to another call. */
  const foreign = new Map<number, boolean>()
  const isForeign = (index: number): boolean => {
    if (index < 0 || index === call) return false
    let known = foreign.get(index)
    if (known === undefined) {
      const { kind, cause } = trace.entry(index)
      known = kind === Kind.call || isForeign(cause)
      foreign.set(index, known)
    }
    return known
  }
  /** What of the operation woke a node last, by node. */
  const woken = new Map<number, Entry>()
  for (let index = call + 1; index < end; index++) {
    const entry = trace.entry(index)
    const { kind, node, at, cause, value } = entry
    const parent = ties.get(cause)
    if (parent === undefined && (kind === Kind.call || isForeign(cause))) continue
    const isNamed = mayMention.has(kind) ? mentionsOperation(value, id) : kind === Kind.deliver && parent?.isNamed === true
    const waker = woken.get(node)
    const before = parent !== undefined ? cause : waker?.at === at ? waker.index : -1
    if (before < 0 && !isNamed) continue
    ties.set(index, { before, isCaused: parent?.isCaused === true, isNamed, isEnd: ends.has(kind) })
    if (wakes.has(kind)) woken.set(node, entry)
  }
  return relevantEntries(ties)
}

/** Of what is tied to an operation, what is its own, what answers that, and what led there. */
const relevantEntries = (ties: ReadonlyMap<number, Link>): ReadonlySet<number> => {
  const kept = new Set<number>()
  for (const [index, { before, isCaused, isNamed, isEnd }] of ties) {
    if (!isCaused && !isNamed && ties.get(before)?.isNamed !== true && !(isEnd && kept.has(before))) continue
    for (let each = index; each >= 0 && !kept.has(each); each = ties.get(each)?.before ?? -1) kept.add(each)
  }
  return kept
}

/** What woke a node in the instant of an entry, before it; or -1. */
const wokenBy = (trace: Trace, { index, node, at }: Entry, call: number): number => {
  for (let before = index - 1; before > call; before--) {
    const entry = trace.entry(before)
    if (entry.at < at) return -1
    if (entry.node === node && wakes.has(entry.kind)) return before
  }
  return -1
}

/**
 * Back from the answer to the call. What woke the node comes before what caused the entry; where that leads to other work, as
 * it does when several operations are carried in one message, the latest step at the same node leads back.
 */
const awaitedBy = (trace: Trace, members: ReadonlySet<number>, call: number, answer: number): ReadonlySet<number> => {
  const latest = new Map<number, number[]>()
  for (const index of members) {
    const { node } = trace.entry(index)
    const own = latest.get(node) ?? []
    own.push(index)
    latest.set(node, own)
  }
  const path = new Set<number>()
  for (let index = answer; index > call; ) {
    path.add(index)
    const entry = trace.entry(index)
    const woken = entry.kind === Kind.deliver ? -1 : wokenBy(trace, entry, call)
    const before = woken >= 0 ? woken : entry.cause
    const own = members.has(index) ? -1 : (latest.get(entry.node)?.findLast((each) => each < index) ?? -1)
    index = Math.max(before, own)
  }
  return path.add(call)
}

/** The operation that an entry belongs to, as far as it has come before another; undefined where no client asked for it. */
export const traceOperation = (trace: Trace, from: number, end: number = trace.length): OperationTrace | undefined => {
  const index = callOf(trace, from)
  if (index < 0) return undefined
  const call = trace.entry(index)
  const { id } = call.value as Called
  const members = descendants(trace, index, id, end)
  const all = [...members].map((member) => trace.entry(member))
  const answer = all.find(({ kind, cause }) => kind === Kind.return && cause === index)
  const awaited = answer === undefined ? new Set<number>() : awaitedBy(trace, members, index, answer.index)
  const ended = new Set(all.filter(({ kind }) => ends.has(kind)).map(({ cause }) => cause))
  const steps = [...new Set([...members, ...awaited])]
    .sort((a, b) => a - b)
    .map((member) => ({ entry: trace.entry(member), awaited: awaited.has(member) }))
    // A message is told where it arrives or dies, or else where it left.
    .filter(({ entry: { kind, index: member } }) => !redundant.has(kind) && !(kind === Kind.send && ended.has(member)))
  return { id, call, answer, steps }
}
