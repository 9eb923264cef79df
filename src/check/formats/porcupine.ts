/**
 * Parses Porcupine's JSON operations, whose input is a key-value operation or an etcd request:
 * `{"ClientId":1,"Input":{"Op":"put","Key":"a","Value":"1"},"Call":10,"Output":{},"Return":20}`.
 */
import { type KeyAccess, etcdAccessOf, isEtcdRequest } from "./etcd.ts"
import type { Event } from "./events.ts"
import { Malformed, quote } from "./malformed.ts"

type Json = Readonly<Record<string, unknown>>

const isObject = (json: unknown): json is Json => typeof json === "object" && json !== null && !Array.isArray(json)

export const isPorcupineOperation = (json: unknown): boolean => isObject(json) && "Input" in json && "Call" in json

/** Maps operation names, and the numeric codes of Porcupine's example, to our names. */
const names: Readonly<Record<string, string>> = {
  get: "get",
  read: "get",
  range: "get",
  put: "put",
  write: "put",
  append: "append",
  0: "get",
  1: "put",
  2: "append",
}

/** Reads a field whose name may be capitalized or in lower case. */
const field = (json: unknown, name: string): unknown => {
  if (!isObject(json)) return undefined
  return json[name] ?? json[name.toLowerCase()]
}

/** Translates an operation of Porcupine's key-value example. */
const accessOfText = (input: unknown, output: unknown, refuse: (what: string) => never): KeyAccess => {
  const op = field(input, "Op")
  const f = names[String(op).toLowerCase()]
  if (f === undefined) return refuse(`the operation ${quote(String(op))} is none of get, put and append`)
  const key = field(input, "Key")
  if (typeof key !== "string" && typeof key !== "number") return refuse("Key is missing")
  const isAnswered = (field(output, "Error") ?? field(output, "Err") ?? "") === ""
  const asked = f === "get" ? null : String(field(input, "Value") ?? "")
  const answer = f === "get" ? String(field(output, "Value") ?? "") : null
  return { f, key: String(key), asked, answered: isAnswered ? answer : undefined }
}

/** The invocation and completion of an operation, or no events if it accesses no key. Throws `Malformed`. */
export const porcupineEvents = (json: unknown, line: number): readonly Event[] => {
  const refuse = (what: string): never => {
    throw new Malformed(
      line,
      `${what}; one is written {"ClientId":1,"Input":{"Op":"get","Key":"a"},"Call":1,"Output":{"Value":""},"Return":2}`,
    )
  }
  if (!isObject(json) || !isPorcupineOperation(json)) return refuse("this is no operation")
  const { ClientId: client, Input: input, Output: output, Call: called, Return: returned } = json
  if (typeof called !== "number") return refuse("Call is no number")
  const access = isEtcdRequest(input) ? etcdAccessOf(input, output, line) : accessOfText(input, output, refuse)
  if (access === undefined) return []
  const { f, key, asked, answered } = access
  const event = { line, process: `p${client ?? 0}`, f, key, error: undefined, isFinal: false }
  const begin: Event = { ...event, type: "invoke", value: asked, time: called }
  const isSeen = typeof returned === "number" && returned >= called && returned < 2 ** 63 && answered !== undefined
  return isSeen
    ? [begin, { ...event, type: "ok", value: answered, time: returned }]
    : [begin, { ...event, type: "info", value: null, time: undefined }]
}
