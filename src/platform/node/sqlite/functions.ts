/**
 * The SQL functions whose results do not follow from the database: the time, random numbers, and the program's own functions.
 * Each call is recorded with its statement, so that replaying the statement after a crash has the same effect.
 */
import type {
  DatabaseSync,
  DatabaseSyncOptions,
  FunctionOptions,
  SQLInputValue,
  SQLOutputValue,
  StatementSync,
} from "node:sqlite"
import { outsideSandbox, ownHandle } from "#simulator/world"

export type SqlFunction = (...args: SQLOutputValue[]) => SQLInputValue
export type FunctionCall = readonly [name: string, result: SQLInputValue]

/** Creates a real database in memory. `node:sqlite` is loaded on first use, because loading it prints a warning on Node 22. */
export const nativeDatabase = (options: DatabaseSyncOptions): DatabaseSync =>
  ownHandle(outsideSandbox(() => new (process.getBuiltinModule("node:sqlite").DatabaseSync)(":memory:", options)))

/** Prepares a statement of such a database, which the sandbox then lets the run execute. */
export const nativeStatement = (database: DatabaseSync, ...given: Parameters<DatabaseSync["prepare"]>): StatementSync =>
  ownHandle(outsideSandbox(() => database.prepare(...given)))

/** SQLite's date functions, with the position of the argument that defaults to the current time. */
const dateFunctions = { date: 0, time: 0, datetime: 0, julianday: 0, unixepoch: 0, strftime: 1, timediff: 1 }

/** A second database, which still has the built-in date functions. It is always given an explicit time. */
let calendar: DatabaseSync | undefined
const calculations = new Map<string, StatementSync>()

const evaluateDateFunction = (name: string, position: number, args: readonly SQLOutputValue[]): SQLOutputValue => {
  const matches = (pattern: RegExp, value: unknown) => typeof value === "string" && pattern.test(value)
  const isImplicit = args.length === position || matches(/^subsec(ond)?$/i, args[position])
  const explicit = (isImplicit ? args.toSpliced(position, 0, "now") : args)
    .map((each) => (matches(/^now$/i, each) ? new Date().toISOString() : each))
    // The time zone of a simulated node is UTC.
    .filter((each, nth) => nth <= position || !matches(/^(localtime|utc)$/i, each))
  const sql = `SELECT ${name}(${explicit.map(() => "?")}) AS result`
  return outsideSandbox(() => {
    calendar ??= nativeDatabase({ readBigInts: true })
    const calculation = calculations.get(sql) ?? calendar.prepare(sql)
    calculations.set(sql, calculation)
    return calculation.get(...explicit)?.result ?? null
  })
}

const randomBytes = (length: number) => crypto.getRandomValues(new Uint8Array(length))

/** The functions of one connection. */
export class Functions {
  /** The calls of the running statement. During a replay, these are the recorded calls that it has yet to make. */
  #calls: FunctionCall[] = []
  #isReplaying = false
  readonly #defined = new Set<string>()
  readonly #database: DatabaseSync

  /** Replaces the built-in functions that would read the host's clock or random numbers. */
  constructor(database: DatabaseSync) {
    this.#database = database
    const options = { varargs: true, deterministic: true, useBigIntArguments: true }
    for (const [name, position] of Object.entries(dateFunctions))
      this.define(name, options, (...args) => evaluateDateFunction(name, position, args))
    for (const [name, format] of Object.entries({ date: "date", time: "time", timestamp: "datetime" }))
      this.define(`current_${name}`, {}, () => evaluateDateFunction(format, 0, []))
    this.define("random", {}, () => Buffer.from(randomBytes(8)).readBigInt64LE())
    this.define("randomblob", {}, (length) => randomBytes(Math.max(1, Math.trunc(Number(length)) || 1)))
  }

  define(name: string, options: FunctionOptions, body: SqlFunction): void {
    const recorded: SqlFunction = (...args) => {
      if (!this.#isReplaying) {
        const result = body(...args) ?? null
        this.#calls.push([name, result])
        return result
      }
      const call = this.#calls.shift()
      if (call === undefined) throw new Error(`no result of ${name} was recorded`)
      return call[1]
    }
    this.#defined.add(name)
    // SQLite takes the number of arguments from `length`.
    this.#database.function(name, options, Object.defineProperty(recorded, "length", { value: body.length }))
  }

  /** Returns the list to which the calls of the next statement are appended. */
  record(): readonly FunctionCall[] {
    this.#calls = []
    return this.#calls
  }

  /** Runs a statement whose functions return the recorded results. */
  replay(calls: readonly FunctionCall[], statement: () => void): void {
    // A program may use its database before it defines its functions again.
    for (const [name] of calls)
      if (!this.#defined.has(name))
        this.define(name, { varargs: true, deterministic: true }, () => {
          throw new Error(`no such function: ${name}`)
        })
    this.#calls = [...calls]
    this.#isReplaying = true
    try {
      statement()
    } finally {
      this.#isReplaying = false
    }
  }
}
