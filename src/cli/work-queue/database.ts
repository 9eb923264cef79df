/** The connection to the queue's Postgres database. It retries during outages, and turns permanent errors into one-line messages. */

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
import { quote } from "#simulator/text"
import { note, UsageError } from "../usage.ts"
import { createTables } from "./tables.ts"

/** How often an empty queue is polled, in milliseconds. */
const pollMillis = 250
/** How long to retry the first connection. This outlasts a database restart, but a wrong address fails eventually. */
const connectTimeout = Duration.minutes(1)

/** Extracts the code and the message of a database or connection error. */
const reasonOf = (error: unknown): { readonly code: string; readonly message: string } => {
  // `PersistedQueue` wraps the errors of the SQL client.
  if (error instanceof PersistedQueue.PersistedQueueError && Cause.isCause(error.cause)) {
    return reasonOf(Cause.squash(error.cause))
  }
  const cause = isSqlError(error) ? error.reason.cause : error
  const { code = "", message = String(cause) } = (cause ?? {}) as { readonly code?: string; readonly message?: string }
  return { code, message }
}

/** Whether retrying is pointless, as with a wrong password, a missing database or a missing privilege. */
const isPermanent = (error: unknown): boolean =>
  error instanceof UsageError ||
  (isSqlError(error) && error.reason._tag === "AuthenticationError") ||
  /^(28|3D000|42|ERR_)/.test(reasonOf(error).code)

/** The last error message that was printed. It is empty while the database works. */
let lastError = ""

/** Retries while the database is unreachable or full, and prints each new error once. A permanent error becomes a `UsageError`. */
export const withRetry = <A, E, R>(
  effect: Effect.Effect<A, E, R>,
  schedule: Schedule.Schedule<unknown> = Schedule.spaced(2 * pollMillis),
): Effect.Effect<A, UsageError, R> =>
  Effect.suspend(() => {
    // Whether this operation has failed. Only then does its success show that the database has recovered, because reads succeed even while
    // the database is full.
    let waits = false
    return effect.pipe(
      // Failing to roll back a transaction or to release a task is a defect. It is safe to retry, because the database undoes both by itself.
      Effect.catchDefect((defect) => (isSqlError(defect) ? Effect.fail(defect) : Effect.die(defect))),
      Effect.tapError((error) => {
        const { message } = reasonOf(error)
        if (isPermanent(error)) return Effect.void
        waits = true
        if (message === lastError) return Effect.void
        lastError = message
        return note(`waiting for the queue: ${message}`)
      }),
      Effect.retry({ schedule, while: (error) => !isPermanent(error) }),
      Effect.tap(() => {
        if (!waits || lastError === "") return Effect.void
        lastError = ""
        return note("reconnected to the queue")
      }),
      Effect.mapError((error) =>
        error instanceof UsageError
          ? error
          : new UsageError({ line: `the queue's database returned an error: ${reasonOf(error).message}` }),
      ),
    )
  })

export interface DatabaseOptions {
  /** postgres://user:password@host:port/database */
  readonly url: string
  /** The connection's `application_name`, which other clients can see. */
  readonly name: string
  /** A task is reassigned if its worker does not renew the lock within this time. */
  readonly lease: Duration.Duration
}

/** Connects, creates the tables if necessary, and runs `use`. Fails with a `UsageError` for an invalid URL or a missing driver. */
export const withQueue = <A, E>(
  { url, name, lease }: DatabaseOptions,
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
    const connectSchedule = Schedule.spaced(2 * pollMillis).pipe(Schedule.upTo({ duration: connectTimeout }))
    const work = Effect.gen(function* () {
      yield* withRetry(createTables, connectSchedule)
      // This layer also creates tables, and dies if another client creates them first or the database goes down again.
      const queue = Layer.build(Layer.provide(PersistedQueue.layer, store)).pipe(
        Effect.sandbox,
        Effect.retry(connectSchedule),
      )
      return yield* Effect.provide(use, yield* Effect.orDie(queue))
    })
    return yield* Effect.provide(Effect.scoped(work), [Layer.orDie(client), Logger.layer([])])
  })
