/** The database, its change feed, and a read replica that follows the feed. */
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { client, memory, monotonicClock, serve, table } from "#kit"
import { Database, Replica, Row, unwritten } from "./protocol.ts"

export const Rows = table("/rows", Row, Schema.String)

/** The duration of a query, in milliseconds. A query returns the row as of its start. */
const queryMillis = 100
const queried = (row: Row = unwritten) => Effect.delay(Effect.succeed(row), queryMillis)

export const database = serve(
  Database,
  Effect.map(Rows, (rows) => {
    const newest = () => Math.max(0, ...Array.from(rows.entries(), ([, { version }]) => version))
    /** The row that each operation wrote. A duplicate request returns that row, even after a later write. */
    const done = new Map<string, Row>()
    return {
      query: ({ key }) => queried(rows.get(key)),
      save: ({ key, value }, { id }) => {
        const saved = rows.update(key, (row) => {
          if (row !== undefined && done.has(id)) return row
          const next = { value, version: newest() + 1 }
          done.set(id, next)
          return next
        })
        return Effect.map(saved, (row) => done.get(id) ?? row)
      },
      changes: ({ since }) =>
        Effect.sync(() => ({ rows: [...rows.entries()].filter(([, { version }]) => version > since), at: newest() })),
    }
  }),
)

/** The polling interval of the change feed, and how long a poll keeps a follower current, in milliseconds. */
const askEvery = 100
const goodFor = 500

/** A consumer of the database's change feed. */
export interface Follower {
  /** The newest version that it has received. */
  readonly at: () => number
  /** Whether it has received every change that is older than 500 ms. */
  readonly isCurrent: () => boolean
}

/** Polls for the changes after version `since`, and calls `hear` with the latest version of each changed row. */
export const follow = Effect.fnUntraced(function* (since: number, hear: (key: string, row: Row) => void) {
  const now = yield* monotonicClock
  const { changes } = client(Database, "db")
  let at = since
  let asOf = Number.NEGATIVE_INFINITY
  const ask = Effect.gen(function* () {
    const asked = now()
    const news = yield* changes({ since: at })
    for (const [key, row] of news.rows) hear(key, row)
    at = news.at
    asOf = asked
  })
  yield* Effect.forkScoped(Effect.forever(Effect.andThen(Effect.ignore(ask), Effect.sleep(askEvery))))
  return { at: () => at, isCurrent: () => now() - asOf < goodFor } satisfies Follower
})

export const replica = serve(
  Replica,
  Effect.gen(function* () {
    const rows = yield* memory<string, Row>("copy")
    yield* follow(0, (key, row) => rows.set(key, row))
    return { query: ({ key }) => Effect.suspend(() => queried(rows.get(key))) }
  }),
)
