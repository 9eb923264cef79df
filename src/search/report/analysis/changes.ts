/** Compares each write of a node's state with the state before it, because a write of a record repeats the fields that it keeps. */
import type { Entry } from "#simulator/kernel"
import { formatField, formatPlainData, isStateFact, type StateFact } from "#simulator/kit"
import { canonicalJson } from "#simulator/run"

/** What a write changes. */
export interface FieldChange {
  /** The fields of a value that it changes, and the rows of a table or a log. Only a row has a `key`. */
  readonly fields: readonly { readonly id: string; readonly key?: string }[]
  /** The names on the paths to the changed values. */
  readonly names: readonly string[]
  /** For a write of one record or list: the default label of the whole value, and a label with only the differences. */
  readonly labels?: readonly [whole: string, changed: string]
}

interface Difference {
  readonly path: readonly string[]
  readonly text: string
}

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> => value?.constructor === Object

/** The items of one list that the other does not have. Each item of the other list cancels one. */
const without = (items: readonly unknown[], others: readonly unknown[]): readonly unknown[] => {
  const left = Map.groupBy(others, (item) => canonicalJson(item))
  return items.filter((item) => left.get(canonicalJson(item))?.pop() === undefined)
}

/** The smallest parts in which two values differ, such as `total 1→2` or `queue loses a`. */
const differences = (old: unknown, value: unknown, path: readonly string[] = []): readonly Difference[] => {
  if (old === undefined) return value === undefined ? [] : [{ path, text: `= ${formatField(value)}` }]
  if (value === undefined) return [{ path, text: "is gone" }]
  if (canonicalJson(old) === canonicalJson(value)) return []
  if (isRecord(old) && isRecord(value) && old._tag === value._tag)
    return Object.keys({ ...old, ...value }).flatMap((name) => differences(old[name], value[name], [...path, name]))
  if (Array.isArray(old) && Array.isArray(value)) {
    const ofItems = listDifferences(old, value, path)
    if (ofItems.length > 0) return ofItems
  }
  return [{ path, text: `${formatField(old)}→${formatField(value)}` }]
}

/** The items that a list loses and gains, or the changes inside its one edited record. It is empty if only the order differs. */
const listDifferences = (
  old: readonly unknown[],
  list: readonly unknown[],
  path: readonly string[],
): readonly Difference[] => {
  const lost = without(old, list)
  const gained = without(list, old)
  const nth = list.indexOf(gained[0])
  const isEditedInPlace = lost.length === 1 && gained.length === 1 && old[nth] === lost[0] && isRecord(lost[0])
  if (isEditedInPlace) return differences(old[nth], list[nth], [...path, `${nth}`])
  const moves: Difference[] = []
  if (lost.length > 0) moves.push({ path, text: `loses ${formatField(lost)}` })
  if (gained.length > 0) moves.push({ path, text: `gains ${formatField(gained)}` })
  return moves
}

/** The rows of a table or a log by key, or a single value. A deleted row is undefined. */
type State = Map<string, unknown>

const rowsWrittenBy = ({ things, durable }: StateFact, state: State): State => {
  const written: State = new Map()
  // A restart replaces the whole state by what it finds on disk.
  if (durable === "found") for (const key of state.keys()) written.set(key, undefined)
  for (const [key, value] of things) written.set(`${key}`, durable === "deleted" ? undefined : value)
  return written
}

const rowDifferences = (
  { of, durable }: StateFact,
  state: State,
  key: string,
  value: unknown,
): readonly Difference[] => {
  // What a restart finds is new to the node, even if it had the same value before.
  const old = durable === "found" && value !== undefined ? undefined : state.get(key)
  if (of !== "value") return differences(old, value, [key])
  // The first write of a record changes each of its fields.
  return differences(isRecord(value) ? (old ?? {}) : old, value)
}

/** The new value, if a write replaces exactly one existing record or list. */
const editedBy = ({ things: [only, ...others], durable }: StateFact, state: State): object | undefined => {
  if (only === undefined || others.length > 0 || durable === "found" || durable === "deleted") return undefined
  const [key, value] = only
  return state.get(`${key}`) !== undefined && typeof value === "object" && value !== null ? value : undefined
}

/** Applies a write to the state that precedes it, and returns what that changes. */
const apply = (state: State, fact: StateFact): FieldChange => {
  const edited = editedBy(fact, state)
  const written = rowsWrittenBy(fact, state)
  const all = [...written].flatMap(([key, value]) => rowDifferences(fact, state, key, value))
  for (const [key, value] of written) state.set(key, value)

  // A value that changes as a whole has an empty path.
  const fields = all.map(({ path: [top = ""] }) => {
    const id = `${fact.name} ${top}`
    return fact.of === "value" ? { id } : { id, key: top }
  })
  const names = all.flatMap(({ path }) => path)
  if (edited === undefined || all.length === 0) return { fields, names }
  const parts = all.map(({ path, text }) => `${path.join(".")} ${text}`.trim())
  return { fields, names, labels: [formatPlainData(edited), `${fact.name}: ${parts.join(", ")}`] }
}

/** The change of each write among the entries, by its index. An initial value and a write of the same value change no field. */
export const changesIn = (entries: readonly Entry[]): ReadonlyMap<number, FieldChange> => {
  const states = new Map<string, Map<string, unknown>>()
  const changes = new Map<number, FieldChange>()
  for (const { index, node, value: fact } of entries) {
    if (!isStateFact(fact)) continue
    const id = `${node} ${fact.name}`
    const isInitial = !states.has(id) && fact.of === "value" && fact.durable === undefined && !fact.isAtRisk
    const state = states.get(id) ?? new Map<string, unknown>()
    states.set(id, state)
    const change = apply(state, fact)
    changes.set(index, isInitial ? { fields: [], names: [] } : change)
  }
  return changes
}
