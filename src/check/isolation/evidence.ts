// Evidence restates a cycle in terms of the operations alone: which append, which read, and which reader shows the
// order.
import type { Cycle, CycleName, Dependency } from "./anomaly.ts"
import type { CycleStep } from "./cycles.ts"
import { EdgeKind } from "./dependencies.ts"
import type { Element } from "./transaction.ts"
import { microOperationsOf, idOf, isPrefix, type Key, type VersionOrders, type Read, type Append } from "./version-order.ts"

/** The appends of a transaction to a key. */
const appendsOf = (ledger: VersionOrders, by: number, key: Key): readonly Append[] =>
  microOperationsOf(ledger.history, by).flatMap((operation) => {
    if (operation._tag !== "append" || operation.key !== key.name) return []
    const written = key.appends.get(operation.element)
    return written === undefined || written.shared ? [] : [written]
  })

/** The lists that a completed transaction read from a key. */
const readsOf = (ledger: VersionOrders, by: number, key: Key): readonly (readonly Element[])[] =>
  ledger.history[by]?.outcome._tag !== "ok"
    ? []
    : microOperationsOf(ledger.history, by).flatMap((operation) =>
        operation._tag === "read" && operation.key === key.name && operation.seen !== undefined ? [operation.seen] : [],
      )

/**
 * Chooses the readers that show the appends of a cycle, preferring members of the cycle. These readers also prove that
 * each transaction with an unknown outcome committed, because its only outgoing edges come from appends that were read.
 */
class Observers {
  readonly #ledger: VersionOrders
  /** For each key, the longest read by a member of the cycle that is a prefix of the version order. */
  readonly #longest = new Map<Key, { readonly by: number; readonly length: number }>()
  /** All transactions in the evidence. */
  readonly operations: Set<number>

  constructor(ledger: VersionOrders, cycle: readonly number[]) {
    this.#ledger = ledger
    this.operations = new Set(cycle)
    for (const by of cycle) {
      if (ledger.history[by]?.outcome._tag !== "ok") continue
      for (const step of microOperationsOf(ledger.history, by)) {
        const key = ledger.key(step.key)
        if (step._tag === "append" || step.seen === undefined || !isPrefix(step.seen, key.order)) continue
        const { length } = step.seen
        if (length > (this.#longest.get(key)?.length ?? 0)) this.#longest.set(key, { by, length })
      }
    }
  }

  /** The id of a transaction that read this append. */
  of(key: Key, { place }: Append): string {
    const longest = this.#longest.get(key)
    const seer = longest !== undefined && longest.length > place ? longest.by : (key.seenBy[place] as Read).by
    this.operations.add(seer)
    return idOf(this.#ledger, seer)
  }
}

/** Finds the operations behind an edge. Throws if there are none, which is a bug in the checker. */
const reasonOf = (ledger: VersionOrders, step: CycleStep, seers: Observers): Dependency => {
  const { from, to, kind, label } = step
  const ends = { from: idOf(ledger, from), to: idOf(ledger, to) }
  if (kind === EdgeKind.process) return { kind: "process", ...ends }
  if (kind === EdgeKind.realtime) return { kind: "realtime", ...ends }
  const key = ledger.keys[label] as Key
  const { chain, next, name } = key
  const of = { ...ends, key: name }
  if (kind === EdgeKind.ww) {
    for (const later of appendsOf(ledger, to, key)) {
      const unread = later.place < 0
      const earlier = unread ? chain.at(-1) : chain[(next[later.place] as number) - 1]
      if (earlier?.by !== from) continue
      const seenBy = seers.of(key, unread ? earlier : later)
      return { kind: "ww", ...of, earlier: earlier.element, later: later.element, seenBy }
    }
  } else if (kind === EdgeKind.wr) {
    for (const seen of readsOf(ledger, to, key)) {
      const element = seen.at(-1)
      const written = element === undefined ? undefined : key.appends.get(element)
      if (written?.by === from && !written.shared) return { kind: "wr", ...of, element: written.element }
    }
  } else {
    for (const seen of readsOf(ledger, from, key)) {
      if (!isPrefix(seen, key.order)) continue
      const lacked = chain[next[seen.length] as number]
      const missed = lacked ?? appendsOf(ledger, to, key).find(({ place }) => place < 0)
      if (missed?.by === to) return { kind: "rw", ...of, element: missed.element }
    }
  }
  throw new Error(`a defect of the checker: no reason why ${ends.from} comes before ${ends.to}`)
}

export const cycleNameOf = (steps: readonly CycleStep[]): CycleName => {
  const has = (kind: number) => steps.some((step) => step.kind === kind)
  const missed = steps.filter(({ kind }) => kind === EdgeKind.rw).length
  const inARow = steps.some(({ kind }, nth) => kind === EdgeKind.rw && steps.at(nth - 1)?.kind === EdgeKind.rw)
  const name = inARow ? "G2" : missed > 1 ? "G-nonadjacent" : missed === 1 ? "G-single" : has(EdgeKind.wr) ? "G1c" : "G0"
  return has(EdgeKind.realtime) ? `${name}-realtime` : has(EdgeKind.process) ? `${name}-process` : name
}

/** The evidence for a cycle, starting at its earliest transaction. */
export const cycleOf = (ledger: VersionOrders, found: readonly CycleStep[]): Cycle => {
  const first = found.reduce((best, { from }, nth) => (from < (found[best] as CycleStep).from ? nth : best), 0)
  const steps = [...found.slice(first), ...found.slice(0, first)]
  const cycle = steps.map(({ from }) => from)
  const seers = new Observers(ledger, cycle)
  const reasons = steps.map((step) => reasonOf(ledger, step, seers))
  return { name: cycleNameOf(steps), steps: reasons, operations: Array.from(seers.operations, (by) => idOf(ledger, by)) }
}
