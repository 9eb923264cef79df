/**
 * Anomalies that the reads of one key show by themselves: one piece of evidence for each element, not one for each read
 * that shows it again.
 */
import type { DirectAnomaly } from "./anomaly.ts"
import type { Element } from "./transaction.ts"
import { distinct, Status, idOf, isPrefix, type Key, type VersionOrders, type Read, type Append } from "./version-order.ts"

/** All elements that were read, each once, with who read it. */
function* elementsRead(key: Key): Generator<readonly [element: Element, reader: number]> {
  for (const [place, element] of key.order.entries()) yield [element, (key.seenBy[place] as Read).by]
  const known = new Set(key.order)
  for (const { by, seen, isPrefix: fits } of key.reads) {
    if (fits) continue
    for (const element of seen) {
      if (known.has(element)) continue
      known.add(element)
      yield [element, by]
    }
  }
}

/** Elements that should never have been there: nobody appended them, or who did was refused. */
function* garbageAndAbortedReads(ledger: VersionOrders, key: Key): Generator<DirectAnomaly> {
  for (const [element, reader] of elementsRead(key)) {
    const written = key.appends.get(element)
    if (written === undefined) {
      yield { name: "garbage-read", operations: [idOf(ledger, reader)], key: key.name, element }
    } else if (ledger.statuses[written.by] === Status.refused) {
      const operations = [idOf(ledger, reader), idOf(ledger, written.by)]
      yield { name: "G1a", operations, key: key.name, element }
    }
  }
}

function* duplicates(ledger: VersionOrders, key: Key): Generator<DirectAnomaly> {
  const reported = new Set<Element>()
  for (const { by, seen, isPrefix: fits } of key.reads) {
    const once = new Set<Element>()
    for (const element of fits ? [] : seen) {
      const twice = once.has(element) && !reported.has(element)
      once.add(element)
      if (!twice || key.appends.get(element)?.shared === true) continue
      reported.add(element)
      yield { name: "duplicate-elements", operations: [idOf(ledger, by)], key: key.name, element }
    }
  }
}

/** Reads that end in an append after which the same transaction appended more. */
function* intermediate(ledger: VersionOrders, key: Key): Generator<DirectAnomaly> {
  const reported = new Set<Append>()
  for (const { by, seen } of key.reads) {
    const written = seen.length === 0 ? undefined : key.appends.get(seen.at(-1) as Element)
    if (written === undefined || written.by === by || written.shared || reported.has(written)) continue
    if (ledger.statuses[written.by] === Status.refused || key.finals.get(written.by) === written) continue
    reported.add(written)
    const operations = [idOf(ledger, by), idOf(ledger, written.by)]
    yield { name: "G1b", operations, key: key.name, element: written.element }
  }
}

/** Committed appends on top of ones that were refused. Those between the two may be of anybody who cannot say. */
function* dirtyUpdates(ledger: VersionOrders, key: Key): Generator<DirectAnomaly> {
  let aborted: Append | undefined
  for (const [place, element] of key.order.entries()) {
    const written = key.appends.get(element)
    const outcome = written && ledger.history[written.by]?.outcome._tag
    if (outcome === "refused") aborted ??= written
    if (written === undefined || written.shared || outcome !== "ok" || aborted === undefined) continue
    const reader = (key.seenBy[place] as Read).by
    yield {
      name: "dirty-update",
      operations: [idOf(ledger, reader), idOf(ledger, aborted.by), idOf(ledger, written.by)],
      key: key.name,
      aborted: aborted.element,
      committed: element,
    }
    aborted = undefined
  }
}

/** Who read appends of one transaction in another order than it did them, or a later one without an earlier one. */
const findReorderedAppends = ({ chain, unread, seenBy }: Key): readonly [reader: number, writer: number] | undefined => {
  const latest = new Map<number, Append>()
  for (const written of [...chain, ...unread]) {
    const before = latest.get(written.by)
    if (before !== undefined && before.at > written.at) {
      const shown = written.place < 0 ? before : written
      return [(seenBy[shown.place] as Read).by, written.by]
    }
    latest.set(written.by, written)
  }
  return undefined
}

/** Reads that are not of one list, or not of the list that a transaction made. */
function* incompatible(ledger: VersionOrders, key: Key): Generator<DirectAnomaly> {
  const other = key.reads.find(({ seen, isPrefix: fits }) => !fits && !isPrefix(distinct(seen), key.order))
  const pair = other === undefined ? findReorderedAppends(key) : [other.by, (key.seenBy.at(-1) as Read).by]
  if (pair === undefined) return
  yield { name: "incompatible-order", operations: pair.map((by) => idOf(ledger, by)), key: key.name }
}

/** What the reads of each key show. */
export function* anomaliesOfReads(ledger: VersionOrders): Generator<DirectAnomaly> {
  for (const key of ledger.keys) {
    yield* garbageAndAbortedReads(ledger, key)
    yield* duplicates(ledger, key)
    yield* intermediate(ledger, key)
    yield* dirtyUpdates(ledger, key)
    yield* incompatible(ledger, key)
  }
}
