/** The connection to the queue's Postgres database. It retries during outages, and turns permanent errors into one-line messages. */

import * as Cause from "effect/Cause"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import * as PersistedQueue from "effect/persistence/PersistedQueue"
import * as Redacted from "effect/Redacted"
import * as Schedule from "effect/Schedule"
import { SqlClient } from "effect/sql/SqlClient"
import { isSqlError, type SqlError } from "effect/sql/SqlError"
import { quote } from "#simulator/text"
import { note, refuse, UsageError } from "../usage.ts"
import { createTables } from "./tables.ts"

/** How often an empty queue is polled, in milliseconds. */
const pollMillis = 250
/** How long to retry the first connection. This outlasts a database restart, but a wrong address fails eventually. */
const connectTimeout = Duration.minutes(1)
/** A statement that takes this long is reported, in seconds. A frozen server keeps its connections open, so it causes no error. */
const silentSeconds = 5
/** How long a command that ends waits for its statements and connections to close. */
const closeTimeout = Duration.seconds(4)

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

/** Completes once the command is waiting for the database. */
export const awaitOutage: Effect.Effect<void> = Effect.repeat(Effect.sleep(pollMillis), {
  until: () => lastError !== "",
})

interface RetryOptions {
  readonly schedule?: Schedule.Schedule<unknown>
  /** Whether the operation may take long while the database works. */
  readonly mayBlock?: boolean
}

/** Retries while the database is unreachable or full, and prints each new reason for a wait once. A permanent error becomes a `UsageError`. */
export const withRetry = <A, E, R>(
  effect: Effect.Effect<A, E, R>,
  { schedule = Schedule.spaced(2 * pollMillis), mayBlock = false }: RetryOptions = {},
): Effect.Effect<A, UsageError, R> =>
  Effect.suspend(() => {
    // Whether this operation has failed. Only then does its success show that the database has recovered, because reads succeed even while
    // the database is full.
    let waits = false
    const waitFor = (message: string) => {
      waits = true
      if (message === lastError) return Effect.void
      lastError = message
      return note(`waiting for the queue: ${message}`)
    }
    const silence = Effect.sleep(Duration.seconds(silentSeconds)).pipe(
      Effect.andThen(() => waitFor(`its database has not responded for ${silentSeconds} s`)),
      Effect.andThen(Effect.never),
    )
    return (mayBlock ? effect : Effect.raceFirst(effect, silence)).pipe(
      // Failing to roll back a transaction or to release a task is a defect. It is safe to retry, because the database undoes both by itself.
      Effect.catchDefect((defect) => (isSqlError(defect) ? Effect.fail(defect) : Effect.die(defect))),
      Effect.tapError((error) => (isPermanent(error) ? Effect.void : waitFor(reasonOf(error).message))),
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

/** The driver quotes the invalid part of a URL, which may be the rest of a password with a `?` in it. */
const invalidUrl = ({ reason }: SqlError) => {
  const [problem = ""] = reason.message.replace(/^\w+: /, "").split(/: "/)
  return refuse(
    `the queue's URL is invalid (${problem}); use a URL such as postgres://user:password@host/database?sslmode=require, and write a % in the password as %25`,
  )
}

/** Connects, creates the tables if necessary, and runs `use`. */
const connected = <A, E>(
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
      yield* withRetry(createTables, { schedule: connectSchedule })
      // This layer also creates tables, and dies if another client creates them first or the database goes down again.
      const queue = Layer.build(Layer.provide(PersistedQueue.layer, store)).pipe(
        Effect.sandbox,
        Effect.retry(connectSchedule),
      )
      return yield* Effect.provide(use, yield* Effect.orDie(queue))
    })
    return yield* Effect.scoped(work).pipe(
      Effect.provide([Layer.catch(client, (error) => Layer.effect(SqlClient, invalidUrl(error))), Logger.layer([])]),
    )
  })

/**
 * Runs `use` on the queue, until it ends or `stop` completes. Fails with a `UsageError` for an invalid URL or a missing driver. A frozen
 * database delays the end by `closeTimeout` at most.
 */
export const withQueue = Effect.fnUntraced(function* <A, E, B>(
  options: DatabaseOptions,
  use: Effect.Effect<A, E, SqlClient | PersistedQueue.PersistedQueueFactory>,
  stop: Effect.Effect<B>,
) {
  const fiber = yield* Effect.forkDetach(connected(options, use))
  const closed = Effect.andThen(Effect.forkDetach(Fiber.interrupt(fiber)), Fiber.await(fiber))
  return yield* Effect.ensuring(
    Effect.raceFirst(Fiber.join(fiber), stop),
    Effect.ignore(Effect.timeout(closed, closeTimeout)),
  )
})
