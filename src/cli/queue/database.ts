/** The way to the queue: a Postgres that may be away for a while, and whatever is wrong with it in one line. */
import * as Cause from "effect/Cause"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import * as PersistedQueue from "effect/persistence/PersistedQueue"
import * as Redacted from "effect/Redacted"
import * as Schedule from "effect/Schedule"
import type { SqlClient } from "effect/sql/SqlClient"
import { isSqlError } from "effect/sql/SqlError"
import { quote } from "#run"
import { note, UsageError } from "../usage.ts"
import { createTables } from "./tables.ts"

/** How often somebody asks again for what is not there yet. */
const pollMillis = 250
/** How long a database may be away when one begins: one that restarts is back by then, and a wrong address is not. */
const patience = Duration.minutes(1)

/** What the database, or the way to it, says is wrong. */
const reasonOf = (error: unknown): { readonly code: string; readonly message: string } => {
  // The queue wraps what the client says.
  if (error instanceof PersistedQueue.PersistedQueueError && Cause.isCause(error.cause)) {
    return reasonOf(Cause.squash(error.cause))
  }
  const cause = isSqlError(error) ? error.reason.cause : error
  const { code = "", message = String(cause) } = (cause ?? {}) as { readonly code?: string; readonly message?: string }
  return { code, message }
}

/** Nobody waits for a password to become right, for a database that was never made, or for a right that nobody gives. */
const isForGood = (error: unknown): boolean =>
  error instanceof UsageError ||
  (isSqlError(error) && error.reason._tag === "AuthenticationError") ||
  /^(28|3D000|42|ERR_)/.test(reasonOf(error).code)

/** What was last said to be wrong with it. */
let trouble = ""

/** Tries again for as long as the database is away or full, and says so once. */
export const patient = <A, E, R>(
  effect: Effect.Effect<A, E, R>,
  schedule: Schedule.Schedule<unknown> = Schedule.spaced(2 * pollMillis),
): Effect.Effect<A, UsageError, R> =>
  Effect.suspend(() => {
    // Of a full database one can read: what can't be written is back only once it is written.
    let waits = false
    return effect.pipe(
      // A transaction that can't be rolled back, or a task that can't be given back, dies of it. The database undoes both by itself.
      Effect.catchDefect((defect) => (isSqlError(defect) ? Effect.fail(defect) : Effect.die(defect))),
      Effect.tapError((error) => {
        const { message } = reasonOf(error)
        if (isForGood(error)) return Effect.void
        waits = true
        if (message === trouble) return Effect.void
        trouble = message
        return note(`waiting for the queue: ${message}`)
      }),
      Effect.retry({ schedule, while: (error) => !isForGood(error) }),
      Effect.tap(() => {
        if (!waits || trouble === "") return Effect.void
        trouble = ""
        return note("reconnected to the queue")
      }),
      Effect.mapError((error) =>
        error instanceof UsageError
          ? error
          : new UsageError({ line: `the queue's database returned an error: ${reasonOf(error).message}` }),
      ),
    )
  })

export interface Connection {
  /** postgres://user:password@host:port/database */
  readonly url: string
  /** Who is there, as others see it. */
  readonly name: string
  /** After how long a task is given to somebody else, unless whoever has it says that it is at it. */
  readonly lease: Duration.Duration
}

/** Does something that needs the queue. */
export const withQueue = <A, E>(
  { url, name, lease }: Connection,
  use: Effect.Effect<A, E, SqlClient | PersistedQueue.PersistedQueueFactory>,
): Effect.Effect<A, E | UsageError> =>
  Effect.gen(function* () {
    const protocol = URL.canParse(url) ? new URL(url).protocol : ""
    if (!/^postgres(ql)?:$/.test(protocol)) {
      const shown = protocol === "" ? "" : ` ${quote(`${protocol}…`)}`
      return yield* new UsageError({
        line: `--queue${shown} must be a URL such as postgres://user:password@host/database`,
      })
    }
    const { PgClient } = yield* Effect.tryPromise({
      try: () => import("@effect/sql-pg"),
      catch: () => new UsageError({ line: "--queue needs a package that is not installed; run npm i @effect/sql-pg" }),
    })
    const client = PgClient.layer({
      url: Redacted.make(url),
      applicationName: name,
      maxConnections: 2,
      multiplex: true,
    })
    const store = PersistedQueue.layerStoreSql({
      tableName: "snowglobe_queue",
      pollInterval: pollMillis,
      lockExpiration: lease,
      lockRefreshInterval: Duration.times(lease, 0.25),
    })
    const aWhile = Schedule.spaced(2 * pollMillis).pipe(Schedule.upTo({ duration: patience }))
    const work = Effect.gen(function* () {
      yield* patient(createTables, aWhile)
      // It makes tables as well, and dies where somebody else is faster, or where the database has gone again.
      const queue = Layer.build(Layer.provide(PersistedQueue.layer, store)).pipe(Effect.sandbox, Effect.retry(aWhile))
      return yield* Effect.provide(use, yield* Effect.orDie(queue))
    })
    return yield* Effect.provide(Effect.scoped(work), [Layer.orDie(client), Logger.layer([])])
  })
