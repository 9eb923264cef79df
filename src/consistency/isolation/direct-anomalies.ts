/**
 * Finds the anomalies that need no dependency cycle: those in the reads of one key, and those within one transaction.
 * An element that many reads show is reported once.
 */
import type { DirectAnomaly } from "./anomaly.ts"
import type { ListElement } from "./transaction.ts"
import {
  type Append,
  distinct,
  idOf,
  isPrefix,
  type KeyHistory,
  microOperationsOf,
  type Read,
  Status,
  type VersionOrders,
} from "./version-order.ts"

/** Yields each distinct element that was read, with one of its readers. */
function* elementsRead(key: KeyHistory): Generator<readonly [element: ListElement, reader: number]> {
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
function* garbageAndAbortedReads(orders: VersionOrders, key: KeyHistory): Generator<DirectAnomaly> {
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

function* duplicates(orders: VersionOrders, key: KeyHistory): Generator<DirectAnomaly> {
  const reported = new Set<ListElement>()
  for (const { by, seen, isPrefix: fits } of key.reads) {
    const once = new Set<ListElement>()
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
function* intermediate(orders: VersionOrders, key: KeyHistory): Generator<DirectAnomaly> {
  const reported = new Set<Append>()
  for (const { by, seen } of key.reads) {
    const written = seen.length === 0 ? undefined : key.appends.get(seen.at(-1) as ListElement)
    if (written === undefined || written.by === by || written.shared || reported.has(written)) continue
    if (orders.statuses[written.by] === Status.refused || key.finals.get(written.by) === written) continue
    reported.add(written)
    const operations = [idOf(orders, by), idOf(orders, written.by)]
    yield { name: "G1b", operations, key: key.name, element: written.element }
  }
}

/** Finds committed appends on top of aborted ones. Appends with unknown outcomes may lie in between. */
function* dirtyUpdates(orders: VersionOrders, key: KeyHistory): Generator<DirectAnomaly> {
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
const findReorderedAppends = ({
  chain,
  unread,
  seenBy,
}: KeyHistory): readonly [reader: number, writer: number] | undefined => {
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
function* incompatible(orders: VersionOrders, key: KeyHistory): Generator<DirectAnomaly> {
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

// Anomalies in the steps of one transaction:
// - internal: a read contradicts its own reads or appends (axiom INT of Cerone, Bernardi & Gotsman, 2015);
// - future read: it read an element that it appended only later;
// - lost update: another transaction appended between its read and its append (Berenson et al., 1995; Adya's G-cursor);
// - fractured read: it saw one append of another transaction and missed a second (Bailis et al., 2014).

type ProgramStep =
  | { readonly key: KeyHistory; readonly read: Read }
  | { readonly key: KeyHistory; readonly read?: undefined; readonly appended: ListElement }

interface Program {
  readonly by: number
  readonly steps: readonly ProgramStep[]
}

/** Yields the steps of each completed transaction, with each read resolved to its `Read`. */
function* programsOf({ history, statuses, key, keys }: VersionOrders): Generator<Program> {
  // A key's reads are in history order, so one cursor per key finds them.
  const cursors = new Int32Array(keys.length)
  for (const by of history.keys()) {
    if (statuses[by] !== Status.committed || history[by]?.outcome._tag !== "ok") continue
    const steps = microOperationsOf(history, by).flatMap((operation): readonly ProgramStep[] => {
      const of = key(operation.key)
      if (operation._tag === "append") return [{ key: of, appended: operation.element }]
      if (operation.seen === undefined) return []
      return [{ key: of, read: of.reads[(cursors[of.index] as number)++] as Read }]
    })
    yield { by, steps }
  }
}

const contains = ({ seen, isPrefix }: Read, { place, element }: Append): boolean =>
  isPrefix ? place >= 0 && place < seen.length : seen.includes(element)

const endsIn = (list: readonly ListElement[], end: readonly ListElement[]): boolean =>
  list.length >= end.length && end.every((element, nth) => list[list.length - end.length + nth] === element)

/** The first read that contradicts the transaction's own earlier reads and appends. */
const internal = (orders: VersionOrders, { by, steps }: Program): DirectAnomaly | undefined => {
  const known = new Map<KeyHistory, { read: readonly ListElement[] | undefined; readonly own: ListElement[] }>()
  for (const step of steps) {
    const { key } = step
    const before = known.get(key)
    if (step.read === undefined) {
      if (before === undefined) known.set(key, { read: undefined, own: [step.appended] })
      else before.own.push(step.appended)
      continue
    }
    const { seen } = step.read
    if (before !== undefined) {
      const { read, own } = before
      const start = read?.length ?? seen.length - own.length
      const agrees =
        seen.length === start + own.length && endsIn(seen, own) && (read?.every((e, i) => e === seen[i]) ?? true)
      if (!agrees) {
        const expected = [...(read ?? []), ...own]
        return { name: "internal", operations: [idOf(orders, by)], key: key.name, expected, whole: read !== undefined }
      }
    }
    known.set(key, { read: seen, own: [] })
  }
  return undefined
}

/** The first append of an element that the transaction had already read. */
const futureRead = (orders: VersionOrders, { by, steps }: Program): DirectAnomaly | undefined => {
  const reads = new Map<KeyHistory, Read[]>()
  for (const step of steps) {
    const { key, read } = step
    const before = reads.get(key)
    if (read !== undefined) {
      if (before === undefined) reads.set(key, [read])
      else before.push(read)
    } else {
      const written = key.appends.get(step.appended)
      if (written === undefined || written.shared || !before?.some((earlier) => contains(earlier, written))) continue
      return { name: "future-read", operations: [idOf(orders, by)], key: key.name, element: step.appended }
    }
  }
  return undefined
}

/** Finds a writer whose append to one key this transaction read, while missing its last append to another key. */
const fracturedRead = (orders: VersionOrders, { by, steps }: Program): DirectAnomaly | undefined => {
  const reads = new Map<KeyHistory, Read>()
  for (const { key, read } of steps) if (read !== undefined && !reads.has(key)) reads.set(key, read)
  const others = new Set<number>()
  for (const { key: seenKey, read } of steps) {
    const seen = read?.seen.at(-1)
    const written = seen === undefined ? undefined : seenKey.appends.get(seen)
    if (seen === undefined || written === undefined || written.shared) continue
    const other = written.by
    if (other === by || orders.statuses[other] !== Status.committed || others.has(other)) continue
    others.add(other)
    const appends = microOperationsOf(orders.history, other)
    const both = appends.length < reads.size ? appends.map(({ key }) => orders.key(key)) : reads.keys()
    for (const key of both) {
      const missed = key.finals.get(other)
      const keyRead = reads.get(key)
      if (key === seenKey || missed === undefined || missed.shared || keyRead === undefined) continue
      if (contains(keyRead, missed)) continue
      const operations = [idOf(orders, by), idOf(orders, other)]
      const { element } = missed
      return { name: "fractured-read", operations, key: key.name, element, seenKey: seenKey.name, seen }
    }
  }
  return undefined
}

/** An append to a key that the transaction had read before. */
interface Update {
  readonly by: number
  /** The length of the list that was read. */
  readonly length: number
  readonly written: Append
}

/** Yields the transaction's first append to each key that it had read before. */
function* updatesOf({ by, steps }: Program): Generator<readonly [KeyHistory, Update]> {
  const first = new Map<KeyHistory, Read | undefined>()
  for (const step of steps) {
    const { key } = step
    if (step.read !== undefined) {
      if (!first.has(key)) first.set(key, step.read)
      continue
    }
    const read = first.get(key)
    first.set(key, undefined)
    const written = key.appends.get(step.appended)
    if (read?.isPrefix && written !== undefined && !written.shared)
      yield [key, { by, length: read.seen.length, written }]
  }
}

/** Finds updates of a version that another transaction had overwritten. It reports each version once. */
function* lostUpdates(orders: VersionOrders, key: KeyHistory, updates: readonly Update[]): Generator<DirectAnomaly> {
  const reported = new Set<number>()
  /** For each read length, an unread append by a transaction that read that version. */
  const unread = new Map<number, Append>()
  for (const { by, length, written } of updates) {
    if (reported.has(length)) continue
    const next = key.chain[key.next[length] as number]
    let other: Append | undefined
    let seenBy: number | undefined
    if (next !== undefined) {
      if (next.by === by || (written.place >= 0 && written.place < next.place)) continue
      other = next
      seenBy = (key.seenBy[Math.max(written.place, next.place)] as Read).by
    } else if (written.place < 0) {
      // Neither append was ever read, so both come after the version that the two transactions read. One of the updates
      // was therefore lost.
      other = unread.get(length)
      unread.set(length, written)
    }
    if (other === undefined) continue
    reported.add(length)
    const operations = [by, other.by, ...(seenBy === undefined ? [] : [seenBy])]
    yield {
      name: "lost-update",
      operations: [...new Set(operations)].map((transaction) => idOf(orders, transaction)),
      key: key.name,
      element: written.element,
      lost: other.element,
    }
  }
}

/** Yields the anomalies that show in the steps of single transactions. */
export function* anomaliesOfTransactions(orders: VersionOrders): Generator<DirectAnomaly> {
  const updates = orders.keys.map((): Update[] => [])
  for (const program of programsOf(orders)) {
    // Each of these anomalies needs a read and one more step.
    if (program.steps.length < 2 || program.steps.every(({ read }) => read === undefined)) continue
    for (const find of [internal, futureRead, fracturedRead]) {
      const anomaly = find(orders, program)
      if (anomaly !== undefined) yield anomaly
    }
    for (const [key, update] of updatesOf(program)) updates[key.index]?.push(update)
  }
  for (const key of orders.keys) yield* lostUpdates(orders, key, updates[key.index] ?? [])
}
