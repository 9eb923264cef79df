/** The connection to the queue's Postgres database. It retries during outages, and turns permanent errors into one-line messages. */

import * as Cause from "effect/Cause"
import * as Deferred from "effect/Deferred"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import * as PersistedQueue from "effect/persistence/PersistedQueue"
import * as Redacted from "effect/Redacted"
import * as Schedule from "effect/Schedule"
import { MigrationError } from "effect/sql/Migrator"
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
/** How often a worker renews its locks, in milliseconds. Each peer applies its own lease to them, so this suits the shortest one of 2 s. */
const renewMillis = 500
/** Postgres's error code. */
const insufficientPrivilege = "42501"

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

/** What to change if the error is one of TLS, which no retry repairs. */
const tlsAdviceFor = (error: unknown): string | undefined => {
  const { code, message } = reasonOf(error)
  if (/CERT|LEAF_SIGNATURE/.test(code))
    return "set NODE_EXTRA_CA_CERTS to the file of the certificate or of its issuer, and connect to the host name that it is for"
  return message.endsWith("does not support TLS") ? "turn on ssl there, or remove sslmode from the URL" : undefined
}

/** Whether retrying is pointless, as with a wrong password, a missing database or a missing privilege. */
const isPermanent = (error: unknown): boolean =>
  error instanceof UsageError ||
  tlsAdviceFor(error) !== undefined ||
  (isSqlError(error) && error.reason._tag === "AuthenticationError") ||
  /^(28|3D000|42|ERR_)/.test(reasonOf(error).code)

const refusalOf = (error: unknown): UsageError => {
  if (error instanceof UsageError) return error
  const { code, message } = reasonOf(error)
  const advice =
    code === insufficientPrivilege
      ? "the role must be able to create tables in its schema, and to change all those whose names begin with snowglobe_"
      : tlsAdviceFor(error)
  return new UsageError({ line: `the queue's database returned an error: ${message}${advice ? `; ${advice}` : ""}` })
}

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
      // A failed rollback, migration or release of a task is a defect. It is safe to retry, because the database undoes each by itself.
      Effect.catchDefect((defect) => {
        const error = defect instanceof MigrationError ? defect.cause : defect
        return isSqlError(error) ? Effect.fail(error) : Effect.die(defect)
      }),
      Effect.tapError((error) => (isPermanent(error) ? Effect.void : waitFor(reasonOf(error).message))),
      Effect.retry({ schedule, while: (error) => !isPermanent(error) }),
      Effect.tap(() => {
        if (!waits || lastError === "") return Effect.void
        lastError = ""
        return note("reconnected to the queue")
      }),
      Effect.mapError(refusalOf),
    )
  })

export interface DatabaseOptions {
  /** postgres://user:password@host:port/database */
  readonly url: string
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
  { url, lease }: DatabaseOptions,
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
      applicationName: "snowglobe",
      maxConnections: 2,
      multiplex: true,
      // A pooler such as PgBouncer may send each transaction to another session, which lacks the prepared statement.
      prepare: false,
    })
    const store = PersistedQueue.layerStoreSql({
      tableName: "snowglobe_queue",
      pollInterval: pollMillis,
      lockExpiration: lease,
      lockRefreshInterval: renewMillis,
    })
    const connectSchedule = Schedule.spaced(2 * pollMillis).pipe(Schedule.upTo({ duration: connectTimeout }))
    // The store polls in the background, and only logs its errors before it retries them for good.
    const refused = yield* Deferred.make<never, UsageError>()
    const logger = Logger.make(({ cause }) => {
      const error = Cause.squash(cause)
      if (isPermanent(error)) Deferred.doneUnsafe(refused, Effect.fail(refusalOf(error)))
    })
    const work = Effect.gen(function* () {
      yield* withRetry(createTables, { schedule: connectSchedule })
      // This layer also creates tables.
      const queue = Layer.build(Layer.provide(PersistedQueue.layer, store))
      const services = yield* withRetry(queue, { schedule: connectSchedule })
      return yield* Effect.raceFirst(Effect.provide(use, services), Deferred.await(refused))
    })
    return yield* Effect.scoped(work).pipe(
      Effect.provide([
        Layer.catch(client, (error) => Layer.effect(SqlClient, invalidUrl(error))),
        Logger.layer([logger]),
      ]),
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
