/**
 * Operations as they were written. There may be millions, so that there is no object for each, but a column for everything that
 * is known of them; what is handed out are views, to be looked at and forgotten.
 */
import { Column, NumberColumn, ValueColumn } from "./columns.ts"
import type { Edn } from "./edn.ts"
import { type Event, type EventType, eventTypes } from "./events.ts"

/** By what calls and returns are told to be earlier or later: their times, the lines they are on, or their numbers. */
export type Clock = "times" | "lines" | "events"

/** A number of each call, and of each return. */
type Instants = readonly [called: NumberColumn, returned: NumberColumn]

class Columns {
  count = 0
  readonly process = new Column<string>()
  readonly f = new Column<string | undefined>()
  readonly key = new Column<Edn | undefined>()
  readonly argument = new ValueColumn()
  readonly result = new ValueColumn()
  /** Whether values are pairs of a key and a value. */
  areKeyed = false
  /** From 1 the type of the event that ended it. */
  readonly ended = new NumberColumn(Uint8Array)
  /** Of few: why they failed, and that they come after all else. */
  readonly error = new Map<number, Edn>()
  readonly isFinal = new Set<number>()
  /** Of several that were called on one line, which it is. */
  readonly ofLine = new NumberColumn(Uint32Array)
  readonly times: Instants = [new NumberColumn(Float64Array), new NumberColumn(Float64Array)]
  readonly lines: Instants = [new NumberColumn(Uint32Array), new NumberColumn(Uint32Array)]
  readonly events: Instants = [new NumberColumn(Uint32Array), new NumberColumn(Uint32Array)]
  /** Those of the clock. */
  instants = this.events
}

/** A call and its end, if it has one. */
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

  /** What it was invoked with. */
  get argument(): Edn | undefined {
    const { argument, areKeyed } = this.#columns
    return areKeyed ? argument.valueAt(this.#place) : argument.at(this.#place)
  }

  set argument(value: Edn | undefined) {
    this.#columns.argument.set(this.#place, value)
  }

  /** What it completed with. */
  get result(): Edn | undefined {
    const { result, areKeyed } = this.#columns
    return areKeyed ? result.valueAt(this.#place) : result.at(this.#place)
  }

  set result(value: Edn | undefined) {
    this.#columns.result.set(this.#place, value)
  }

  /** How it ended; undefined where the recording ends before it does. */
  get ended(): EventType | undefined {
    return eventTypes[this.#columns.ended.at(this.#place) - 1]
  }

  get line(): number {
    return this.#columns.lines[0].at(this.#place)
  }

  get endLine(): number {
    return this.#columns.lines[1].at(this.#place)
  }

  /** The line of the call, `line 3`; the second of a line has a number besides, `line 3.2`. */
  get id(): string {
    const ofLine = this.#columns.ofLine.at(this.#place)
    return `line ${this.line}${ofLine === 1 ? "" : `.${ofLine}`}`
  }

  /** See `Clock`. */
  get calledAt(): number {
    return this.#columns.instants[0].at(this.#place)
  }

  /** Infinity where nobody saw it return. */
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

  /** Adds one that was called as the event of this number says; returns its place. */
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

  /** Says how the one at a place ended. */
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

  /** Says that all values are pairs, each of a key and the value itself. */
  markKeyed(): void {
    this.#columns.areKeyed = true
  }

  /** Puts them in the order of their calls. */
  sort(clock: Clock): void {
    this.#columns.instants = this.#columns[clock]
    const [called] = this.#columns.instants
    let isSorted = true
    for (let place = 1; place < this.length && isSorted; place++) isSorted = called.at(place - 1) <= called.at(place)
    if (isSorted) return
    const places = Uint32Array.from({ length: this.length }, (_, place) => place)
    this.#order = places.sort((left, right) => called.at(left) - called.at(right) || left - right)
  }

  /** The one at a place, in the order in which they were added. */
  at(place: number): Operation {
    return new Operation(this.#columns, place)
  }

  /** The one that was called after so many others. */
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
