// Requests in the format of etcd's robustness tests (github.com/etcd-io/etcd, tests/robustness). Each key is a register
// that starts as nil. Ranges, conditions and leases involve several keys, which no model here supports.
import { Malformed, quote } from "./malformed.ts"

/** The value at a path in arbitrary JSON, or undefined. */
const fieldAt = (json: unknown, ...names: readonly (string | number)[]): unknown =>
  names.reduce<unknown>(
    (inner, name) =>
      typeof inner === "object" && inner !== null ? (inner as Record<string, unknown>)[name] : undefined,
    json,
  )

const listAt = (json: unknown, ...names: readonly (string | number)[]): readonly unknown[] => {
  const list = fieldAt(json, ...names)
  return Array.isArray(list) ? list : []
}

export const isEtcdRequest = (input: unknown): boolean => typeof fieldAt(input, "Type") === "string"

/** The logs record long values as a hash. */
const etcdValueOf = (holder: unknown): string => {
  const hash = fieldAt(holder, "Value", "Hash")
  return typeof hash === "number" && hash !== 0 ? `#${hash}` : String(fieldAt(holder, "Value", "Value") ?? "")
}

/** The value of the first key-value pair, or null if there is none. */
const firstValue = (keys: readonly unknown[]): string | null => (keys.length === 0 ? null : etcdValueOf(keys[0]))

/** The operation that a request performs on one key. */
export interface KeyAccess {
  readonly f: string
  readonly key: string
  readonly asked: string | null
  /** The response, or undefined if the client received none. */
  readonly answered: string | null | undefined
}

/**
 * Translates a request. Returns undefined if it accesses no key or reads an old revision. Throws `Malformed` if it
 * involves several keys.
 */
export const etcdAccessOf = (input: unknown, output: unknown, line: number): KeyAccess | undefined => {
  const type = String(fieldAt(input, "Type"))
  const isAnswered = (fieldAt(output, "Error") ?? "") === "" && fieldAt(output, "Persisted") !== true
  const access = (f: string, key: unknown, asked: string | null, answer: string | null): KeyAccess => {
    return { f, key: String(key), asked, answered: isAnswered ? answer : undefined }
  }
  const refuse = (what: string): never => {
    throw new Malformed(line, `${what} is about more than one key that is read or written; no model here has that`)
  }
  if (type === "leaseGrant" || type === "defragment" || type === "compact") return undefined
  if (type === "range") {
    if (fieldAt(input, "Range", "End")) return refuse("a range of keys")
    if (fieldAt(input, "Range", "Revision")) return undefined
    return access("read", fieldAt(input, "Range", "Start"), null, firstValue(listAt(output, "Range", "KVs")))
  }
  if (type !== "txn") return refuse(quote(type))
  const [step, ...more] = listAt(input, "Txn", "OperationsOnSuccess")
  if (listAt(input, "Txn", "Conditions").length > 0) return refuse("a transaction with conditions")
  if (more.length > 0) return refuse("a transaction of several steps")
  if (fieldAt(step, "Put", "LeaseID")) return refuse("a key with a lease")
  switch (fieldAt(step, "Type")) {
    case "put-operation": {
      const value = etcdValueOf(fieldAt(step, "Put"))
      return access("write", fieldAt(step, "Put", "Key"), value, value)
    }
    case "delete-operation":
      return access("write", fieldAt(step, "Delete", "Key"), null, null)
    case "range-operation":
      if (fieldAt(step, "Range", "End")) return refuse("a range of keys")
      return access("read", fieldAt(step, "Range", "Start"), null, firstValue(listAt(output, "Txn", "Results", 0, "KVs")))
    default:
      return undefined
  }
}
