/** Runs the queries of the option `watch` on each committed state, and records their rows. */
import { outsideSandbox } from "#simulator/world"
import { RecordedValue } from "../node/server-node.ts"
import type { Stepper } from "../server/stepper.ts"
import { SqlError } from "./backend.ts"
import { silentGaps } from "./gaps.ts"
import type { PostgresServer } from "./server.ts"
import { postgresError } from "./supervisor.ts"

/** The rows of each watched query as JSON. */
export type WatchedState = ReadonlyMap<string, string>

/** What the watcher needs of its node. */
interface WatchedNode extends Stepper {
  readonly server: PostgresServer
  readonly watch: Readonly<Record<string, string>>
  readonly database: { readonly watched: Map<string, string>; readonly unflushed?: object | undefined }
}

type Queries = readonly (readonly [name: string, sql: string])[]

/** A number would round a large `bigint`, so that different ids look equal. */
const keepDigits = (_key: string, value: unknown, { source = "" } = {}): unknown =>
  /^-?\d+$/.test(source) && !Number.isSafeInteger(value) ? source : value

const formatRow = (row: object): string =>
  Object.entries(row)
    .map(([column, value]) => `${column}=${JSON.stringify(value)}`)
    .join(" ")

export class Watcher {
  readonly #node: WatchedNode
  /** The number of transactions that had ended when a query last ran on a copy of the server. */
  #copiedAfter: string | undefined

  constructor(node: WatchedNode) {
    this.#node = node
  }

  /** The rows of some queries on a server, without those that wait for a lock. */
  #readOn(server: PostgresServer, queries: Queries): WatchedState {
    // Otherwise `now()` would be the start of the transaction that has just ended, which may be long ago.
    const { now } = this.#node
    server.setTime({ transactionStart: now, statementStart: now, now })
    const state = new Map<string, string>()
    for (const [name, sql] of queries) {
      try {
        const rows = server.committedRows(sql)
        if (rows !== undefined) state.set(name, rows)
      } catch (error) {
        throw error instanceof SqlError ? postgresError(`watch.${name} fails during a run: ${error.message}`) : error
      }
    }
    return state
  }

  /** Runs queries whose tables are locked on a copy of the server, unless no transaction has ended since the last call. */
  #readLocked(queries: Queries): WatchedState {
    const node = this.#node
    const [ended] = node.server.query("select snowglobe_ended()")
    if (ended === this.#copiedAfter) return new Map()
    this.#copiedAfter = ended
    // A copy recovers as from a crash.
    const unlogged = node.server.query("select relname from pg_class where relpersistence = 'u' and relkind = 'r'")
    if (node.database.unflushed || queries.some(([, sql]) => unlogged.some((table) => sql.includes(table)))) {
      node.endRun(silentGaps.unseenState("a table lock with an unlogged table or an asynchronous commit"))
      return new Map()
    }
    const copy = node.server.copy()
    try {
      const state = this.#readOn(copy, queries)
      if (state.size < queries.length) node.endRun(silentGaps.unseenState("a table lock of a prepared transaction"))
      return state
    } finally {
      copy.stop()
    }
  }

  /** The committed rows of the queries. It may omit those that cannot have changed. */
  read(): WatchedState {
    return outsideSandbox(() => {
      const queries = Object.entries(this.#node.watch)
      const state = this.#readOn(this.#node.server, queries)
      const locked = queries.filter(([name]) => !state.has(name))
      return locked.length === 0 ? state : new Map([...state, ...this.#readLocked(locked)])
    })
  }

  /** Records the rows that have changed. */
  record(state = this.read()): void {
    const { watched } = this.#node.database
    for (const [name, rows] of state) {
      if (rows === watched.get(name)) continue
      watched.set(name, rows)
      const value: readonly object[] = JSON.parse(rows, keepDigits)
      this.#node.record(RecordedValue, {
        name,
        value,
        label: `${name} is now ${value.map(formatRow).join(", ") || "empty"}`,
      })
    }
  }
}
