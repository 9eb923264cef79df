/** Operations with an equal time overlap. But a process calls one operation at a time, so its own operations keep their order. */
import type { History, HistoryEntry } from "../history.ts"
import { isComplete, type SearchResult } from "./model.ts"

/** For each operation that is called at the very time at which the previous one of its process returns, that previous one. */
export const predecessorsIn = (history: History): ReadonlyMap<HistoryEntry, HistoryEntry> => {
  const predecessors = new Map<HistoryEntry, HistoryEntry>()
  const lastCompleted = new Map<string, HistoryEntry>()
  for (const operation of history.toSorted((a, b) => a.calledAt - b.calledAt || a.returnedAt - b.returnedAt)) {
    const last = lastCompleted.get(operation.process)
    if (last?.returnedAt === operation.calledAt) predecessors.set(operation, last)
    if (isComplete(operation)) lastCompleted.set(operation.process, operation)
  }
  return predecessors
}

type Predecessors = ReturnType<typeof predecessorsIn>

/** The predecessors that an order places too late. */
const overtakenIn = (order: History, predecessors: Predecessors): History => {
  const placed = new Set<HistoryEntry>()
  return order.flatMap((operation) => {
    const predecessor = predecessors.get(operation)
    placed.add(operation)
    return predecessor === undefined || placed.has(predecessor) ? [] : [predecessor]
  })
}

/**
 * Copies a history with finer times. The operations of `ties` return in that order, each just before its successor is called. All other
 * equal times still overlap.
 */
const refined = (history: History, predecessors: Predecessors, ties: History): History => {
  const times = [...new Set(history.flatMap(({ calledAt, returnedAt }) => [calledAt, returnedAt]))].sort(
    (a, b) => a - b,
  )
  const width = 2 * ties.length + 2
  const starts = new Map(times.map((time, nth) => [time, nth * width]))
  const offsets = new Map<HistoryEntry | undefined, number>(ties.map((each, nth) => [each, 2 * nth + 1]))
  return history.map((each) => ({
    ...each,
    calledAt: (starts.get(each.calledAt) as number) + (offsets.get(predecessors.get(each)) ?? -1) + 1,
    returnedAt: (starts.get(each.returnedAt) as number) + (offsets.get(each) ?? width - 1),
  }))
}

/** The lists that add an operation to `ties`, in each place among those that return at the same time. */
const withTie = (ties: History, added: HistoryEntry): readonly History[] => [
  ...ties.flatMap(({ returnedAt }, nth) => (returnedAt === added.returnedAt ? [ties.toSpliced(nth, 0, added)] : [])),
  [...ties, added],
]

const maxAttempts = 2000

/**
 * Adds the order of each process to a search that compares only times. Whenever the search swaps two operations of a process, their tie
 * is broken, and the search is repeated. If too many ties make that fail, it returns undefined, and the general search decides.
 */
export const inProcessOrder = (
  history: History,
  search: (history: History) => SearchResult | undefined,
): SearchResult | undefined => {
  let result = search(history)
  if (result?.verdict !== "holds") return result
  const predecessors = predecessorsIn(history)
  if (overtakenIn(result.order, predecessors).length === 0) return result
  // A tie that is alone at its time can be broken in only one way.
  const byTime = Map.groupBy(new Set(predecessors.values()), ({ returnedAt }) => returnedAt)
  const stack: History[] = [[...byTime.values()].filter((all) => all.length === 1).flat()]
  let stuck: HistoryEntry | undefined
  for (let ties = stack.pop(), attempts = 1; ties !== undefined; ties = stack.pop(), attempts++) {
    const copies = refined(history, predecessors, ties)
    if (copies.some(({ calledAt, returnedAt }) => calledAt > returnedAt)) continue
    result = search(copies)
    if (result === undefined || result.verdict === "unknown" || attempts > maxAttempts) return undefined
    const originals = new Map(copies.map((copy, nth) => [copy, history[nth] as HistoryEntry]))
    if (result.verdict === "violated") {
      const original = originals.get(result.stuck) as HistoryEntry
      if (stuck === undefined || original.returnedAt > stuck.returnedAt) stuck = original
      continue
    }
    const order = result.order.map((copy) => originals.get(copy) as HistoryEntry)
    const [overtaken] = overtakenIn(order, predecessors)
    if (overtaken === undefined) return { verdict: "holds", order }
    stack.push(...withTie(ties, overtaken))
  }
  return stuck === undefined ? { verdict: "unknown" } : { verdict: "violated", stuck }
}
