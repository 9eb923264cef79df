/**
 * Copies a program's values as JSON, for the trace and the invariants. JSON turns many values into `null` or `{}`, and those
 * satisfy checks that the original fails, such as `null >= 0`. So a copy keeps what it can, and reports what it cannot.
 */
import { isBoxedPrimitive, isNativeError, isPromise, isProxy, isTypedArray } from "node:util/types"
import * as Predicate from "effect/Predicate"

/** The built-in type of a value, such as `Response`. A proxy is not asked, because it may throw for a key that it lacks. */
const tagOf = (value: unknown): string =>
  isProxy(value) ? "Object" : Object.prototype.toString.call(value).slice("[object ".length, -1)

/** Replaces a value that JSON would lose by plain data. */
const keepLossy = (value: unknown): unknown => {
  if (typeof value === "bigint" || (typeof value === "number" && !Number.isFinite(value))) return String(value)
  if (value instanceof Set || value instanceof Map) return [...value]
  // The fields of an error are not enumerable, and those of a response are getters. Both can have further fields.
  if (isNativeError(value) || value instanceof Error)
    return { ...value, name: value.name, message: String(value.message) }
  if (tagOf(value) !== "Response") return value
  const { ok, status } = value as Response
  return { ...(value as object), ok, status }
}

/** Copies a value that is known to be free of cycles, such as a copy. */
export const asJson = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value, (_key, each) => keepLossy(each)) ?? "null")

/** Whether an object has or inherits a property, apart from those that every object has. */
const hasMembers = (value: object): boolean => {
  const prototype: object | null = Object.getPrototypeOf(value)
  if (prototype === null) return false
  return Object.getOwnPropertyNames(value).some((name) => name !== "constructor") || hasMembers(prototype)
}

/** Whether JSON copies a value as `{}`, although it has contents: an iterator, `Headers`, or a class with private fields. */
const isOpaque = (value: unknown): value is object => {
  if (!Predicate.isObject(value) || isTypedArray(value) || isBoxedPrimitive(value)) return false
  return Object.keys(value).length === 0 && (tagOf(value) !== "Object" || hasMembers(value))
}

const placeOf = (key: string): string => {
  if (/^\d+$/.test(key)) return "a list"
  // A key with a digit usually differs between calls, and each would get its own warning.
  return /\d/.test(key) ? "a field" : `its field "${key}"`
}

const locate = (what: string, key: string, kind: string): string =>
  key === "" ? `${what} is ${kind}` : `${what} has ${kind} in ${placeOf(key)}`

const warningAbout = (what: string, key: string, value: object): string => {
  const type = tagOf(value) === "Object" ? value.constructor.name : tagOf(value)
  return `The ${locate(what, key, `an object of the type ${type}`)}, which invariants see as {}. Use plain data.`
}

/** A promise hides the very value that the invariants are meant to check. */
class MissingAwait extends Error {}

/**
 * Copies a value of a program, and calls `warn` with a sentence for each part that it loses. `what` names the value, as in
 * `result of "read"`. If it throws, that must not count as a failure of the program's call, because invariants skip those.
 */
export const copyOf = (what: string, value: unknown, warn: (sentence: string) => void): unknown => {
  const replace = (key: string, original: unknown): unknown => {
    if (isPromise(original)) throw new MissingAwait(`the ${locate(what, key, "a promise")}; add await`)
    const each = keepLossy(original)
    if (isOpaque(each)) warn(warningAbout(what, key, each))
    return each
  }
  try {
    return JSON.parse(JSON.stringify(value, replace) ?? "null")
  } catch (error) {
    if (error instanceof MissingAwait) throw error
    const [cause] = String(Object(error).message ?? error).split("\n")
    const problem = cause?.includes("circular")
      ? "has a cycle, so JSON cannot copy it"
      : `cannot be copied as JSON (${cause})`
    throw new Error(`the ${what} ${problem}; use plain data instead, such as response.data or response.status`)
  }
}
