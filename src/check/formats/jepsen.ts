/**
 * Readers for Jepsen's EDN histories and text logs.
 *
 * An EDN history (Jepsen, Knossos, Elle) consists of maps with `:process`, `:type`, `:f` and `:value`, at the top level
 * or in one vector or list. Other keys, such as `:index` and `:node`, are ignored.
 */
import { type Edn, formatEdn, Word } from "./edn.ts"
import { EdnReader, type Row } from "./edn-reader.ts"
import { type Event, type EventType, eventTypes } from "./events.ts"
import { Malformed, quote } from "./malformed.ts"

/** `:read`, `read` and `"read"` are the same name. */
const nameOf = (form: Edn): string | undefined => {
  if (typeof form === "string") return form
  return form instanceof Word ? form.text.replace(/^:/, "") : undefined
}

const isEventType = (name: string): name is EventType => eventTypes.some((type) => type === name)

const typeOf = (form: Edn | undefined, line: number): EventType => {
  const name = form === undefined ? undefined : nameOf(form)
  if (name !== undefined && isEventType(name)) return name
  throw new Malformed(
    line,
    form === undefined
      ? "this operation has no :type; it must be :invoke, :ok, :fail or :info"
      : `:type is ${quote(formatEdn(form))}; it must be :invoke, :ok, :fail or :info`,
  )
}

const processOf = (form: Edn | undefined, line: number): string | undefined => {
  if (form == null) return undefined
  const name = typeof form === "number" ? `p${form}` : nameOf(form)
  if (name !== undefined) return name
  throw new Malformed(line, `:process is ${quote(formatEdn(form))}`)
}

const functionOf = (form: Edn | undefined, line: number): string | undefined => {
  if (form == null) return undefined
  const name = nameOf(form)
  if (name !== undefined) return name
  throw new Malformed(line, `:f is ${quote(formatEdn(form))}; it must be a keyword`)
}

/** Memoizes a parser of forms, since a history has few distinct ones. */
const memoize = <Meaning>(mean: (form: Edn | undefined, line: number) => Meaning) => {
  const known = new Map<Edn | undefined, Meaning>()
  return (form: Edn | undefined, line: number): Meaning => {
    const before = known.get(form)
    if (before !== undefined || (known.size > 0 && known.has(form))) return before as Meaning
    const meaning = mean(form, line)
    if (known.size < 100_000) known.set(form, meaning)
    return meaning
  }
}

const wanted = [":process", ":type", ":f", ":value", ":time", ":error", ":key", ":k", ":final?"]

/** Reads events from chunks of EDN. Its methods throw `Malformed`. */
export class JepsenReader {
  readonly #reader = new EdnReader(wanted)
  readonly #processOf = memoize(processOf)
  readonly #typeOf = memoize(typeOf)
  readonly #functionOf = memoize(functionOf)

  push(piece: Uint8Array): void {
    this.#reader.push(piece)
  }

  end(): void {
    this.#reader.end()
  }

  /** The next event, or undefined if more input is needed. */
  next(): Event | undefined {
    const element = this.#reader.next()
    if (element === undefined) return undefined
    if (element.row !== undefined) return this.#event(element.row, element.line)
    throw new Malformed(
      element.line,
      `${quote(formatEdn(element.form))} is no operation; one is written {:process 0, :type :invoke, :f :read}`,
    )
  }

  #event({ cells }: Row, line: number): Event {
    const [process, type, f, value, time, error, key, k, final] = cells
    return {
      line,
      process: this.#processOf(process, line),
      type: this.#typeOf(type, line),
      f: this.#functionOf(f, line),
      key: key ?? k,
      value,
      time: typeof time === "number" ? time : undefined,
      error,
      isFinal: final === true,
    }
  }
}
