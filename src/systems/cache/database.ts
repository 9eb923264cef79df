/** The database, who follows its changes, and a copy that does. */
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { client, memory, monotonicClock, serve, table } from "#kit"
import { Database, Replica, Row, unwritten } from "./protocol.ts"

export const Rows = table("/rows", Row, Schema.String)

/** How long a query takes, in milliseconds. It tells what there was when it began. */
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

/** How often the database is asked what has changed, and for how long an answer is good, in milliseconds. */
const askEvery = 100
const goodFor = 500

/** Whoever follows the database. */
export interface Follower {
  /** The newest version of which it has heard. */
  readonly at: () => number
  /** Whether it has heard of every change that is older than half a second. */
  readonly isCurrent: () => boolean
}

/** Hears of each change of the database after a version, in their order or together. */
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
