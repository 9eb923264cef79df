/** An in-memory store of rows, used by cache nodes and by the near cache of a web server. */
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { memory, monotonicClock } from "#kit"
import { follow } from "./database.ts"
import type { Row } from "./protocol.ts"

/** A cached row. `value` is null for a tombstone: the row has changed and has not been fetched since. */
interface Entry {
  readonly value: number | null
  readonly version: number
  /** When the entry was stored, by this node's monotonic clock. */
  readonly from: number
}

export const Held = memory<string, Entry, Row | undefined>("rows", ({ value, version }) =>
  value === null ? undefined : { value, version },
)

/** The entries of a cache as of database version `at`. */
export const Snapshot = Schema.Struct({
  at: Schema.Int,
  entries: Schema.Array(Schema.Struct({ key: Schema.String, value: Schema.NullOr(Schema.Int), version: Schema.Int })),
})
type Snapshot = typeof Snapshot.Type
export const nothing: Snapshot = { at: 0, entries: [] }

interface Keeping {
  /** Whether the store follows the change feed. If so, every lookup misses while the feed is not current. */
  readonly follows: boolean
  /** Whether the store rejects a row that is older than the newest version it knows. */
  readonly compares: boolean
  /** The TTL of a row, in milliseconds. */
  readonly ttl: number
  readonly from?: Snapshot
}

export const rowsInMemory = Effect.fnUntraced(function* ({ follows, compares, ttl, from = nothing }: Keeping) {
  const now = yield* monotonicClock
  const held = yield* Held
  let isSaved = true
  const put = (key: string, value: number | null, version: number) => {
    held.set(key, { value, version, from: now() })
    isSaved = false
  }
  const known = (key: string) => held.get(key)?.version ?? 0
  const forget = (key: string, version: number | null) => {
    if (version === null) held.delete(key)
    else if (version > known(key)) put(key, null, version)
  }
  for (const { key, value, version } of from.entries) put(key, value, version)
  const follower = follows ? yield* follow(from.at, (key, { version }) => forget(key, version)) : undefined
  const expire = Effect.sync(() => {
    for (const [key, { from }] of held) if (now() - from > ttl) held.delete(key)
  })
  if (Number.isFinite(ttl)) yield* Effect.forkScoped(Effect.forever(Effect.andThen(Effect.sleep(100), expire)))

  return {
    get: (key: string): Row | null => {
      const { value = null, version = 0 } = (follower?.isCurrent() !== false && held.get(key)) || {}
      return value === null ? null : { value, version }
    },
    set: (key: string, { value, version }: Row) => {
      if (!compares || version >= known(key)) put(key, value, version)
    },
    /** Invalidates a row that now has `version`. With null, it deletes the row unconditionally. */
    forget,
    /** Returns the entries, or undefined if they have not changed since the last snapshot. */
    snapshot: (): Snapshot | undefined => {
      if (isSaved) return undefined
      isSaved = true
      const entries = Array.from(held, ([key, { value, version }]) => ({ key, value, version }))
      return { at: follower?.at() ?? 0, entries }
    },
  }
})
