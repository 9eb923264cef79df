// The labels of the bars.
import {
  casRegister,
  keyValue,
  listAppend,
  type Model,
  mutex,
  queue,
  type Recorded,
  formatValue,
  type Value,
} from "#consistency"
import type { RegisterTransaction } from "../isolation/registers/transaction.ts"
import type { Transaction } from "../isolation/transaction.ts"
import { echoes, uniqueIds } from "../workloads/unique-ids-and-echo.ts"
import { banks } from "../workloads/bank.ts"
import { counters } from "../workloads/counter.ts"
import { logs } from "../workloads/kafka.ts"
import { sets } from "../workloads/set.ts"
import type { Recording } from "./recording.ts"

const formatStep = (step: (Transaction | RegisterTransaction)[number]): string => {
  if (step._tag === "append") return `${step.key} += ${formatValue(step.element)}`
  if (step._tag === "write") return `${step.key} := ${formatValue(step.value)}`
  const saw: readonly Value[] | Value | undefined = "saw" in step ? step.saw : "seen" in step ? step.seen : undefined
  return saw === undefined ? `${step.key}?` : `${step.key} = ${formatValue(saw)}`
}

const formatTransaction = ({ input, outcome }: Recorded): string => {
  const steps = (outcome._tag === "ok" ? outcome.value : input) as Transaction | RegisterTransaction
  const ending = { ok: "", refused: " (refused)", unknown: " (unknown)" }[outcome._tag]
  return `${steps.map(formatStep).join(", ")}${ending}`
}

/** Returns a formatter for the recording's operations. It prefixes each with its key, if it has one. */
export const operationFormatter = (recording: Recording): ((operation: Recorded) => string) => {
  const say = unkeyedFormatter(recording) as (operation: Recorded) => string
  return (operation) => {
    const { input } = operation
    const isKeyed = typeof input === "object" && input !== null && "key" in input
    return isKeyed ? `${String(input.key)}: ${say(operation)}` : say(operation)
  }
}

const unkeyedFormatter = (recording: Recording) => {
  const by =
    <State, Input>(model: Model<State, Input, unknown>) =>
    ({ input, outcome }: Recorded<Input>): string =>
      model.say(input, outcome)
  switch (recording.model) {
    case "register":
    case "cas-register":
      return by(casRegister())
    case "mutex":
      return by(mutex())
    case "queue":
    case "unordered-queue":
      return by(queue())
    case "list-append":
      return by(listAppend())
    case "key-value":
      return by(keyValue())
    case "transactions":
    case "rw-register":
      return formatTransaction
    case "set":
    case "linearizable-set":
      return sets.format
    case "counter":
      return counters.format
    case "bank":
      return banks().format
    case "unique-ids":
      return uniqueIds.format
    case "echo":
      return echoes.format
    case "kafka":
      return logs.format
  }
}
