/**
 * The causal past of a violation, by the happened-before relation (Lamport, 1978): every entry that may have
 * contributed to it.
 *
 * An entry precedes another if it caused it, or happened earlier on the same node. Omissions count too. A message that
 * was dropped on its way to a node belongs to that node's past, with its sender and the fault that dropped it. So does
 * a later disruption of a node in the past, because its silence may be the cause.
 */

import type { InvariantResult, RunResult } from "#run"
import { type Entry, Kind, type Trace } from "#sim"
import { type Fault, nodesOf } from "#world"
import { FaultAttribution } from "./fault-attribution.ts"

export interface CausalPast {
  has(entry: number): boolean
  readonly size: number
  /** The ids of the faults that affected the causal past, and of the operations that were called in it. */
  readonly faults: ReadonlySet<string>
  readonly operations: ReadonlySet<string>
}

/** The entries that can silence a node, or end its silence. */
const disruptions = new Set<number>([
  Kind.fault,
  Kind.heal,
  Kind.crash,
  Kind.boot,
  Kind.pause,
  Kind.resume,
  Kind.stop,
  Kind.stopped,
  Kind.damage,
  Kind.refuse,
  Kind.reset,
])

/** The network causes these entries, not the node at which they are recorded. */
const networkEvents = new Set<number>([Kind.drop, Kind.hold, Kind.duplicate])

/** The causal past of the entries in `tips`. */
export const causalPastOf = (result: RunResult, tips: readonly number[]): CausalPast => {
  const { trace } = result
  const members = new Set<number>()
  const last = Math.max(-1, ...tips)
  const previous = new Int32Array(last + 1)
  /** The dropped, held and duplicated messages to each node, in order, with a cursor. */
  const noted = new Map<number, { readonly entries: number[]; next: number }>()
  const latest = new Map<number, number>()
  const lastDisruption = new Map<number, number>()
  for (let index = 0; index <= last; index++) {
    const { kind, node, cause } = trace.entry(index)
    if (networkEvents.has(kind)) {
      const to = trace.entry(cause).peer
      const notes = noted.get(to) ?? { entries: [], next: 0 }
      noted.set(to, notes)
      notes.entries.push(index)
      previous[index] = -1
      continue
    }
    previous[index] = node < 0 ? -1 : (latest.get(node) ?? -1)
    if (node >= 0) latest.set(node, index)
    if (node >= 0 && disruptions.has(kind)) lastDisruption.set(node, index)
  }

  const open = [...tips]
  for (let index = open.pop(); index !== undefined; index = open.pop()) {
    if (index < 0 || members.has(index)) continue
    members.add(index)
    const { kind, node, cause } = trace.entry(index)
    open.push(cause, previous[index] ?? -1)
    if (networkEvents.has(kind)) continue
    // The last disruption is enough, because the earlier ones are in its past.
    open.push(lastDisruption.get(node) ?? -1)
    const notes = noted.get(node)
    if (notes === undefined) continue
    for (; (notes.entries[notes.next] ?? Number.POSITIVE_INFINITY) < index; notes.next++) {
      open.push(notes.entries[notes.next] as number)
    }
  }

  const operations = new Set<string>()
  for (const index of members) {
    const { kind, value } = trace.entry(index)
    if (kind === Kind.call) operations.add((value as { readonly id: string }).id)
  }
  const faults = faultsOf(result, members, last < 0 ? 0 : trace.entry(last).at)
  for (let index = 0; index <= last; index++) {
    const entry = trace.entry(index)
    if ((entry.kind === Kind.fault || entry.kind === Kind.heal) && faults.has((entry.value as Fault).id))
      members.add(index)
  }
  return { has: (entry) => members.has(entry), size: members.size, faults, operations }
}

/** All entries up to `last`. They are used as the causal past if the checker gives no evidence for a violation. */
const wholePast = ({ trace, input }: RunResult, last: number): CausalPast => {
  const until = trace.entry(last).at
  const before = (all: readonly { readonly id: string; readonly at: number }[]) =>
    new Set(all.flatMap(({ id, at }) => (at <= until ? [id] : [])))
  return {
    has: (entry) => entry <= last,
    size: last + 1,
    faults: before(input.faults),
    operations: before(input.operations),
  }
}

/**
 * Extends the causal past with faults that the violation needs but that lie outside it, and with their effects. Such a
 * fault prevents an event: for example, a missing response leaves no entry at the waiting client.
 */
export const withOmissionFaults = (
  result: RunResult,
  past: CausalPast,
  last: number,
  isNeeded: (fault: string) => boolean,
): CausalPast => {
  const { trace, input } = result
  const until = trace.entry(last).at
  const missing = new Set(
    input.faults.filter(({ id, at }) => at <= until && !past.faults.has(id) && isNeeded(id)).map(({ id }) => id),
  )
  if (missing.size === 0) return past
  const attribution = new FaultAttribution(result)
  const more = new Set<number>()
  for (let index = 0; index <= last; index++) {
    const isAffected = attribution.behind(trace.entry(index)).some(({ id }) => missing.has(id))
    if (isAffected && !past.has(index)) more.add(index)
  }
  return {
    has: (entry) => past.has(entry) || more.has(entry),
    size: past.size + more.size,
    faults: new Set([...past.faults, ...missing]),
    operations: past.operations,
  }
}

/** The faults up to `until` that affected an entry in `members`, its node, or a message between two such entries. */
const faultsOf = (result: RunResult, members: ReadonlySet<number>, until: number): ReadonlySet<string> => {
  const { trace, input } = result
  const attribution = new FaultAttribution(result)
  const found = new Set<string>()
  const ended = new Map<number, number>()
  const nodes = new Set<number>()
  for (const index of members) {
    const entry: Entry = trace.entry(index)
    nodes.add(entry.node)
    for (const { id } of attribution.behind(entry)) found.add(id)
    if (networkEvents.has(entry.kind) || entry.kind === Kind.deliver) {
      ended.set(entry.cause, Math.max(ended.get(entry.cause) ?? 0, entry.at))
    }
  }
  // A fault on a node that is already down leaves no entry, but keeps the node down for longer.
  const inPast = result.world.nodes.filter(({ client }, node) => !client && nodes.has(node))
  for (const fault of input.faults) {
    const { id, kind, target, at } = fault
    if (at > until) continue
    if (kind === "power" && inPast.some(({ region }) => region === target)) found.add(id)
    if (kind === "upgrade" && inPast.some((node) => nodesOf(target, [node.id]).includes(node.id))) found.add(id)
  }
  if (found.size === input.faults.length) return found
  for (const [sent, at] of ended) {
    const { node, peer, at: since } = trace.entry(sent)
    for (const { id } of attribution.touching({ from: node, to: peer, sent: since, ended: at })) found.add(id)
  }
  return found
}

export type ViolatedInvariant = InvariantResult & { readonly violation: NonNullable<InvariantResult["violation"]> }

/**
 * The entries that prove a violation: the checker's evidence, and the entry that triggered it. A liveness violation has
 * no trigger, so its proof may be empty.
 */
export const proofOf = ({ kind, violation }: ViolatedInvariant): readonly number[] => {
  const { evidence, entry, steps = [], since } = violation
  const all = new Set([...evidence, ...steps.map((step) => step.entry), ...(since === undefined ? [] : [since])])
  if (kind !== "eventually") all.add(entry)
  return [...all].sort((a, b) => a - b)
}

/** The causal past of a violation's proof. */
export const pastOfViolation = (result: RunResult, violated: ViolatedInvariant): CausalPast => {
  const proof = proofOf(violated)
  const { entry } = violated.violation
  return proof.length === 0 ? wholePast(result, entry) : causalPastOf(result, [...proof, entry])
}

/** The last delivery to an entry's node at the same time as the entry, or -1. */
export const deliveryBefore = (trace: Trace, index: number): number => {
  const { node, at } = trace.entry(index)
  for (let before = index - 1; before >= 0; before--) {
    const entry = trace.entry(before)
    if (entry.at < at) return -1
    if (entry.node === node && entry.kind === Kind.deliver) return before
  }
  return -1
}

/**
 * The given entries and their transitive causes. A return also follows the delivery before it, which carried the
 * response.
 */
export const causalChainOf = (trace: Trace, from: readonly number[]): ReadonlySet<number> => {
  const trail = new Set<number>()
  const open = [...from]
  for (let index = open.pop(); index !== undefined; index = open.pop()) {
    if (index < 0 || trail.has(index)) continue
    trail.add(index)
    const { kind, cause } = trace.entry(index)
    open.push(cause)
    if (kind === Kind.return) open.push(deliveryBefore(trace, index))
  }
  return trail
}
