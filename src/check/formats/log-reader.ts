// Text logs have one event per line: a process, a type such as `:invoke`, an operation and a value. In `history.txt`
// that is the whole line. In `jepsen.log` it follows `jepsen.util: `, and in the logs of Porcupine's tests
// (github.com/anishathalye/porcupine) it follows `INFO jepsen.util - `. Other lines are ignored.
import { type Edn, Tagged, Word } from "./edn.ts"
import { EdnReader } from "./edn-reader.ts"
import { type Event, type EventType, eventTypes } from "./events.ts"
import { Lines } from "./lines.ts"
import { Malformed } from "./malformed.ts"
import { ChunkDecoder } from "./text-stream.ts"

const eventLine = new RegExp(
  `^(?:\\s*|.*\\bjepsen\\.util(:| -)\\s+):?([\\w.-]+)\\s+:(${eventTypes.join("|")})\\s+:(\\S+)(.*)$`,
)

const encoder = new TextEncoder()

/** Parses the value of a log line, and the error after it. */
const formsOf = (text: string): readonly [value: Edn | undefined, error: Edn | undefined] => {
  if (text === "") return [undefined, undefined]
  const reader = new EdnReader()
  try {
    // The tag keeps the reader from treating a vector as the collection around a history.
    reader.push(encoder.encode(`#v ${text} `))
    const first = reader.next()?.form
    if (first instanceof Tagged) {
      const rest = text.split("\t")[1]?.trim()
      return [first.form, rest === undefined || rest === "" ? undefined : rest]
    }
  } catch (error) {
    if (!(error instanceof Malformed)) throw error
  }
  return [new Word(text), undefined]
}

/** Reads events from chunks of a text log. Its methods throw `Malformed`. */
export class LogReader {
  readonly #pieces = new ChunkDecoder()
  readonly #lines = new Lines()
  readonly #known = new Map<string, ReturnType<typeof formsOf>>()
  #isEmpty = true
  /** Whether this is a Porcupine log, in which a failed compare-and-set has a different meaning. */
  isPorcupine = false

  push(piece: Uint8Array): void {
    this.#lines.push(this.#pieces.push(piece))
  }

  end(): void {
    this.#lines.push(this.#pieces.end())
    this.#lines.end()
  }

  get isEmpty(): boolean {
    return this.#isEmpty
  }

  /** The next event, or undefined if more input is needed. */
  next(): Event | undefined {
    for (let text = this.#lines.next(); text !== undefined; text = this.#lines.next()) {
      const { line, content } = text
      const [, printed, process, type, f, rest = ""] = eventLine.exec(content) ?? []
      if (process === undefined) continue
      if (this.#isEmpty) this.isPorcupine = printed === " -"
      this.#isEmpty = false
      const trimmed = rest.trim()
      const forms = this.#known.get(trimmed) ?? formsOf(trimmed)
      if (this.#known.size < 100_000) this.#known.set(trimmed, forms)
      const [value, error] = forms
      return {
        line,
        process: /^\d+$/.test(process) ? `p${process}` : process,
        type: type as EventType,
        f,
        key: undefined,
        value,
        time: undefined,
        error,
        isFinal: false,
      }
    }
    return undefined
  }
}
