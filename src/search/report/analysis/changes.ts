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
    const [lost, gained] = [without(old, value), without(value, old)]
    const nth = value.indexOf(gained[0])
    const isEdited = lost.length === 1 && gained.length === 1 && old[nth] === lost[0] && isRecord(lost[0])
    if (isEdited) return differences(old[nth], value[nth], [...path, `${nth}`])
    const moves = Object.entries({ loses: lost, gains: gained }).filter(([, items]) => items.length > 0)
    if (moves.length > 0) return moves.map(([verb, items]) => ({ path, text: `${verb} ${formatField(items)}` }))
  }
  return [{ path, text: `${formatField(old)}→${formatField(value)}` }]
}

/** Applies a write to the state that precedes it, and returns what that changes. */
const apply = (state: Map<string, unknown>, { name, of, things, durable }: StateFact): FieldChange => {
  const written = things.map(([key, value]) => [`${key}`, durable === "deleted" ? undefined : value] as const)
  // A restart replaces the whole state by what it finds.
  const gone = durable === "found" ? [...state.keys()].map((key) => [key, undefined] as const) : []
  const [[only = "", value] = [], ...others] = written
  const isEdit = durable !== "found" && others.length === 0 && state.get(only) !== undefined && Object(value) === value
  const all = [...new Map([...gone, ...written])].flatMap(([key, value]) => {
    const old = durable === "found" && value !== undefined ? undefined : state.get(key)
    state.set(key, value)
    return of === "value" ? differences(old ?? (isRecord(value) ? {} : old), value) : differences(old, value, [key])
  })
  const parts = all.map(({ path, text }) => `${path.join(".")} ${text}`.trim())
  return {
    fields: all.map(({ path: [top = ""] }) => ({ id: `${name} ${top}`, ...(of !== "value" && { key: top }) })),
    names: all.flatMap(({ path }) => path),
    ...(isEdit && all.length > 0 && { labels: [formatPlainData(value), `${name}: ${parts.join(", ")}`] }),
  }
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
