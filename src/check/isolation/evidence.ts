// Evidence restates a cycle in terms of the operations alone: which append, which read, and which reader shows the
// order.
import type { Cycle, CycleName, Dependency } from "./anomaly.ts"
import type { CycleStep } from "./cycles.ts"
import { EdgeKind } from "./dependencies.ts"
import type { Element } from "./transaction.ts"
import { microOperationsOf, idOf, isPrefix, type Key, type VersionOrders, type Read, type Append } from "./version-order.ts"

/** The appends of a transaction to a key. */
const appendsOf = (orders: VersionOrders, by: number, key: Key): readonly Append[] =>
  microOperationsOf(orders.history, by).flatMap((operation) => {
    if (operation._tag !== "append" || operation.key !== key.name) return []
    const written = key.appends.get(operation.element)
    return written === undefined || written.shared ? [] : [written]
  })

/** The lists that a completed transaction read from a key. */
const readsOf = (orders: VersionOrders, by: number, key: Key): readonly (readonly Element[])[] =>
  orders.history[by]?.outcome._tag !== "ok"
    ? []
    : microOperationsOf(orders.history, by).flatMap((operation) =>
        operation._tag === "read" && operation.key === key.name && operation.seen !== undefined ? [operation.seen] : [],
      )

/**
 * Chooses the readers that show the appends of a cycle, preferring members of the cycle. These readers also prove that
 * each transaction with an unknown outcome committed, because its only outgoing edges come from appends that were read.
 */
class Observers {
  readonly #orders: VersionOrders
  /** For each key, the longest read by a member of the cycle that is a prefix of the version order. */
  readonly #longest = new Map<Key, { readonly by: number; readonly length: number }>()
  /** All transactions in the evidence. */
  readonly operations: Set<number>

  constructor(orders: VersionOrders, cycle: readonly number[]) {
    this.#orders = orders
    this.operations = new Set(cycle)
    for (const by of cycle) {
      if (orders.history[by]?.outcome._tag !== "ok") continue
      for (const step of microOperationsOf(orders.history, by)) {
        const key = orders.key(step.key)
        if (step._tag === "append" || step.seen === undefined || !isPrefix(step.seen, key.order)) continue
        const { length } = step.seen
        if (length > (this.#longest.get(key)?.length ?? 0)) this.#longest.set(key, { by, length })
      }
    }
  }

  /** The id of a transaction that read this append. */
  of(key: Key, { place }: Append): string {
    const longest = this.#longest.get(key)
    const observer = longest !== undefined && longest.length > place ? longest.by : (key.seenBy[place] as Read).by
    this.operations.add(observer)
    return idOf(this.#orders, observer)
  }
}

/** Finds the operations behind an edge. Throws if there are none, which is a bug in the checker. */
const reasonOf = (orders: VersionOrders, step: CycleStep, observers: Observers): Dependency => {
  const { from, to, kind, label } = step
  const ends = { from: idOf(orders, from), to: idOf(orders, to) }
  if (kind === EdgeKind.process) return { kind: "process", ...ends }
  if (kind === EdgeKind.realtime) return { kind: "realtime", ...ends }
  const key = orders.keys[label] as Key
  const { chain, next, name } = key
  const of = { ...ends, key: name }
  if (kind === EdgeKind.ww) {
    for (const later of appendsOf(orders, to, key)) {
      const unread = later.place < 0
      const earlier = unread ? chain.at(-1) : chain[(next[later.place] as number) - 1]
      if (earlier?.by !== from) continue
      const seenBy = observers.of(key, unread ? earlier : later)
      return { kind: "ww", ...of, earlier: earlier.element, later: later.element, seenBy }
    }
  } else if (kind === EdgeKind.wr) {
    for (const seen of readsOf(orders, to, key)) {
      const element = seen.at(-1)
      const written = element === undefined ? undefined : key.appends.get(element)
      if (written?.by === from && !written.shared) return { kind: "wr", ...of, element: written.element }
    }
  } else {
    for (const seen of readsOf(orders, from, key)) {
      if (!isPrefix(seen, key.order)) continue
      const lacked = chain[next[seen.length] as number]
      const missed = lacked ?? appendsOf(orders, to, key).find(({ place }) => place < 0)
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
export const cycleOf = (orders: VersionOrders, found: readonly CycleStep[]): Cycle => {
  const first = found.reduce((best, { from }, nth) => (from < (found[best] as CycleStep).from ? nth : best), 0)
  const steps = [...found.slice(first), ...found.slice(0, first)]
  const cycle = steps.map(({ from }) => from)
  const observers = new Observers(orders, cycle)
  const reasons = steps.map((step) => reasonOf(orders, step, observers))
  return { name: cycleNameOf(steps), steps: reasons, operations: Array.from(observers.operations, (by) => idOf(orders, by)) }
}
