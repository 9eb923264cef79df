/**
 * The models that `snowglobe check` supports, and how one is selected: by the user (`cas-register:0`) or by inference
 * from the recording.
 */
import * as Result from "effect/Result"
import type { Value } from "#consistency"
import { Malformed, quote } from "./malformed.ts"
import type { Operations } from "./operations.ts"

const operationsByModel = {
  register: ["read", "write"],
  "cas-register": ["read", "write", "cas"],
  mutex: ["acquire", "release"],
  queue: ["enqueue", "dequeue", "drain"],
  "unordered-queue": ["enqueue", "dequeue", "drain"],
  "list-append": ["append", "read", "txn"],
  "rw-register": ["txn"],
  "key-value": ["get", "put", "append"],
  set: ["add", "read", "broadcast", "write"],
  "linearizable-set": ["add", "read", "broadcast", "write"],
  counter: ["add", "read"],
  bank: ["transfer", "read"],
  "unique-ids": ["generate"],
  echo: ["echo"],
  kafka: ["send", "poll", "txn", "assign", "subscribe", "crash"],
} as const

export type ModelName = keyof typeof operationsByModel

export const modelNames = Object.keys(operationsByModel) as readonly ModelName[]

const isModelName = (name: string): name is ModelName => Object.hasOwn(operationsByModel, name)

export const hasOperation = (model: ModelName, f: string): boolean => (operationsByModel[model] as readonly string[]).includes(f)

/** The operation names of all models. */
export const everyOperation: readonly string[] = [...new Set(Object.values(operationsByModel).flat())]

/** Whether the model accepts transactions. */
export const isTransactional = (model: ModelName): boolean => hasOperation(model, "txn")

/** A model, with the initial value of a register or the total of a bank if the user gave one. */
export interface ModelChoice {
  readonly name: ModelName
  readonly initial?: Value
}

/** Whether the model accepts an initial value. */
export const hasInitial = (name: ModelName): boolean =>
  name === "register" || name === "cas-register" || name === "bank"

const initialOf = (text: string): Value => {
  if (text === "nil" || text === "null") return null
  if (text === "true" || text === "false") return text === "true"
  return /^-?\d{1,15}$/.test(text) ? Number(text) + 0 : text
}

/** Parses `NAME` or `NAME:INITIAL`, or fails with a one-line message. */
export const parseModel = (text: string): Result.Result<ModelChoice, string> => {
  const colon = text.indexOf(":")
  const name = colon === -1 ? text : text.slice(0, colon)
  if (!isModelName(name)) return Result.fail(`unknown model ${quote(name)}; there are ${modelNames.join(", ")}`)
  if (colon === -1) return Result.succeed({ name })
  if (!hasInitial(name)) {
    return Result.fail(`${name} takes no initial value; only register and cas-register do, like cas-register:0`)
  }
  const initial = initialOf(text.slice(colon + 1))
  return name === "bank" && typeof initial !== "number" && initial !== "negative"
    ? Result.fail(
        `bank takes what all accounts have together, like bank:100, or bank:negative where some may be in debt`,
      )
    : Result.succeed({ name, initial })
}

/** Throws `Malformed` at the first operation that the model does not have. */
export const requireOperations = (model: ModelName, recorded: Operations): void => {
  if (isTransactional(model) && model !== "kafka" && recorded.find(({ f }) => f !== "txn") === undefined) return
  const stranger = recorded.find(({ f }) => !hasOperation(model, f ?? ""))
  if (stranger === undefined) return
  const { f, line } = stranger
  throw new Malformed(line, `${model} has no operation ${quote(f ?? "")}; it has ${operationsByModel[model].join(", ")}`)
}
