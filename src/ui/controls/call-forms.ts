/**
 * The calls that a user can send to any system, and the values of their arguments. They are sampled from the generators of random runs,
 * which follow the calls' Schemas, and also cover the inputs of plain Node programs, which have none.
 */
import { isObject, isString } from "effect/Predicate"
import type * as Schema from "effect/Schema"
import { selectorsField } from "#simulator/kit"
import { drawValues, isByHand, type ResolvedSetup, type Run, type Scenario } from "#simulator/run"

export type Call = { readonly _tag: string; readonly [field: string]: Schema.Json }

/** An argument of a call. Each field of a nested object is one. */
export interface Field {
  readonly path: readonly string[]
  /** The sampled values, simplest first. An optional field starts with undefined. */
  readonly values: readonly unknown[]
  /** Whether it has too many values to list, as an amount or a text has. */
  readonly isOpen: boolean
}

export interface CallForm {
  /** The call that the system declares for a key, or else the simplest one. */
  readonly call: Call
  readonly isDeclared: boolean
  readonly fields: readonly Field[]
}

const [samples, maxListed] = [200, 20]

export const valueAt = (whole: unknown, path: readonly string[]): unknown =>
  path.reduce((value, name) => (isObject(value) ? value[name] : undefined), whole)

/** Replaces the value at a path. The value undefined removes the field. */
export const withValue = <A>(whole: A, [name, ...rest]: readonly string[], value: unknown): A => {
  if (name === undefined) return value as A
  const fields = Object.entries({ ...whole, [name]: withValue(valueAt(whole, [name]), rest, value) })
  return Object.fromEntries(fields.filter(([, each]) => each !== undefined)) as A
}

const bySimplicity = (a: unknown, b: unknown): number => {
  if (typeof a === typeof b && (typeof a === "number" || typeof a === "boolean")) return Number(a) - Number(b)
  const [left = "", right = ""] = [JSON.stringify(a), JSON.stringify(b)]
  return left.length - right.length || (left < right ? -1 : 1)
}

const fieldsOf = (all: readonly unknown[], path: readonly string[] = []): readonly Field[] => {
  // Nested objects of different shapes are a union or a dictionary, whose fields cannot be mixed.
  if (all.every(isObject) && (path.length === 0 || new Set(all.map((each) => Object.keys(each).join())).size === 1))
    return [...new Set(all.flatMap(Object.keys))]
      .filter((name) => name !== selectorsField)
      .flatMap((name) =>
        fieldsOf(
          all.map((each) => each[name]),
          [...path, name],
        ),
      )
  const distinct = [...new Map(all.map((each) => [JSON.stringify(each), each]))]
  const values = distinct.sort(([, a], [, b]) => bySimplicity(a, b)).map(([, value]) => value)
  return values.length < 2 ? [] : [{ path, values, isOpen: values.length > maxListed }]
}

const reads = /^(get|read|show|look|list|fetch|find|query|search|view|visit|browse|count|balance|status)/i
const writes = /^(put|write|set|add|create|insert|update|change|publish|send|post|order|buy)/i

/** The names that `SYSTEM/by-hand` gives its keys, in order of first use. They replace the keys of random runs. */
const keysOf = (scenario: Scenario): readonly string[] =>
  isByHand(scenario)
    ? [...new Set(scenario.script(1).operations.map(({ call }) => valueAt(call, ["key"])))].filter(isString)
    : []

const deriveForms = (scenario: Scenario, { system, parameters }: ResolvedSetup) => {
  const keys = keysOf(scenario)
  const withKey = <A extends object | undefined>(call: A, nth: number): A =>
    keys.length > 0 && call && "key" in call ? { ...call, key: keys[nth % keys.length] } : call
  const { write, read } = system.manual ?? {}
  const all = (system.callKinds?.(parameters) ?? []).map((kind): CallForm => {
    const calls: Call[] = drawValues(kind, { seed: 1, numRuns: samples }).map(withKey)
    const simplest = calls.toSorted(bySimplicity)[0] as Call
    const declared = [write, read].find((each) => each?._tag === simplest._tag)
    // The selector 0 refers to the latest response.
    const latest = (simplest[selectorsField] as readonly number[] | undefined)?.map(() => 0)
    const call = withValue(
      withKey(declared ? (system.keep?.(declared) as Call) : simplest, 0),
      [selectorsField],
      latest,
    )
    return { call, isDeclared: declared !== undefined, fields: fieldsOf(calls) }
  })
  const named = (isWanted: (tag: string) => boolean) => all.find(({ call }) => isWanted(call._tag))
  return {
    all,
    write: named((tag) => (write ? tag === write._tag : writes.test(tag))) ?? named((tag) => !reads.test(tag)),
    read: named((tag) => (read ? tag === read._tag : reads.test(tag))),
  }
}

const known = new WeakMap<ResolvedSetup, ReturnType<typeof deriveForms>>()

/** The forms of all calls of a system, and those that the keys for writing and reading send. */
export const formsOf = ({ scenario, setup }: Pick<Run, "scenario" | "setup">): ReturnType<typeof deriveForms> => {
  const forms = known.get(setup) ?? deriveForms(scenario, setup)
  known.set(setup, forms)
  return forms
}

/** The lowest and the highest number of a field, if it has numbers. */
export const rangeOf = ({ values }: Field): { readonly min: number; readonly max: number } | undefined => {
  const numbers = values.filter((each) => typeof each === "number")
  return numbers.length === 0 ? undefined : { min: Math.min(...numbers), max: Math.max(...numbers) }
}
