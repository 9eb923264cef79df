/**
 * Independent objects in one history, as jepsen.independent writes them: the value of every operation is `[key value]`.
 * Whether it is meant so is nowhere said. What is called without a value of its own tells: `[x nil]` has a key, `nil` has not.
 */
import { type Edn, formatEdn, isSameEdn } from "./edn.ts"
import { Malformed, quote } from "./malformed.ts"
import type { Operation, Operations } from "./operations.ts"

const isPair = (form: Edn | undefined): form is readonly [Edn, Edn] => Array.isArray(form) && form.length === 2

/** Some write a compare-and-set flat: `[key expected new]`. */
const isFlat = (form: Edn | undefined): form is readonly [Edn, Edn, Edn] => Array.isArray(form) && form.length === 3

/** What is called with a value, which may be a pair itself; and what has no key. */
const valueOperations = ["write", "append", "enqueue", "add", "broadcast"]
const unkeyed = ["txn", "echo", "send", "poll", "assign", "subscribe"]

/** Whether what was invoked has a key, or undefined where it could be either. */
const hasKey = ({ f, key, argument: value }: Operation): boolean | undefined => {
  if (key !== undefined) return false
  if (f === "cas") return isFlat(value) || (isPair(value) && isPair(value[1]))
  if (!isPair(value)) return false
  if (f === undefined || unkeyed.includes(f)) return false
  return valueOperations.includes(f) ? undefined : true
}

/** Refuses an answer that has another key than what was asked, or none. */
const requireKey = (key: Edn, value: Edn | undefined, line: number, isAnswer: boolean): void => {
  if (isPair(value)) {
    if (isSameEdn(value[0], key)) return
    throw new Malformed(
      line,
      `the key is ${quote(formatEdn(value[0]))}, but it was invoked with ${quote(formatEdn(key))}`,
    )
  }
  // What failed, or who knows, may say why in place of the value.
  if (!isAnswer || value == null) return
  throw new Malformed(line, `${quote(formatEdn(value))} has no key, but what was invoked has`)
}

const nest = (operation: Operation): void => {
  const { argument, result } = operation
  if (isFlat(argument)) operation.argument = [argument[0], argument.slice(1)]
  if (isFlat(result)) operation.result = [result[0], result.slice(1)]
}

/** Takes the keys of operations apart from their values, where they have some; throws `Malformed`. */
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
