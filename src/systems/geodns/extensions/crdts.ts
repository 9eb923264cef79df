/**
 * The data types of documents. Each has a merge function that is commutative, associative and idempotent, so regions converge in
 * whichever order they exchange their states.
 *
 * The counter, set, register and map keep concurrent changes (Shapiro et al. 2011, "A comprehensive study of Convergent and
 * Commutative Replicated Data Types"). The last-write-wins types at the end of the file keep only one of them.
 */
import { type DocumentKind, type DocumentValue, documentKinds, type VersionVector } from "../algorithm/messages.ts"

// The sequential model: how documents behave if there is only one copy

/** The slots of each kind of document: the items of a cart, and the fields of a profile. */
export const slots: Readonly<Record<DocumentKind, readonly [string, string]>> = {
  likes: ["", ""],
  cart: ["book", "pen"],
  profile: ["name", "mail"],
  status: ["", ""],
}

/** The kind of the document with a key such as `cart/0`. */
export const kindOf = (key: string): DocumentKind =>
  documentKinds.find((kind) => key.startsWith(`${kind}/`)) ?? "status"

export interface Change {
  /** The unique id of the change. It is also the value that the change writes, so a read shows which changes are visible. */
  readonly op: string
  readonly slot: string
  /** Whether the change clears the slot, or takes a like back. */
  readonly undo: boolean
}

export const emptyValue: DocumentValue = { count: 0, ops: {} }

/** The changes that a new change overwrites. A like and an addition to a cart overwrite nothing. */
export const replacedBy = (kind: DocumentKind, { ops }: DocumentValue, { slot, undo }: Change): readonly string[] =>
  kind === "likes" || (kind === "cart" && !undo) ? [] : (ops[slot] ?? [])

export const valueAfter = (kind: DocumentKind, value: DocumentValue, change: Change): DocumentValue => {
  const { op, slot, undo } = change
  if (kind === "likes") return { ...value, count: value.count + (undo ? -1 : 1) }
  const replaced = replacedBy(kind, value, change)
  const { [slot]: before = [], ...otherSlots } = value.ops
  const kept = before.filter((each) => !replaced.includes(each))
  const after = undo ? kept : [...kept, op].sort()
  return { ...value, ops: after.length === 0 ? otherSlots : { ...otherSlots, [slot]: after } }
}

// State-based types

/** A replicated data type. `Writer` is what a change needs to know about its origin: the region, or a timestamp. */
export interface DataType<State, Writer> {
  readonly empty: State
  readonly change: (state: State, change: Change, writer: Writer) => State
  readonly merge: (one: State, other: State) => State
  readonly value: (state: State) => DocumentValue
}

/** Encodes the states of a type as JSON, the form in which regions store, send and compare them. */
const encoded = <State, Writer>(type: DataType<State, Writer>): DataType<string, Writer> => ({
  empty: JSON.stringify(type.empty),
  change: (state, change, writer) => JSON.stringify(type.change(JSON.parse(state), change, writer)),
  merge: (one, other) => (one === other ? one : JSON.stringify(type.merge(JSON.parse(one), JSON.parse(other)))),
  value: (state) => type.value(JSON.parse(state)),
})

/** The union of 2 records, with `merge` applied where both have a key. Keys are sorted, so that equal states have equal JSON. */
export const mergeRecords = <A>(
  one: Readonly<Record<string, A>>,
  other: Readonly<Record<string, A>>,
  merge: (a: A, b: A) => A,
): Readonly<Record<string, A>> => {
  const keys = [...new Set([...Object.keys(one), ...Object.keys(other)])].sort()
  return Object.fromEntries(
    keys.map((key) => {
      const [a, b] = [one[key], other[key]]
      if (a === undefined) return [key, b as A]
      return [key, b === undefined ? a : merge(a, b)]
    }),
  )
}

// Likes: a PN-counter. Each region updates only its own 2 totals. They only grow, so the larger total is the newer one.

type Counter = Readonly<Record<string, readonly [increments: number, decrements: number]>>

const mergeCounters = (one: Counter, other: Counter): Counter =>
  mergeRecords(one, other, ([a, b], [c, d]) => [Math.max(a, c), Math.max(b, d)] as const)

const likes: DataType<Counter, string> = {
  empty: {},
  change: (counter, { undo }, region) => {
    const [up, down] = counter[region] ?? [0, 0]
    return mergeCounters(counter, { [region]: undo ? [up, down + 1] : [up + 1, down] })
  },
  merge: mergeCounters,
  value: (counter) => ({ count: Object.values(counter).reduce((sum, [up, down]) => sum + up - down, 0), ops: {} }),
}

// A cart: an observed-remove set (OR-set). Each addition has a unique tag, and a removal deletes only the tags that its region
// has observed. A concurrent addition therefore survives. A version vector takes the place of tombstones, so the state does not grow with
// its history (Bieniusa et al. 2012, "An Optimized Conflict-free Replicated Set").

/** An element, with the region that added it and the number of that addition in the region. */
type Addition = readonly [element: string, region: string, seq: number]

interface OrSet {
  /** The additions that were not removed, by tag. */
  readonly alive: Readonly<Record<string, Addition>>
  /** How many additions of each region this copy has observed. */
  readonly observed: VersionVector
}

const emptySet: OrSet = { alive: {}, observed: {} }

const hasRemoved = ({ alive, observed }: OrSet, tag: string, [, region, seq]: Addition): boolean =>
  seq <= (observed[region] ?? 0) && !(tag in alive)

const mergeSets = (one: OrSet, other: OrSet): OrSet => {
  const all = Object.entries(mergeRecords(one.alive, other.alive, (a) => a))
  const live = all.filter((entry) => !hasRemoved(one, ...entry) && !hasRemoved(other, ...entry))
  return { alive: Object.fromEntries(live), observed: mergeRecords(one.observed, other.observed, Math.max) }
}

const add = (set: OrSet, tag: string, element: string, region: string): OrSet => {
  const seq = (set.observed[region] ?? 0) + 1
  return mergeSets(set, { alive: { ...set.alive, [tag]: [element, region, seq] }, observed: { [region]: seq } })
}

const remove = (set: OrSet, tags: readonly string[]): OrSet => ({
  ...set,
  alive: Object.fromEntries(Object.entries(set.alive).filter(([tag]) => !tags.includes(tag))),
})

const allTags = (set: OrSet): readonly string[] => Object.keys(set.alive)

const tagsOf = (set: OrSet, element: string): readonly string[] =>
  allTags(set).filter((tag) => set.alive[tag]?.[0] === element)

const cart: DataType<OrSet, string> = {
  empty: emptySet,
  change: (set, { op, slot, undo }, region) => (undo ? remove(set, tagsOf(set, slot)) : add(set, op, slot, region)),
  merge: mergeSets,
  value: (set) => {
    const items = [...new Set(Object.values(set.alive).map(([item]) => item))].sort()
    return { count: 0, ops: Object.fromEntries(items.map((item) => [item, tagsOf(set, item)])) }
  },
}

// A status: a multi-value register, built from an OR-set. A write removes the values that its region has observed. Concurrent
// writes all stay visible until a later write replaces them.

const assign = (register: OrSet, { op, undo }: Change, region: string): OrSet => {
  const cleared = remove(register, allTags(register))
  return undo ? cleared : add(cleared, op, op, region)
}

const status: DataType<OrSet, string> = {
  empty: emptySet,
  change: assign,
  merge: mergeSets,
  value: (register) => {
    const ops = allTags(register)
    return { count: 0, ops: ops.length === 0 ? {} : { "": ops } }
  },
}

// A profile: a map with one multi-value register for each field.

const profile: DataType<Readonly<Record<string, OrSet>>, string> = {
  empty: {},
  change: (map, change, region) =>
    mergeRecords(map, { [change.slot]: assign(map[change.slot] ?? emptySet, change, region) }, mergeSets),
  merge: (one, other) => mergeRecords(one, other, mergeSets),
  value: (map) => {
    const fields = Object.entries(map).map(([field, register]) => [field, allTags(register)] as const)
    return { count: 0, ops: Object.fromEntries(fields.filter(([, ops]) => ops.length > 0)) }
  },
}

export const crdts: Readonly<Record<DocumentKind, DataType<string, string>>> = {
  likes: encoded(likes),
  cart: encoded(cart),
  profile: encoded(profile),
  status: encoded(status),
}

// Last-write-wins (LWW)

/** A time in ms, a counter within that millisecond, and the region, which breaks ties. */
export type Timestamp = readonly [millis: number, counter: number, region: string]

export const earliest: Timestamp = [0, 0, ""]

export const isLater = ([millis, counter, region]: Timestamp, than: Timestamp): boolean => {
  if (millis !== than[0]) return millis > than[0]
  return counter !== than[1] ? counter > than[1] : region > than[2]
}

/**
 * The next timestamp of a hybrid logical clock (Kulkarni et al. 2014, "Logical Physical Clocks"). It follows the wall clock, but is
 * always later than the latest timestamp that the region has observed.
 */
export const hybridTimestamp = (latest: Timestamp, wallClock: number, region: string): Timestamp =>
  wallClock > latest[0] ? [wallClock, 0, region] : [latest[0], latest[1] + 1, region]

interface LwwRegister {
  readonly value: DocumentValue
  readonly stamp: Timestamp
}

/** A profile has one register for each field. Any other document is a single register, whose key is "". */
type LwwDocument = Readonly<Record<string, LwwRegister>>

const laterOf = (one: LwwRegister, other: LwwRegister): LwwRegister => (isLater(other.stamp, one.stamp) ? other : one)

const lwwDocument = (kind: DocumentKind): DataType<LwwDocument, Timestamp> => ({
  empty: {},
  change: (registers, change, stamp) => {
    const key = kind === "profile" ? change.slot : ""
    const value = valueAfter(kind, registers[key]?.value ?? emptyValue, change)
    return mergeRecords(registers, { [key]: { value, stamp } }, laterOf)
  },
  merge: (one, other) => mergeRecords(one, other, laterOf),
  value: (registers) => {
    const values = Object.values(registers).map(({ value }) => value)
    return {
      count: values.reduce((sum, { count }) => sum + count, 0),
      ops: Object.assign({}, ...values.map(({ ops }) => ops)),
    }
  },
})

export const lwwTypes: Readonly<Record<DocumentKind, DataType<string, Timestamp>>> = {
  likes: encoded(lwwDocument("likes")),
  cart: encoded(lwwDocument("cart")),
  profile: encoded(lwwDocument("profile")),
  status: encoded(lwwDocument("status")),
}

/** The latest of `since` and the timestamps in an encoded last-write-wins document. */
export const latestTimestamp = (since: Timestamp, state: string): Timestamp =>
  Object.values(JSON.parse(state) as LwwDocument).reduce(
    (latest, { stamp }) => (isLater(stamp, latest) ? stamp : latest),
    since,
  )
