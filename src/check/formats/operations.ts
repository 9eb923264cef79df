/**
 * Column-oriented storage for parsed operations. A history may have millions, so there is one column per field instead
 * of one object per operation. An `Operation` is a short-lived view of one row.
 */
import { Column, NumberColumn, ValueColumn } from "./columns.ts"
import type { Edn } from "./edn.ts"
import { type Event, type EventType, eventTypes } from "./events.ts"

/** What orders calls and returns: their timestamps, their line numbers or their event numbers. */
export type Clock = "times" | "lines" | "events"

/** A column for the calls and a column for the returns. */
type Instants = readonly [called: NumberColumn, returned: NumberColumn]

class Columns {
  count = 0
  readonly process = new Column<string>()
  readonly f = new Column<string | undefined>()
  readonly key = new Column<Edn | undefined>()
  readonly argument = new ValueColumn()
  readonly result = new ValueColumn()
  /** Whether values are `[key value]` pairs. */
  areKeyed = false
  /** The completion's index in `eventTypes` plus 1, or 0 if there is no completion. */
  readonly ended = new NumberColumn(Uint8Array)
  /** Sparse columns for errors and for final reads. */
  readonly error = new Map<number, Edn>()
  readonly isFinal = new Set<number>()
  /** The position of each call among the calls on its line, from 1. */
  readonly ofLine = new NumberColumn(Uint32Array)
  readonly times: Instants = [new NumberColumn(Float64Array), new NumberColumn(Float64Array)]
  readonly lines: Instants = [new NumberColumn(Uint32Array), new NumberColumn(Uint32Array)]
  readonly events: Instants = [new NumberColumn(Uint32Array), new NumberColumn(Uint32Array)]
  /** The columns of the selected clock. */
  instants = this.events
}

/** A view of one call and its completion, if it has one. */
export class Operation {
  readonly #columns: Columns
  readonly #place: number

  constructor(columns: Columns, place: number) {
    this.#columns = columns
    this.#place = place
  }

  get process(): string {
    return this.#columns.process.at(this.#place) ?? ""
  }

  get f(): string | undefined {
    return this.#columns.f.at(this.#place)
  }

  set f(name: string | undefined) {
    this.#columns.f.set(this.#place, name)
  }

  get key(): Edn | undefined {
    return this.#columns.areKeyed ? this.#columns.argument.keyAt(this.#place) : this.#columns.key.at(this.#place)
  }

  /** The value of the invocation. */
  get argument(): Edn | undefined {
    const { argument, areKeyed } = this.#columns
    return areKeyed ? argument.valueAt(this.#place) : argument.at(this.#place)
  }

  set argument(value: Edn | undefined) {
    this.#columns.argument.set(this.#place, value)
  }

  /** The value of the completion. */
  get result(): Edn | undefined {
    const { result, areKeyed } = this.#columns
    return areKeyed ? result.valueAt(this.#place) : result.at(this.#place)
  }

  set result(value: Edn | undefined) {
    this.#columns.result.set(this.#place, value)
  }

  /** The type of the completion, or undefined if the recording ends first. */
  get ended(): EventType | undefined {
    return eventTypes[this.#columns.ended.at(this.#place) - 1]
  }

  get line(): number {
    return this.#columns.lines[0].at(this.#place)
  }

  get endLine(): number {
    return this.#columns.lines[1].at(this.#place)
  }

  /** The line of the call, such as `line 3`. The second call on that line is `line 3.2`. */
  get id(): string {
    const ofLine = this.#columns.ofLine.at(this.#place)
    return `line ${this.line}${ofLine === 1 ? "" : `.${ofLine}`}`
  }

  /** The time of the call on the selected `Clock`. */
  get calledAt(): number {
    return this.#columns.instants[0].at(this.#place)
  }

  /** The time of the return, or `Infinity` if the outcome is unknown. */
  get returnedAt(): number {
    return this.ended === undefined || this.ended === "info"
      ? Number.POSITIVE_INFINITY
      : this.#columns.instants[1].at(this.#place)
  }

  get invoked(): Event {
    const { process, f, key, line, argument: value } = this
    const isFinal = this.#columns.isFinal.has(this.#place)
    return { line, process, type: "invoke", f, key, value, time: undefined, error: undefined, isFinal }
  }

  get completed(): Event | undefined {
    const { process, f, key, endLine: line, result: value, ended: type } = this
    if (type === undefined) return undefined
    const error = this.#columns.error.get(this.#place)
    return { line, process, type, f, key, value, time: undefined, error, isFinal: false }
  }
}

export class Operations {
  readonly #columns = new Columns()
  #order: Uint32Array | undefined

  get length(): number {
    return this.#columns.count
  }

  /** Adds an operation for an invocation with the given event number, and returns its index. */
  call(process: string, { f, key, line, value, time = Number.NaN, isFinal }: Event, number: number): number {
    const columns = this.#columns
    const { times, lines, events } = columns
    const place = columns.count++
    const isOfSameLine = place > 0 && lines[0].at(place - 1) === line
    columns.ofLine.set(place, isOfSameLine ? columns.ofLine.at(place - 1) + 1 : 1)
    columns.process.set(place, process)
    columns.f.set(place, f)
    if (key !== undefined || place === 0) columns.key.set(place, key)
    columns.argument.set(place, value)
    columns.result.set(place, undefined)
    if (isFinal) columns.isFinal.add(place)
    times[0].set(place, time)
    lines[0].set(place, line)
    events[0].set(place, number)
    return place
  }

  /** Records the completion of the operation at an index. */
  complete(place: number, { type, line, value, time = Number.NaN, error }: Event, number: number): void {
    const columns = this.#columns
    const { times, lines, events } = columns
    columns.ended.set(place, eventTypes.indexOf(type) + 1)
    columns.result.set(place, value)
    if (error != null) columns.error.set(place, error)
    times[1].set(place, time)
    lines[1].set(place, line)
    events[1].set(place, number)
  }

  /** Declares that all values are `[key value]` pairs. */
  markKeyed(): void {
    this.#columns.areKeyed = true
  }

  /** Selects the clock, and sorts the operations by call time. */
  sort(clock: Clock): void {
    this.#columns.instants = this.#columns[clock]
    const [called] = this.#columns.instants
    let isSorted = true
    for (let place = 1; place < this.length && isSorted; place++) isSorted = called.at(place - 1) <= called.at(place)
    if (isSorted) return
    const places = Uint32Array.from({ length: this.length }, (_, place) => place)
    this.#order = places.sort((left, right) => called.at(left) - called.at(right) || left - right)
  }

  /** The operation at an index, in insertion order. */
  at(place: number): Operation {
    return new Operation(this.#columns, place)
  }

  /** The operation at an index, in call order. */
  #nth(nth: number): Operation {
    return this.at(this.#order?.[nth] ?? nth)
  }

  *[Symbol.iterator](): Generator<Operation> {
    for (let nth = 0; nth < this.length; nth++) yield this.#nth(nth)
  }

  find(test: (operation: Operation) => boolean): Operation | undefined {
    for (let nth = 0; nth < this.length; nth++) if (test(this.#nth(nth))) return this.#nth(nth)
    return undefined
  }

  map<A>(make: (operation: Operation) => A): A[] {
    const made: A[] = []
    for (let nth = 0; nth < this.length; nth++) made.push(make(this.#nth(nth)))
    return made
  }
}
