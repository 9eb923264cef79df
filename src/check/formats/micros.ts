// A transaction's value is a list of micro-operations, as Elle and Jepsen write it: `[[:append x 1] [:r x nil]]`.
import { type Edn, Word } from "./edn.ts"

export const isList = (form: Edn | undefined): form is readonly Edn[] => Array.isArray(form)

const micros = ["append", "r", "w", "send", "poll"]

/** Maps each accepted spelling to the short name. */
const shortNames = new Map(
  [...micros, "read", "write"].flatMap((name) => {
    const short = { read: "r", write: "w" }[name] ?? name
    return [
      [name, short],
      [`:${name}`, short],
    ]
  }),
)

/** The short name of a micro-operation: `r` for `:r`, `:read` and `"read"`. */
export const microName = (form: Edn | undefined): string => {
  const name = form instanceof Word ? form.text : typeof form === "string" ? form : ""
  return shortNames.get(name) ?? name
}

/** Whether a value is a non-empty list of micro-operations. */
export const isTransaction = (value: Edn | undefined): boolean =>
  isList(value) && value.length > 0 && value.every((each) => isList(each) && micros.includes(microName(each[0])))

/** The operations of a kafka client other than sending and polling. */
export const kafkaControlOperations: readonly string[] = ["assign", "subscribe", "crash"]
