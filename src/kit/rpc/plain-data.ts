/** Plain data: what JSON can say. Only that leaves a node, and nobody shares it: who sent it may go on changing his own. */

import type * as Schema from "effect/Schema"
import { cycleIn, refuseCycle, suspiciousDepth } from "#world"

/** Whether a copy has met something that JSON cannot say. */
let sawNonJson = false

/** Numbers, texts and the like as they are, lists and records deep down. */
const copyOf = (value: unknown, depth = 0): unknown => {
  switch (typeof value) {
    case "string":
    case "boolean":
      return value
    case "number":
      if (!Number.isFinite(value)) sawNonJson = true
      return value
    case "object": {
      if (value === null) return null
      if (depth === suspiciousDepth) refuseCycle("a value", value)
      if (Array.isArray(value)) return value.map((each) => copyOf(each, depth + 1))
      const copy: Record<string, unknown> = {}
      let isEmpty = true
      for (const key in value) {
        copy[key] = copyOf((value as Record<string, unknown>)[key], depth + 1)
        isEmpty = false
      }
      // A Map, a Date or an Error keeps to itself what it holds.
      if (isEmpty && value.constructor !== Object) sawNonJson = true
      return copy
    }
    default:
      sawNonJson = true
      return value
  }
}

/** Off only to measure what copies cost. */
export const copying = { isOn: true }

/** A copy of plain data. */
export const copied = (value: unknown): unknown => (copying.isOn ? copyOf(value) : value)

/** A copy, or something else where there is more in it than plain data. */
export const copiedOr = (value: unknown, otherwise: (value: unknown) => unknown): unknown => {
  if (!copying.isOn) return value
  sawNonJson = false
  const copy = copyOf(value)
  return sawNonJson ? otherwise(value) : copy
}

export const isPlainData = (value: unknown): boolean =>
  cycleIn(value) === undefined && copiedOr(value, () => undefined) !== undefined

/** Deeper than this nothing is worth seeing, and what holds itself has no end. */
const maxSnapshotDepth = 4

/** What there is to see of any value, in plain data: of what it can do, nothing. */
export const snapshotOf = (value: unknown, depth = 0): unknown => {
  if (typeof value === "function" || depth > maxSnapshotDepth) return null
  if (typeof value === "bigint" || typeof value === "symbol") return String(value)
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value
  const inner = (each: unknown) => snapshotOf(each, depth + 1)
  if (value instanceof Error) return value.name
  if (value instanceof Date) return String(value)
  if (value instanceof Map) return Object.fromEntries([...value].map(([key, each]) => [String(key), inner(each)]))
  if (value instanceof Set || Array.isArray(value)) return [...value].map(inner)
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, inner(each)]))
}

// What does not fit

interface Issue {
  readonly path?: readonly PropertyKey[]
  readonly issue?: Issue
  readonly issues?: readonly Issue[]
}

/** Where a Schema found what it does not allow. */
const pathOf = ({ path = [], issue, issues = [] }: Issue): readonly PropertyKey[] => {
  const next = issue ?? issues[0]
  return next === undefined ? path : [...path, ...pathOf(next)]
}

type Kind = readonly [what: string, schema: string]

const classes = [
  [Date, "a Date", "Schema.Date"],
  [Map, "a Map", "Schema.ReadonlyMap"],
  [Set, "a Set", "Schema.ReadonlySet"],
  [Uint8Array, "a Uint8Array", "Schema.Uint8Array"],
  [Error, "an Error", "Schema.Defect()"],
] as const

/** What JSON cannot say, and the Schema that can, if there is one. */
const kindOf = (value: unknown): Kind | undefined => {
  if (typeof value === "number") return Number.isFinite(value) ? undefined : [String(value), "Schema.Number"]
  if (typeof value === "bigint") return [`${value}n`, "Schema.BigInt"]
  if (value === undefined) return ["undefined", "Schema.optional"]
  if (typeof value === "function") return ["a function", ""]
  if (typeof value !== "object" || value === null) return undefined
  const [, what, schema = ""] = classes.find(([each]) => value instanceof each) ?? []
  if (what !== undefined) return [what, schema]
  const isOpen = Array.isArray(value) || value.constructor === Object || Object.keys(value).length > 0
  return isOpen ? undefined : [`a ${value.constructor.name}`, ""]
}

/** The first of a value's things that JSON cannot say. */
const findNonJson = (
  value: unknown,
  path: readonly PropertyKey[],
): readonly [readonly PropertyKey[], Kind] | undefined => {
  const kind = kindOf(value)
  if (kind !== undefined) return [path, kind]
  if (typeof value !== "object" || value === null) return undefined
  for (const [key, each] of Object.entries(value)) {
    const found = findNonJson(each, [...path, key])
    if (found !== undefined) return found
  }
  return undefined
}

/** Why a Schema does not take a value, in one line that says what would. Some take anything, but JSON does not. */
export const formatMismatch = (error: Schema.SchemaError | undefined, value: unknown): string => {
  const path = error === undefined ? [] : pathOf(error.issue as Issue)
  const found = path.reduce<unknown>((each, key) => (each as Record<PropertyKey, unknown> | null)?.[key], value)
  const [where, [what, schema]] = findNonJson(found, path) ?? [path, [JSON.stringify(found), ""]]
  const expected = error?.message.split("\n", 1)[0]?.replace(/^E/, "e") ?? "expected plain data"
  const place = where.length === 0 ? "" : ` at ${where.map(String).join(".")}`
  return `${expected}${place}, not ${what}${schema === "" ? "" : `; use ${schema}`}`
}
