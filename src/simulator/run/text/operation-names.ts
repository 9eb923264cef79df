/** Replaces the random ids of generated operations, such as `o29zar`, by numbers that a reader can follow. */
import { operationName } from "#simulator/consistency"
import type { Input } from "../input/input.ts"

/** The display name of each renamed operation, by id. */
export type OperationNames = Readonly<Record<string, string>>

/** A generated id is `o` and a number in base 36. One of up to 3 letters can be a word, such as `of`, which must stay as it is. */
const isGenerated = (id: string): boolean => /^o[0-9a-z]{1,5}$/.test(id) && !/^[a-z]{1,3}$/.test(id)

/** A script numbers its operations from 1, after the first letter of their calls, such as `o17` for an order. */
const isScripted = ({ id, call }: Input["operations"][number], nth: number): boolean =>
  id === `o${nth + 1}` || (/^o[1-9]\d*$/.test(id) && /^o/i.test(Object(call)._tag))

type Named = Pick<Input, "operations"> & Partial<Pick<Input, "scenario">>

/**
 * The ids that are left of the script of a random scenario, if shrinking has left gaps in their numbers. An id that a call has as a value
 * must stay as it is.
 */
const leftOfScript = ({ operations, scenario }: Named): readonly string[] => {
  // The letter need not match the call, which shrinking may have replaced by a simpler one.
  const ids = operations.map(({ id }) => id).filter((id) => /^[a-z]\d+$/.test(id))
  if (!scenario?.endsWith("/storm") || ids.every((id) => Number(id.slice(1)) <= operations.length)) return []
  const values = new Set(JSON.stringify(operations.map(({ call }) => call)).split(/\W+/))
  return ids.filter((id) => !values.has(id))
}

/** Names generated operations `#1`, `#2` and so on, in order of time. The operations of a script keep their ids, unless it was shrunk. */
export const operationNamesOf = (input: Named): OperationNames => {
  const { operations } = input
  const left = new Set(leftOfScript(input))
  if (left.size === 0 && operations.every((each, nth) => !isGenerated(each.id) || isScripted(each, nth))) return {}
  const inTime = operations.toSorted((a, b) => a.at - b.at)
  return Object.fromEntries(
    inTime.flatMap(({ id }, nth) => (isGenerated(id) || left.has(id) ? [[id, `#${nth + 1}`]] : [])),
  )
}

/** An id such as `c2` also names a client, so a text refers to that operation as `call 2`, and to what it wrote as `change 2`. */
const renamedWord = (word: string, names: OperationNames): string => {
  const id = word.replace(/^(call|change) /, "c")
  const isClient = operationName(word) !== word
  if (isClient || !Object.hasOwn(names, id)) return word
  return word.startsWith("change ") ? `change ${names[id]}` : `${names[id]}`
}

const renamed = (value: unknown, names: OperationNames): unknown => {
  if (typeof value === "string")
    return value.replace(/(?:call|change) \d+\b|\w[\w-]*/g, (word) => renamedWord(word, names))
  if (Array.isArray(value)) return value.map((each) => renamed(each, names))
  if (value?.constructor !== Object) return value
  return Object.fromEntries(
    Object.entries(value).map(([key, each]) => [
      key,
      key === "replay" || key === "shrink" ? each : renamed(each, names),
    ]),
  )
}

/** Renames the operations in every string of plain data, except in the commands `replay` and `shrink`. */
export const withOperationNames = <A>(data: A, names: OperationNames): A =>
  Object.keys(names).length === 0 ? data : (renamed(data, names) as A)

const known = new WeakMap<object, OperationNames>()

/** Gives the operations of an input the names that its report has for them. */
export const withNamesOf = <A>(input: Named, data: A): A => {
  const { operations } = input
  if (!known.has(operations)) known.set(operations, operationNamesOf(input))
  return withOperationNames(data, known.get(operations) ?? {})
}
