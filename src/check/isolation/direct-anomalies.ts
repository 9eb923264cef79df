/**
 * Finds the anomalies that need no dependency cycle: those in the reads of one key, and those within one transaction.
 * An element that many reads show is reported once.
 */
import type { DirectAnomaly } from "./anomaly.ts"
import type { Element } from "./transaction.ts"
import { distinct, Status, idOf, isPrefix, type Key, type VersionOrders, type Read, type Append } from "./version-order.ts"

/** Yields each distinct element that was read, with one of its readers. */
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

/** Finds elements that were read although they were never appended, or their writer aborted. */
function* garbageAndAbortedReads(orders: VersionOrders, key: Key): Generator<DirectAnomaly> {
  for (const [element, reader] of elementsRead(key)) {
    const written = key.appends.get(element)
    if (written === undefined) {
      yield { name: "garbage-read", operations: [idOf(orders, reader)], key: key.name, element }
    } else if (orders.statuses[written.by] === Status.refused) {
      const operations = [idOf(orders, reader), idOf(orders, written.by)]
      yield { name: "G1a", operations, key: key.name, element }
    }
  }
}

function* duplicates(orders: VersionOrders, key: Key): Generator<DirectAnomaly> {
  const reported = new Set<Element>()
  for (const { by, seen, isPrefix: fits } of key.reads) {
    const once = new Set<Element>()
    for (const element of fits ? [] : seen) {
      const twice = once.has(element) && !reported.has(element)
      once.add(element)
      if (!twice || key.appends.get(element)?.shared === true) continue
      reported.add(element)
      yield { name: "duplicate-elements", operations: [idOf(orders, by)], key: key.name, element }
    }
  }
}

/** Finds intermediate reads (G1b): the list ends with an append that is not its writer's last one to the key. */
function* intermediate(orders: VersionOrders, key: Key): Generator<DirectAnomaly> {
  const reported = new Set<Append>()
  for (const { by, seen } of key.reads) {
    const written = seen.length === 0 ? undefined : key.appends.get(seen.at(-1) as Element)
    if (written === undefined || written.by === by || written.shared || reported.has(written)) continue
    if (orders.statuses[written.by] === Status.refused || key.finals.get(written.by) === written) continue
    reported.add(written)
    const operations = [idOf(orders, by), idOf(orders, written.by)]
    yield { name: "G1b", operations, key: key.name, element: written.element }
  }
}

/** Finds committed appends on top of aborted ones. Appends with unknown outcomes may lie in between. */
function* dirtyUpdates(orders: VersionOrders, key: Key): Generator<DirectAnomaly> {
  let aborted: Append | undefined
  for (const [place, element] of key.order.entries()) {
    const written = key.appends.get(element)
    const outcome = written && orders.history[written.by]?.outcome._tag
    if (outcome === "refused") aborted ??= written
    if (written === undefined || written.shared || outcome !== "ok" || aborted === undefined) continue
    const reader = (key.seenBy[place] as Read).by
    yield {
      name: "dirty-update",
      operations: [idOf(orders, reader), idOf(orders, aborted.by), idOf(orders, written.by)],
      key: key.name,
      aborted: aborted.element,
      committed: element,
    }
    aborted = undefined
  }
}

/** Finds a reader that saw one transaction's appends out of order, or a later append without an earlier one. */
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

/** Finds a read that diverges from the version order, or from the order of a transaction's appends. */
function* incompatible(orders: VersionOrders, key: Key): Generator<DirectAnomaly> {
  const other = key.reads.find(({ seen, isPrefix: fits }) => !fits && !isPrefix(distinct(seen), key.order))
  const pair = other === undefined ? findReorderedAppends(key) : [other.by, (key.seenBy.at(-1) as Read).by]
  if (pair === undefined) return
  yield { name: "incompatible-order", operations: pair.map((by) => idOf(orders, by)), key: key.name }
}

/** Yields the anomalies that show in the reads of each key. */
export function* anomaliesOfReads(orders: VersionOrders): Generator<DirectAnomaly> {
  for (const key of orders.keys) {
    yield* garbageAndAbortedReads(orders, key)
    yield* duplicates(orders, key)
    yield* intermediate(orders, key)
    yield* dirtyUpdates(orders, key)
    yield* incompatible(orders, key)
  }
}
