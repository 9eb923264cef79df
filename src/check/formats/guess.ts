/**
 * Which model a recording is a history of. What operations are called says little (a transaction may be called `read`), so what
 * they were answered counts as well: nobody's answer is called wrong because it is none that another model gives.
 */

import type { Dialect } from "./dialect.ts"
import { type Edn, EdnMap, EdnSet, formatEdn } from "./edn.ts"
import { Malformed, quote } from "./malformed.ts"
import { kafkaControlOperations, isList, isTransaction, microName } from "./micros.ts"
import { everyOperation, hasOperation, type ModelChoice, type ModelName, modelNames } from "./models.ts"
import type { Operation, Operations } from "./operations.ts"

export interface InferredModel {
  readonly choice: ModelChoice
  /** Other models that these may as well be operations of. */
  readonly others: readonly ModelChoice[]
}

/**
 * What transactions do, with the line where each is first done, and `list` where a list was read; undefined where some of the
 * operations are none.
 */
export const microNames = (operations: Operations): ReadonlyMap<string, number> | undefined => {
  const names = new Map<string, number>()
  const areMicros = (value: Edn | undefined, line: number): boolean => {
    if (value == null || (isList(value) && value.length === 0)) return true
    if (!isTransaction(value)) return false
    for (const micro of value as readonly (readonly Edn[])[]) {
      const name = microName(micro[0])
      if (!names.has(name)) names.set(name, line)
      if (name === "r" && isList(micro[2]) && !names.has("list")) names.set("list", line)
    }
    return true
  }
  for (const { f, argument, result, ended, line, endLine } of operations) {
    if (kafkaControlOperations.includes(f ?? "")) continue
    // What failed may say why in place of the value.
    if (!areMicros(argument, line) || (ended === "ok" && !areMicros(result, endLine))) return undefined
  }
  return names.size > 0 ? names : undefined
}

/** Of transactions, what they do. */
const ofTransactions = (operations: Operations): ModelName | undefined => {
  const names = microNames(operations)
  if (names === undefined) return undefined
  const first = (name: string): number => names.get(name) ?? 0
  if (names.has("send") || names.has("poll")) return "kafka"
  if (names.has("append") && names.has("w")) {
    const line = Math.max(first("append"), first("w"))
    throw new Malformed(line, "some transactions append and others write; no model has both")
  }
  return names.has("append") || (!names.has("w") && names.has("list")) ? "list-append" : "rw-register"
}

/** What reads were answered with. */
interface ReadResponses {
  /** The first collection that nobody had written as it is, so that no register held it. */
  readonly strange: { readonly form: Edn; readonly line: number } | undefined
  readonly areLists: boolean
  readonly areMaps: boolean
  readonly areNumbers: boolean
}

const isCollection = (form: Edn | undefined): boolean =>
  Array.isArray(form) || form instanceof EdnSet || form instanceof EdnMap

const readResponsesOf = (operations: Operations): ReadResponses => {
  let written: Set<string> | undefined
  const isWritten = (form: Edn): boolean => {
    if (written === undefined) {
      written = new Set()
      for (const { f, argument } of operations) {
        if (f === "write" && isCollection(argument)) written.add(formatEdn(argument ?? null))
        else if (f === "cas" && isList(argument)) for (const each of argument) written.add(formatEdn(each))
      }
    }
    return written.has(formatEdn(form))
  }
  let strange: ReadResponses["strange"]
  let [areLists, areMaps, areNumbers] = [true, true, true]
  for (const { f, result: form, ended, endLine } of operations) {
    if (f !== "read" || ended !== "ok" || form == null) continue
    areLists &&= Array.isArray(form) || form instanceof EdnSet
    areMaps &&= form instanceof EdnMap
    areNumbers &&= typeof form === "number"
    if (strange === undefined && isCollection(form) && !isWritten(form)) strange = { form, line: endLine }
  }
  return { strange, areLists, areMaps, areNumbers }
}

/** Whether answers like these are any that a model gives. */
const fitsResponses = (model: ModelName, { strange, areLists, areMaps, areNumbers }: ReadResponses): boolean => {
  switch (model) {
    case "register":
    case "cas-register":
      return strange === undefined
    case "set":
    case "linearizable-set":
    case "list-append":
      return areLists
    case "bank":
      return areMaps
    case "counter":
      return areNumbers
    default:
      return true
  }
}

/**
 * A store that one gets from and puts to is a register for each key, unless texts are appended, or nothing but texts is kept: then it is Porcupine's.
 * Renames its operations, if so.
 */
export const nameRegisters = (operations: Operations): void => {
  const isText = ({ f, argument, result, ended }: Operation): boolean =>
    typeof (f === "put" ? argument : f === "get" && ended === "ok" ? result : "") === "string"
  if (operations.find(({ f }) => f === "append") !== undefined) return
  if (operations.find((operation) => operation.f === "cas" || !isText(operation)) === undefined) return
  for (const operation of operations) {
    if (operation.f === "get") operation.f = "read"
    else if (operation.f === "put") operation.f = "write"
  }
}

/** The model of some operations; throws `Malformed` where there is none. */
export const inferModel = (operations: Operations, dialect: Dialect): InferredModel => {
  const transactional = ofTransactions(operations)
  if (transactional !== undefined) return { choice: { name: transactional }, others: [] }
  let fitting = modelNames
  const [start] = operations
  const seen = new Set<string>()
  for (const { f = "", line } of operations) {
    if (seen.has(f)) continue
    seen.add(f)
    const still = fitting.filter((model) => hasOperation(model, f))
    if (still.length === 0) {
      throw new Malformed(
        line,
        everyOperation.includes(f)
          ? `no model has ${quote(f)} and also what comes before it, from the ${quote(start?.f ?? "")} of line ${start?.line} on`
          : `no model has the operation ${quote(f)}; there are ${everyOperation.join(", ")}`,
      )
    }
    fitting = still
  }
  const answers = readResponsesOf(operations)
  // Where there is one model, what is wrong with an answer is for it to say.
  const possible = fitting.length === 1 ? fitting : fitting.filter((model) => fitsResponses(model, answers))
  const [first] = possible
  if (first === undefined) {
    const { form, line } = answers.strange ?? { form: null, line: 0 }
    throw new Malformed(
      line,
      `'read' was answered ${quote(formatEdn(form))}, which is nothing that ${fitting.join(" or ")} holds; a set answers lists, a bank maps of numbers, a register what was written`,
    )
  }
  const choose = (name: ModelName, ...others: readonly ModelName[]): InferredModel => ({
    choice: { name },
    others: others.map((other) => ({ name: other })),
  })
  if (first === "queue") {
    return dialect.queue === "queue" ? choose("queue", "unordered-queue") : choose("unordered-queue", "queue")
  }
  // Whoever writes and reads all that was written wants to see it in order; who adds, only to lose nothing.
  if (first === "set") {
    const isWritten = operations.find(({ f }) => f === "write") !== undefined
    return isWritten ? choose("linearizable-set", "set") : choose("set", "linearizable-set")
  }
  return choose(first)
}
