/** The database, its change feed, and a read replica that follows the feed. */
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { client, memory, monotonicClock, serve, table } from "#simulator/kit"
import { Database, Replica, Row, unwritten } from "./messages.ts"

export const Rows = table("/rows", Row, Schema.String)

/** A query returns the row as of its start, so its result can be outdated when it arrives. */
const queryMillis = 100
const afterQuery = (row: Row = unwritten) => Effect.delay(Effect.succeed(row), queryMillis)

export const database = serve(
  Database,
  Effect.map(Rows, (rows) => {
    const newest = () => Math.max(0, ...Array.from(rows.entries(), ([, { version }]) => version))
    /** The row that each operation wrote. A duplicate request returns that row, even after a later write. */
    const results = new Map<string, Row>()
    return {
      query: ({ key }) => afterQuery(rows.get(key)),
      save: ({ key, value }, { id }) => {
        const saved = rows.update(key, (row) => {
          if (row !== undefined && results.has(id)) return row
          const next = { value, version: newest() + 1 }
          results.set(id, next)
          return next
        })
        return Effect.map(saved, (row) => results.get(id) ?? row)
      },
      changes: ({ since }) =>
        Effect.sync(() => ({ rows: [...rows.entries()].filter(([, { version }]) => version > since), asOf: newest() })),
    }
  }),
)

const pollIntervalMillis = 100
const maxLagMillis = 500

/** A consumer of the database's change feed. */
interface Follower {
  /** The newest version that the consumer has received. */
  readonly position: () => number
  /** Whether the consumer has received every change that is older than 500 ms. */
  readonly isCurrent: () => boolean
}

/** Polls for the changes after version `since`, and calls `onChange` with the latest version of each changed row. */
export const followFeed = Effect.fnUntraced(function* (since: number, onChange: (key: string, row: Row) => void) {
  const now = yield* monotonicClock
  const { changes } = client(Database, "db")
  let position = since
  /** When the last successful poll was sent. A slow response says nothing about the changes made after that. */
  let polledAt = Number.NEGATIVE_INFINITY
  const poll = Effect.gen(function* () {
    const sentAt = now()
    const batch = yield* changes({ since: position })
    for (const [key, row] of batch.rows) onChange(key, row)
    position = batch.asOf
    polledAt = sentAt
  })
  yield* Effect.forkScoped(Effect.forever(Effect.andThen(Effect.ignore(poll), Effect.sleep(pollIntervalMillis))))
  return { position: () => position, isCurrent: () => now() - polledAt < maxLagMillis } satisfies Follower
})

export const replica = serve(
  Replica,
  Effect.gen(function* () {
    const rows = yield* memory<string, Row>("copy")
    yield* followFeed(0, (key, row) => rows.set(key, row))
    return { query: ({ key }) => Effect.suspend(() => afterQuery(rows.get(key))) }
  }),
)
