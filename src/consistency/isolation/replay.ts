/**
 * Verifies a witness for list-append transactions, by replaying it on an ideal snapshot store. It shares no code with
 * the search that found the witness.
 */
import type { ListElement, TransactionHistory } from "./transaction.ts"

export interface WitnessEvent {
  readonly event: "begin" | "commit"
  readonly id: string
}

/** The orders that a witness must preserve, in addition to explaining the reads. */
export interface Precedence {
  /** Within a session, a transaction precedes those called at or after its return. */
  readonly sessions: boolean
  /** A transaction precedes all those called strictly after its return. */
  readonly realtime: boolean
}

interface List {
  readonly elements: ListElement[]
  /** The commit time of each element. */
  readonly committedAt: number[]
}

/** The length of the list at a time. Commit times ascend, so this is a binary search. */
const lengthAt = ({ committedAt }: List, instant: number): number => {
  let low = 0
  let high = committedAt.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((committedAt[middle] as number) < instant) low = middle + 1
    else high = middle
  }
  return low
}

/**
 * Whether this order of begins and commits reproduces all responses. It must include every completed transaction, and
 * may include unknown ones. Two writers of a key must not overlap, and a transaction must commit before its successors
 * begin.
 */
export const isValidWitness = (
  history: TransactionHistory,
  events: readonly WitnessEvent[],
  keeps: Precedence,
): boolean => {
  const places = new Map(history.map(({ id }, place) => [id, place]))
  const lists = new Map<string, List>()
  const begunAt = new Array<number | undefined>(history.length)
  const done = new Uint8Array(history.length)
  /** The latest call time of any transaction that has begun, and the last one to begin in each session. */
  let lastCall = Number.NEGATIVE_INFINITY
  const lastOf = new Map<string, number>()

  const commits = (place: number, began: number, now: number): boolean => {
    const { input, outcome } = history[place] as (typeof history)[number]
    const own = new Map<string, ListElement[]>()
    for (const step of outcome._tag === "ok" ? outcome.value : input) {
      const mine = own.get(step.key) ?? []
      if (step._tag === "append") {
        own.set(step.key, mine)
        mine.push(step.element)
        continue
      }
      if (outcome._tag !== "ok" || step.seen === undefined) continue
      const list = lists.get(step.key)
      const length = list === undefined ? 0 : lengthAt(list, began)
      const { seen } = step
      if (seen.length !== length + mine.length) return false
      for (let nth = 0; nth < seen.length; nth++) {
        if (seen[nth] !== (nth < length ? list?.elements[nth] : mine[nth - length])) return false
      }
    }
    for (const [key, elements] of own) {
      const list = lists.get(key) ?? { elements: [], committedAt: [] }
      lists.set(key, list)
      if (lengthAt(list, began) < list.elements.length) return false
      for (const element of elements) {
        list.elements.push(element)
        list.committedAt.push(now)
      }
    }
    return true
  }

  for (const [now, { event, id }] of events.entries()) {
    const place = places.get(id)
    const operation = place === undefined ? undefined : history[place]
    if (place === undefined || operation === undefined || operation.outcome._tag === "refused") return false
    const { process, calledAt, returnedAt, outcome } = operation
    const began = begunAt[place]
    if (event === "begin") {
      if (began !== undefined) return false
      begunAt[place] = now
      lastCall = Math.max(lastCall, calledAt)
      lastOf.set(process, Math.max(lastOf.get(process) ?? -1, place))
      continue
    }
    if (began === undefined || done[place] === 1 || !commits(place, began, now)) return false
    done[place] = 1
    if (outcome._tag !== "ok") continue
    // Reject the order if a transaction that must follow this one has already begun.
    if (keeps.realtime && Math.max(calledAt, returnedAt) < lastCall) return false
    const last = lastOf.get(process) as number
    if (keeps.sessions && last > place && returnedAt <= (history[last]?.calledAt ?? 0)) return false
  }
  return history.every(({ outcome }, place) => outcome._tag !== "ok" || done[place] === 1)
}
