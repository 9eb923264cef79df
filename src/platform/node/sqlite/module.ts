/** `node:sqlite`: Node's own SQLite in memory, with its file on the simulated disk and its statements in the trace. */
import type * as NodeFs from "node:fs"
import { posix } from "node:path"
import type * as Sqlite from "node:sqlite"
import { refuse } from "#simulator/world"
import { onOneLine } from "../../decoders/sql-text.ts"
import { simulatedFs } from "../fs.ts"
import { currentOs, type OperatingSystem } from "../os.ts"
import { posixUrl, withSlashes } from "../posix.ts"
import { FileConnection } from "./connection.ts"
import { Functions, nativeDatabase, nativeStatement, type SqlFunction } from "./functions.ts"
import { TransactionLog } from "./transaction-log.ts"

/** Whitespace, comments and empty statements at the start of SQL text. */
const padding = /^(?:[\s;]|--.*|\/\*[\s\S]*?(?:\*\/|$))*/
const journalMode = /^pragma\s+(?:main\.)?journal_mode\b(?:\s*[=(]\s*["']?(\w+))?/i
/** These statements would reach the host's disk. */
const usesOtherFile = /^(attach\b|vacuum\b[^;]*\binto\b)/i
/** A replay of the log would bring temporary tables back after a restart. */
const isTemporary = /^create\s+(temp|temporary)\b/i
/** These methods would bypass the log, block its replay, or reach the host. */
const refusedMethods = ["applyChangeset", "createTagStore", "deserialize", "loadExtension", "setAuthorizer"]
const nativeMethods = ["aggregate", "createSession", "enableDefensive", "enableLoadExtension", "serialize"] as const

const openDatabases = () => new Set<Sqlite.DatabaseSync>()

/** Frees the databases that are still open. Otherwise their user-defined functions would keep the finished run in memory. */
export const freeDatabases = (os: OperatingSystem): void => {
  for (const database of os.state(openDatabases)) database.close()
}

/** The statement on one line, with the values of its parameters. Node binds every number as a float, which prints as `5.0`. */
const formatStatement = ({ expandedSQL }: Sqlite.StatementSync): string =>
  onOneLine(expandedSQL.replace(padding, "")).replace(/('[^']*')|(?<=\d)\.0\b/g, "$1")

/**
 * This class wraps the native one and does not extend it. A native statement keeps its native database alive, so a reference from that
 * database to the program would keep the whole run in memory.
 */
class DatabaseSync {
  readonly #os = currentOs()
  readonly #native: Sqlite.DatabaseSync
  /** The absolute path of the file, or null for a database in memory. */
  readonly #path: string | null
  readonly #isReadOnly: boolean
  #functions: Functions | undefined
  #file: FileConnection | undefined

  static {
    const define = (name: string, value: unknown) => Reflect.set(DatabaseSync.prototype, name, value)
    for (const name of refusedMethods) define(name, () => refuse(`${name} of node:sqlite`))
    for (const name of nativeMethods)
      define(name, function (this: DatabaseSync, ...args: unknown[]) {
        return Reflect.apply(this.#native[name], this.#native, args)
      })
  }

  constructor(path: NodeFs.PathLike, { open = true, readOnly = false, ...options }: Sqlite.DatabaseSyncOptions = {}) {
    const name = path instanceof URL ? posixUrl.fileURLToPath(path) : withSlashes(String(path))
    if (name.startsWith("file:")) refuse("a URI as the name of an SQLite database", "use a path")
    this.#native = nativeDatabase({ ...options, open: false })
    this.#path = name === "" || name === ":memory:" ? null : posix.resolve(name)
    this.#isReadOnly = readOnly
    if (open) this.open()
  }

  get isOpen(): boolean {
    return this.#native.isOpen
  }

  get isTransaction(): boolean {
    return this.#native.isTransaction
  }

  open(): void {
    const fs = this.#os.state(simulatedFs).module as unknown as typeof NodeFs
    const log = this.#path === null ? undefined : new TransactionLog(fs, this.#path, this.#isReadOnly)
    this.#native.open()
    this.#os.state(openDatabases).add(this.#native)
    this.#functions = new Functions(this.#native)
    this.#file = log && new FileConnection(this.#os, this.#native, this.#functions, log, this.#isReadOnly)
    this.#os.closers.add(this.#unlock)
  }

  /** A process that exits releases its lock. */
  readonly #unlock = () => this.#file?.unlock()

  close(): void {
    this.#file?.close()
    this.#file = undefined
    this.#os.closers.delete(this.#unlock)
    this.#os.state(openDatabases).delete(this.#native)
    this.#native.close()
  }

  [Symbol.dispose](): void {
    if (this.isOpen) this.close()
  }

  location(): string | null {
    return this.#path
  }

  function(name: string, ...rest: [Sqlite.FunctionOptions, SqlFunction] | [SqlFunction]): void {
    const [options, body] = rest.length === 1 ? [{}, rest[0]] : rest
    this.#functions?.define(name, options, body)
  }

  prepare(text: string, ...options: [Sqlite.PrepareOptions?]): Sqlite.StatementSync {
    this.#file?.catchUp()
    const statement = nativeStatement(this.#native, text, ...options)
    const sql = statement.sourceSQL.replace(padding, "")
    const [refused] = usesOtherFile.exec(sql) ?? (this.#file && isTemporary.exec(sql)) ?? []
    if (refused !== undefined) refuse(`${refused.toUpperCase()} of SQLite`)
    const logged =
      <A>(method: (...params: never[]) => A) =>
      (...params: never[]) =>
        this.#execute(statement, sql, params, () => method.apply(statement, params)) as A
    const all = logged(statement.all)
    const iterate = (...params: never[]) => all(...params).values()
    return Object.assign(statement, { run: logged(statement.run), get: logged(statement.get), all, iterate })
  }

  exec(text: string): void {
    for (let rest = text.replace(padding, ""); rest !== ""; ) {
      const statement = this.prepare(rest)
      statement.setReadBigInts(true)
      statement.all()
      rest = rest.slice(statement.sourceSQL.length).replace(padding, "")
    }
  }

  #execute(statement: Sqlite.StatementSync, sql: string, params: readonly unknown[], run: () => unknown): unknown {
    const file = this.#file
    const record = (ending = "") =>
      this.#os.record({ _tag: "SQLite", statement: `${formatStatement(statement)}${ending}` })
    try {
      const result = file === undefined ? run() : file.execute(sql, params, run)
      const [pragma, mode] = journalMode.exec(sql) ?? []
      if (!/^pragma\b/i.test(sql)) record()
      if (file === undefined || pragma === undefined) return result
      file.journalMode = mode?.toLowerCase() ?? file.journalMode
      // The in-memory database always reports the mode "memory".
      return JSON.parse(JSON.stringify(result).replace('"memory"', `"${file.journalMode}"`))
    } catch (error) {
      if (this.isOpen) record(` → ${(error as Error).message}`)
      throw error
    }
  }
}

export const simulatedSqlite = { DatabaseSync }
