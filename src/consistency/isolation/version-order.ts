/**
 * Infers the version order of each key from its appends and reads.
 *
 * The longest read of a key gives the order of its appends, and every other read should be a prefix of it (Kingsbury &
 * Alvaro, 2020, section 4). Committed appends that were never read come after the longest read, in an unknown order.
 *
 * A transaction with an unknown outcome committed if one of its appends was read. Otherwise it may have aborted, and
 * adds no constraints.
 */
import type { ListElement, Transaction, TransactionHistory } from "./transaction.ts"

export interface Append {
  /** The writer, as an index into the history. */
  readonly by: number
  readonly element: ListElement
  /** The index among the transaction's micro-operations. */
  readonly at: number
  /** The index in the version order, or -1 if it was never read. */
  place: number
  /**
   * Whether the element was appended more than once by transactions that may have committed, which makes its writer
   * ambiguous.
   */
  shared: boolean
}

/** A read by a committed transaction. */
export interface Read {
  readonly by: number
  readonly seen: readonly ListElement[]
  /** Whether the list is a prefix of the version order. */
  isPrefix: boolean
}

/** The appends, reads and version order of one key. */
export interface KeyHistory {
  readonly name: string
  /** The index among all keys. */
  readonly index: number
  /** The append of each element, in history order. */
  readonly appends: Map<ListElement, Append>
  /** The last append of each transaction. */
  readonly finals: Map<number, Append>
  readonly reads: Read[]
  /** The version order: the distinct elements of the longest read. */
  order: readonly ListElement[]
  /** For each index in the version order, a read that includes it and everything before it. */
  seenBy: readonly Read[]
  /** The committed appends, in version order. */
  chain: readonly Append[]
  /** For each read length, the index in `chain` of the first append that such a read lacks. */
  next: Int32Array
  /** The committed appends that were never read. */
  unread: readonly Append[]
}

/** Whether a transaction aborted, has an unknown outcome, or committed. */
export const Status = { refused: 0, open: 1, committed: 2 } as const

export interface VersionOrders {
  readonly history: TransactionHistory
  readonly statuses: Uint8Array
  readonly keys: readonly KeyHistory[]
  readonly key: (name: string) => KeyHistory
  /** The first element that was appended to a key more than once. */
  readonly ambiguous: { readonly key: string; readonly element: ListElement } | undefined
}

/** The micro-operations of a transaction: its response, or its request if it has no response. */
export const microOperationsOf = (history: TransactionHistory, transaction: number): Transaction => {
  const recorded = history[transaction]
  if (recorded === undefined) return []
  return recorded.outcome._tag === "ok" ? recorded.outcome.value : recorded.input
}

/** The id of the transaction at an index of the history. */
export const idOf = ({ history }: VersionOrders, transaction: number): string => history[transaction]?.id ?? ""

/** The first occurrence of each element. Returns the same array if it has no duplicates. */
export const distinct = (seen: readonly ListElement[]): readonly ListElement[] => {
  const elements = new Set(seen)
  return elements.size === seen.length ? seen : [...elements]
}

export const isPrefix = (short: readonly ListElement[], long: readonly ListElement[]): boolean => {
  if (short.length > long.length) return false
  for (let i = 0; i < short.length; i++) if (short[i] !== long[i]) return false
  return true
}

/** Records an append, and marks it as shared if another transaction appended the same element. */
const recordAppend = (key: KeyHistory, by: number, element: ListElement, at: number, statuses: Uint8Array): Append => {
  const before = key.appends.get(element)
  const written: Append = { by, element, at, place: -1, shared: false }
  if (before === undefined || statuses[before.by] === Status.refused) {
    // If one of two appends aborted, only the other can have been read. Deleting first keeps the map in history order.
    key.appends.delete(element)
    key.appends.set(element, written)
  } else if (statuses[by] !== Status.refused) {
    before.shared = true
    written.shared = true
  }
  key.finals.set(by, written)
  return written
}

/** The first read with the most distinct elements. Duplicates are rare, so it tries the raw lengths first. */
const longestOf = (keyReads: readonly Read[]): Read | undefined => {
  const longestBy = (length: (seen: readonly ListElement[]) => number): Read | undefined => {
    let longest: Read | undefined
    let maxLength = 0
    for (const keyRead of keyReads) {
      const elements = length(keyRead.seen)
      if (elements <= maxLength) continue
      longest = keyRead
      maxLength = elements
    }
    return longest
  }
  const longest = longestBy((seen) => seen.length)
  const isPlain = longest === undefined || distinct(longest.seen) === longest.seen
  return isPlain ? longest : longestBy((seen) => distinct(seen).length)
}

/** Sets the version order of a key, and marks the writers of the elements that were read as committed. */
const orderVersions = (key: KeyHistory, statuses: Uint8Array): void => {
  const longest = longestOf(key.reads)
  if (longest === undefined) {
    for (const keyRead of key.reads) keyRead.isPrefix = true
    return
  }
  key.order = distinct(longest.seen)
  const commit = (element: ListElement): Append | undefined => {
    const written = key.appends.get(element)
    if (written !== undefined && statuses[written.by] === Status.open) statuses[written.by] = Status.committed
    return written
  }
  const seenBy: Read[] = []
  for (const keyRead of key.reads) {
    keyRead.isPrefix = isPrefix(keyRead.seen, key.order)
    if (!keyRead.isPrefix) for (const element of keyRead.seen) commit(element)
    else while (seenBy.length < keyRead.seen.length) seenBy.push(keyRead)
  }
  for (const [place, element] of key.order.entries()) {
    const written = commit(element)
    if (written !== undefined) written.place = place
    seenBy[place] ??= longest
  }
  key.seenBy = seenBy
}

/** Splits the committed appends of a key into read and unread ones. All statuses must be final. */
const classifyAppends = (key: KeyHistory, statuses: Uint8Array): void => {
  const chain: Append[] = []
  const next = new Int32Array(key.order.length + 1)
  for (const [place, element] of key.order.entries()) {
    next[place] = chain.length
    const written = key.appends.get(element)
    if (written !== undefined && !written.shared && statuses[written.by] === Status.committed) chain.push(written)
  }
  next[key.order.length] = chain.length
  const unread: Append[] = []
  for (const written of key.appends.values()) {
    if (written.place < 0 && !written.shared && statuses[written.by] === Status.committed) unread.push(written)
  }
  key.chain = chain
  key.next = next
  key.unread = unread
}

export const versionOrdersOf = (history: TransactionHistory): VersionOrders => {
  const statuses = new Uint8Array(history.length)
  const keys: KeyHistory[] = []
  const named = new Map<string, KeyHistory>()
  const keyOf = (name: string): KeyHistory => {
    let key = named.get(name)
    if (key === undefined) {
      key = {
        name,
        index: keys.length,
        appends: new Map(),
        finals: new Map(),
        reads: [],
        order: [],
        seenBy: [],
        chain: [],
        next: new Int32Array(1),
        unread: [],
      }
      named.set(name, key)
      keys.push(key)
    }
    return key
  }
  let ambiguous: VersionOrders["ambiguous"]
  for (const [by, { outcome }] of history.entries()) {
    statuses[by] = outcome._tag === "ok" ? Status.committed : outcome._tag === "unknown" ? Status.open : Status.refused
    for (const [at, operation] of microOperationsOf(history, by).entries()) {
      const key = keyOf(operation.key)
      if (operation._tag === "append") {
        const { element, shared } = recordAppend(key, by, operation.element, at, statuses)
        if (shared) ambiguous ??= { key: key.name, element }
      } else if (operation.seen !== undefined && outcome._tag === "ok") {
        key.reads.push({ by, seen: operation.seen, isPrefix: false })
      }
    }
  }
  for (const key of keys) orderVersions(key, statuses)
  for (const key of keys) classifyAppends(key, statuses)
  return { history, statuses, keys, key: keyOf, ambiguous }
}
