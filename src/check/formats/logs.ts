// Jepsen's kafka workload: `[[:send k v]]` returns `[[:send k [offset v]]]`, and `[[:poll]]` returns `[[:poll {k
// [[offset v] …]}]]`. After `:assign` or `:subscribe`, a client may poll from another offset.
import type { History, Recorded } from "#consistency"
import type { LogInput, Message } from "../workloads/kafka.ts"
import type { Dialect } from "./dialect.ts"
import { type Edn, EdnMap, formatEdn } from "./edn.ts"
import { type Event, reasonOf } from "./events.ts"
import { Malformed, quote } from "./malformed.ts"
import { kafkaControlOperations, isList, microName } from "./micros.ts"
import type { Operations } from "./operations.ts"
import { keyOf, scalarOf } from "./value.ts"

const offsetOf = (form: Edn | undefined): number | null => (typeof form === "number" ? form : null)

/** Map keys are stored as EDN text, so a string key must be unquoted. */
const unquoted = (key: string): string => (key.startsWith('"') ? (JSON.parse(key) as string) : key)

const messagesOf = ({ value, line }: Event, isAnswered: boolean, dialect: Dialect) => {
  const sent: Message[] = []
  const polled: Message[] = []
  const wrong = (form: Edn): never => {
    throw new Malformed(line, `${quote(formatEdn(form))} must be like [:send k v] or [:poll {k [[offset v]]}]`)
  }
  for (const form of isList(value) ? value : [value ?? null]) {
    const [name, key, what] = isList(form) ? form : []
    const does = microName(name)
    if (does === "send" && key !== undefined && what !== undefined) {
      // A completed send has `[offset value]` in place of the value.
      const [offset, message] = isAnswered && isList(what) ? what : [null, what]
      sent.push({ key: keyOf(key), value: scalarOf(message ?? null, dialect, line), offset: offsetOf(offset) })
    } else if (does !== "poll") wrong(form)
    else if (isAnswered && key instanceof EdnMap) {
      for (const [each, pairs] of key.entries) {
        for (const pair of isList(pairs) ? pairs : [pairs]) {
          if (!isList(pair) || pair.length !== 2) return wrong(form)
          const [offset, message] = pair
          polled.push({
            key: unquoted(each),
            value: scalarOf(message ?? null, dialect, line),
            offset: offsetOf(offset),
          })
        }
      }
    }
  }
  return { sent, polled }
}

/** Converts operations to the history of the kafka workload. Throws `Malformed`. */
export const logHistory = (operations: Operations, dialect: Dialect): History<LogInput> =>
  operations.map(({ id, process, invoked, completed, calledAt, returnedAt }): Recorded<LogInput> => {
    const isAround = kafkaControlOperations.includes(invoked.f ?? "")
    const input: LogInput = isAround
      ? { _tag: "assign" }
      : { _tag: "log", sent: messagesOf({ ...invoked, value: invoked.value ?? [] }, false, dialect).sent }
    const record = { id, process, calledAt, returnedAt, input }
    if (completed?.type === "ok") {
      const value = isAround ? true : messagesOf(completed, true, dialect)
      return { ...record, outcome: { _tag: "ok", value } }
    }
    const reason = completed === undefined ? "it never returned" : reasonOf(completed, "nobody knows how it ended")
    return { ...record, outcome: { _tag: completed?.type === "fail" ? "refused" : "unknown", reason } }
  })
