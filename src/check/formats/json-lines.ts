/**
 * Our own notation: JSON Lines, one event a line, as a client can write it while it runs.
 *
 *     {"model":"cas-register","initial":0}
 *     {"process":"c1","type":"invoke","f":"write","key":"x","value":3,"time":120}
 *     {"process":"c2","type":"invoke","f":"read","key":"x","time":125}
 *     {"process":"c1","type":"ok","time":130}
 *     {"process":"c2","type":"ok","value":3,"time":140}
 *
 * The first line may name the model, and what registers hold at first (else null). `invoke` begins an operation; `ok` ends
 * it with its answer; `fail` says that it did not happen and never will; `info`, or no line at all, that nobody knows. Where
 * every line has a `time`, of one clock and in any unit, times say what came first, and the logs of several clients can
 * simply be put together; else the order of the lines says it. Keys that are not named here are passed over. The events may
 * also be the elements of one array, as tools write them that know no lines.
 *
 *     register       read, answered with the value; write value; `get` and `put` will do as well, and `k` for `key`
 *     cas-register   also cas [expected, new], answered true, or false where another value was seen
 *     mutex          acquire; release
 *     queue          enqueue value; dequeue, answered with the value, or null where the queue was empty; also unordered-queue
 *     list-append    append value; read, answered with the list; or txn [["append","x",1],["r","x",null]]
 *     rw-register    txn [["w","x",1],["r","x",null]]
 *     key-value      get, answered with the text; put text; append text
 *     set            add value; read, answered with the list, which may be old; never so in a linearizable-set
 *     counter        add number; read, answered with the sum, or one that comes after all else: "final":true
 *     bank           transfer {"from":"a","to":"b","amount":3}; read, answered {"a":7,"b":3}
 *     unique-ids     generate, answered with the id
 *     echo           echo value, answered with it
 *     kafka          txn [["send","k",1],["poll"]], answered [["send","k",[0,1]],["poll",{"k":[[0,1]]}]]; assign
 */
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import * as SchemaIssue from "effect/SchemaIssue"
import { type Edn, EdnMap } from "./edn.ts"
import { type Event, type EventType, eventTypes } from "./events.ts"
import { JsonElements } from "./json-elements.ts"
import { Lines } from "./lines.ts"
import { Malformed, quote } from "./malformed.ts"
import { hasInitial, type ModelChoice, modelNames } from "./models.ts"
import { isPorcupineOperation, porcupineEvents } from "./porcupine-operations.ts"
import { ChunkDecoder } from "./utf8.ts"

const Header = Schema.Struct({
  model: Schema.Literals(modelNames),
  initial: Schema.optionalKey(Schema.NullOr(Schema.Union([Schema.String, Schema.Finite, Schema.Boolean]))),
})

const Line = Schema.Struct({
  process: Schema.Union([Schema.String, Schema.Finite]),
  type: Schema.Literals(eventTypes),
  f: Schema.optionalKey(Schema.NullOr(Schema.String)),
  time: Schema.optionalKey(Schema.Finite),
})

const decodeHeader = Schema.decodeUnknownResult(Header)
const decodeLine = Schema.decodeUnknownResult(Line)
const formatIssue = SchemaIssue.makeFormatterStandardSchemaV1()

/** Deeper than any history, and shallow enough for functions that call themselves. */
const maxDepth = 500

/** What was parsed, as a form; throws `Malformed`. */
const formOf = (json: unknown, line: number, depth = 0): Edn => {
  if (depth > maxDepth) throw new Malformed(line, `more than ${maxDepth} lists and objects are nested here`)
  if (json === null || typeof json === "boolean" || typeof json === "string") return json
  if (typeof json === "number") {
    if (Number.isInteger(json) ? Number.isSafeInteger(json) : Number.isFinite(json)) return json + 0
    throw new Malformed(line, `${json} is more than a number can hold exactly; write it as text`)
  }
  if (Array.isArray(json)) return json.map((each) => formOf(each, line, depth + 1))
  const entries = Object.entries(json as object)
  return new EdnMap(new Map(entries.map(([key, value]) => [JSON.stringify(key), formOf(value, line, depth + 1)])))
}

const describe = (json: unknown): string => {
  if (Array.isArray(json)) return "a list"
  return typeof json === "object" && json !== null ? "an object" : quote(JSON.stringify(json))
}

/** What a line does not have or should not have, in our words. */
const formatSchemaError = (issue: SchemaIssue.Issue, json: unknown): string => {
  const [first] = formatIssue(issue).issues
  const [key] = first?.path ?? []
  const expected = first?.message.replace(/^Expected/, "expected")
  if (typeof key !== "string") return `this is ${describe(json)}; there is one event a line, and each is an object`
  const value = (json as Readonly<Record<string, unknown>>)[key]
  return value === undefined ? `${key} is missing` : `${key} is ${describe(value)}; ${expected}`
}

const parse = (content: string, line: number): unknown => {
  try {
    return JSON.parse(content)
  } catch {
    throw new Malformed(line, `${quote(content)} is no JSON; there is one event a line, and each is an object`)
  }
}

type Json = Readonly<Record<string, unknown>>

const isObject = (json: unknown): json is Json => typeof json === "object" && json !== null && !Array.isArray(json)

const isEventType = (type: unknown): type is EventType => eventTypes.some((each) => each === type)

/** The model that a line names; throws `Malformed`. */
const headerOf = (json: Json, line: number): ModelChoice => {
  const header = decodeHeader(json)
  if (Result.isFailure(header)) throw new Malformed(line, formatSchemaError(header.failure.issue, json))
  const { model: name, ...rest } = header.success
  if (rest.initial !== undefined && !hasInitial(name)) {
    throw new Malformed(line, `${name} takes no initial value; only register and cas-register do`)
  }
  return { name, ...rest }
}

const processOf = (process: unknown): string | undefined => {
  if (typeof process === "number") return `p${process}`
  return typeof process === "string" ? process : undefined
}

const eventOf = (json: unknown, line: number): Event => {
  const {
    process,
    type,
    f,
    time,
    k,
    key = k,
    value,
    error,
    final,
    "final?": isFinal,
  } = isObject(json) ? json : ({} as Json)
  const isNamed = (typeof process === "number" && Number.isFinite(process)) || typeof process === "string"
  const isTimed = time === undefined || (typeof time === "number" && Number.isFinite(time))
  // Elle's examples have only ends, and need not say whose they are.
  const isEvent = isEventType(type) && (isNamed || (process == null && type !== "invoke" && Array.isArray(value)))
  if (!isEvent || !isTimed || !(f == null || typeof f === "string")) {
    const decoded = decodeLine(json)
    throw new Malformed(line, Result.isFailure(decoded) ? formatSchemaError(decoded.failure.issue, json) : "this is no event")
  }
  const form = (each: unknown) => (each === undefined ? undefined : formOf(each, line))
  return {
    line,
    process: processOf(process),
    type,
    f: f ?? undefined,
    key: form(key),
    value: form(value),
    time,
    error: form(error),
    isFinal: final === true || isFinal === true,
  }
}

/** Whether each event is a line, an element of one array, or an object of as many lines as it likes. */
export type Layout = "lines" | "array" | "objects"

/** Reads events from a text in our own notation, piece by piece; throws `Malformed`. */
export class JsonReader {
  readonly #pieces = new ChunkDecoder()
  readonly #texts: Lines | JsonElements
  readonly layout: Layout
  readonly #pending: Event[] = []
  #isFirst = true
  /** The model that the first line names, if it names one. */
  header: ModelChoice | undefined
  /** Whether these are operations as Porcupine has them, each with its call and its return. */
  areWhole = false

  constructor(layout: Layout) {
    this.layout = layout
    this.#texts = layout === "lines" ? new Lines() : new JsonElements(layout === "array")
  }

  push(piece: Uint8Array): void {
    this.#texts.push(this.#pieces.push(piece))
  }

  end(): void {
    this.#texts.push(this.#pieces.end())
    this.#texts.end()
  }

  /** The next event, or nothing until there is more. */
  next(): Event | undefined {
    const before = this.#pending.shift()
    if (before !== undefined) return before
    for (let text = this.#texts.next(); text !== undefined; text = this.#texts.next()) {
      const { line, content } = text
      if (content.trim() === "") continue
      const json = parse(content, line)
      const isFirst = this.#isFirst
      this.#isFirst = false
      if (isFirst && isObject(json) && "model" in json && !("type" in json)) {
        this.header = headerOf(json, line)
        continue
      }
      if (isFirst) this.areWhole = isPorcupineOperation(json)
      if (!this.areWhole) return eventOf(json, line)
      const [called, ...rest] = porcupineEvents(json, line)
      this.#pending.push(...rest)
      if (called !== undefined) return called
    }
    return undefined
  }
}
