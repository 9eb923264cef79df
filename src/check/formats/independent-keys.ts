/**
 * Detects histories of independent keys (jepsen.independent), in which every value is a `[key value]` pair. The file
 * does not declare this, so it is inferred from operations without an argument: `[x nil]` has a key, and `nil` does
 * not.
 */
import { type Edn, formatEdn, isSameEdn } from "./edn.ts"
import { Malformed, quote } from "./malformed.ts"
import type { Operation, Operations } from "./operations.ts"

const isPair = (form: Edn | undefined): form is readonly [Edn, Edn] => Array.isArray(form) && form.length === 2

/** Some tests write a compare-and-set flat, as `[key expected new]`. */
const isFlat = (form: Edn | undefined): form is readonly [Edn, Edn, Edn] => Array.isArray(form) && form.length === 3

/** Operations whose argument may itself be a pair, and operations that never have a key. */
const valueOperations = ["write", "append", "enqueue", "add", "broadcast"]
const unkeyed = ["txn", "echo", "send", "poll", "assign", "subscribe"]

/** Whether the invocation has a key in its value, or undefined if that is ambiguous. */
const hasKey = ({ f, key, argument: value }: Operation): boolean | undefined => {
  if (key !== undefined) return false
  if (f === "cas") return isFlat(value) || (isPair(value) && isPair(value[1]))
  if (!isPair(value)) return false
  if (f === undefined || unkeyed.includes(f)) return false
  return valueOperations.includes(f) ? undefined : true
}

/** Throws `Malformed` if a completion has a different key than its invocation, or none. */
const requireKey = (key: Edn, value: Edn | undefined, line: number, isAnswer: boolean): void => {
  if (isPair(value)) {
    if (isSameEdn(value[0], key)) return
    throw new Malformed(
      line,
      `the key is ${quote(formatEdn(value[0]))}, but it was invoked with ${quote(formatEdn(key))}`,
    )
  }
  // A failed or unknown operation may have an error in place of its value.
  if (!isAnswer || value == null) return
  throw new Malformed(line, `${quote(formatEdn(value))} has no key, but what was invoked has`)
}

const nest = (operation: Operation): void => {
  const { argument, result } = operation
  if (isFlat(argument)) operation.argument = [argument[0], argument.slice(1)]
  if (isFlat(result)) operation.result = [result[0], result.slice(1)]
}

/** Separates the keys from the values, if the history has keys. Throws `Malformed`. */
export const splitKeys = (operations: Operations): void => {
  const keyed = operations.find((operation) => hasKey(operation) === true)
  if (keyed === undefined) return
  const example = quote(formatEdn(keyed.argument ?? null))
  for (const operation of operations) {
    if (operation.f === "cas") nest(operation)
    const { argument, result, line, endLine, ended } = operation
    if (hasKey(operation) === false || !isPair(argument)) {
      const what = quote(formatEdn(argument ?? null))
      throw new Malformed(line, `${what} has no key, but ${example} of line ${keyed.line} has`)
    }
    if (ended !== undefined) requireKey(argument[0], result, endLine, ended === "ok")
  }
  operations.markKeyed()
}
