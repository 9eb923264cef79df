/**
 * SQLite as a database server that several nodes share, as a stand-in for Postgres or MySQL.
 *
 * Transactions run one at a time while the other clients wait. A timeout keeps an idle transaction from blocking them for long.
 */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import type * as FileSystem from "effect/FileSystem"
import * as Layer from "effect/Layer"
import * as Pool from "effect/Pool"
import * as Reactivity from "effect/reactivity/Reactivity"
import * as Semaphore from "effect/Semaphore"
import * as Socket from "effect/socket/Socket"
import * as SocketServer from "effect/socket/SocketServer"
import * as SqlClient from "effect/sql/SqlClient"
import { ConnectionError, SqlError } from "effect/sql/SqlError"
import type { Network } from "#world"
import { socket, socketServer } from "../socket.ts"
import { type Database, dialect, makeConnection, openDatabase, toSqlError } from "./database.ts"
import type { ResultFormat } from "./engine.ts"
import { fromJson, toJson } from "./engine.ts"

/** A request of the wire protocol. Each request and each reply is one line of JSON. */
interface Query {
  readonly sql: string
  readonly params: readonly unknown[]
  readonly shape: ResultFormat
  /** Whether integers are returned as `bigint`. */
  readonly areBig: boolean
}
type Reply = { readonly rows: readonly unknown[] } | { readonly message: string; readonly errcode?: number }

/** Parses received chunks. The simulated socket never splits a write, so each chunk holds whole lines. */
const linesOf = (chunks: readonly (Uint8Array | string)[]): readonly unknown[] =>
  chunks.flatMap((chunk) =>
    Buffer.from(chunk as string)
      .toString()
      .trimEnd()
      .split("\n")
      .map(fromJson),
  )

const replyTo = (database: Database, { sql, params, shape, areBig }: Query): Effect.Effect<Reply> =>
  database.run(sql, params, shape).pipe(
    Effect.provideService(SqlClient.SafeIntegers, areBig),
    Effect.match({
      onSuccess: (rows) => ({ rows }),
      onFailure: ({ reason }) => {
        const { message, errcode } = reason.cause as Error & { readonly errcode?: number }
        return { message, ...(errcode !== undefined && { errcode }) }
      },
    }),
  )

/** Serves one client. It holds `lock` from the first statement of a transaction to the last. */
const serve = Effect.fnUntraced(function* (
  database: Database,
  lock: Semaphore.Semaphore,
  { reader, writer }: Socket.Socket,
) {
  let holdsLock = false
  const unlock = Effect.suspend(() => {
    if (!holdsLock) return Effect.void
    holdsLock = false
    return lock.release(1)
  })
  const rollBack = Effect.suspend(() =>
    holdsLock && database.isTransaction ? database.run("ROLLBACK", [], "raw") : Effect.void,
  )
  yield* Effect.addFinalizer(() => Effect.andThen(Effect.ignore(rollBack), unlock))
  const { pull } = yield* reader
  const { write } = yield* writer
  for (;;) {
    const queries = yield* Effect.suspend(() => (holdsLock ? Effect.timeout(pull, idleTimeout) : pull))
    for (const query of linesOf(queries)) {
      if (!holdsLock) yield* lock.take(1)
      holdsLock = true
      const reply = yield* replyTo(database, query as Query)
      if (!database.isTransaction) yield* unlock
      yield* write(`${toJson(reply)}\n`)
    }
  }
})

/**
 * An idle transaction is rolled back after this time, and its connection is closed, like Postgres's
 * `idle_in_transaction_session_timeout`.
 */
const idleTimeout = "10 seconds"

interface At {
  readonly port: number
}

/** Serves the database file `filename` to other nodes. Fails if the file cannot be opened or the port is in use. */
export const sqliteServer = ({
  filename,
  port,
}: At & { readonly filename: string }): Layer.Layer<
  never,
  SqlError | SocketServer.SocketServerError,
  Network | FileSystem.FileSystem
> =>
  Layer.effectDiscard(
    Effect.gen(function* () {
      const database = yield* openDatabase(filename)
      const lock = yield* Semaphore.make(1)
      const { run } = yield* SocketServer.SocketServer
      yield* Effect.forkScoped(run((client) => Effect.scoped(Effect.ignore(serve(database, lock, client)))))
    }),
  ).pipe(Layer.provide(socketServer({ port })))

const unreachable = (cause: unknown) =>
  new SqlError({
    reason: new ConnectionError({ cause, message: "The database is out of reach", operation: "execute" }),
  })

/** Opens one session. Replies arrive in the order of the queries. */
const openSession = Effect.gen(function* () {
  const { reader, writer } = yield* Socket.Socket
  const { pull } = yield* reader
  const { write } = yield* writer
  const pending: Deferred.Deferred<Reply, SqlError>[] = []
  let lost: SqlError | undefined
  const listen = Effect.map(pull, (replies) => {
    for (const reply of linesOf(replies))
      Deferred.doneUnsafe(pending.shift() as (typeof pending)[0], Effect.succeed(reply as Reply))
  })
  const lose = (cause: Socket.SocketError) =>
    Effect.sync(() => {
      lost = unreachable(cause)
      for (const each of pending) Deferred.doneUnsafe(each, Effect.fail(lost))
    })
  yield* Effect.forkScoped(Effect.catch(Effect.forever(listen), lose))
  const connection = makeConnection((sql, params, shape) =>
    Effect.gen(function* () {
      if (lost !== undefined) return yield* lost
      const areBig = yield* SqlClient.SafeIntegers
      const response = yield* Deferred.make<Reply, SqlError>()
      pending.push(response)
      yield* Effect.mapError(write(`${toJson({ sql, params, shape, areBig } satisfies Query)}\n`), unreachable)
      const reply = yield* Deferred.await(response)
      return "rows" in reply ? reply.rows : yield* toSqlError(Object.assign(new Error(reply.message), reply))
    }),
  )
  return { connection, isLost: () => lost !== undefined }
})

/** The size and idle timeout of the connection pool, as in the Postgres client. */
const sessions = { min: 0, max: 10, timeToLive: "10 seconds" } as const

/** An `SqlClient` for a `sqliteServer` on the node `host`. A query fails with an `SqlError` if the connection is lost. */
export const sqliteClient = ({
  host,
  port,
}: At & { readonly host: string }): Layer.Layer<SqlClient.SqlClient, never, Network> =>
  Layer.effect(
    SqlClient.SqlClient,
    Effect.gen(function* () {
      // Each session has its own socket.
      const acquire = Effect.suspend(() => Effect.provide(openSession, socket({ host, port, keepAlive: "5 seconds" })))
      const pool = yield* Pool.makeWithTTL({ acquire: Effect.mapError(acquire, unreachable), ...sessions })
      const acquirer = Effect.gen(function* () {
        for (;;) {
          const session = yield* Pool.get(pool)
          if (!session.isLost()) return session.connection
          yield* Pool.invalidate(pool, session)
        }
      })
      return yield* SqlClient.make({
        ...dialect,
        acquirer,
        // SQLite leaves a transaction open when its commit fails.
        onCommitFailure: (session) => Effect.ignore(session.executeRaw("ROLLBACK", [])),
      })
    }),
  ).pipe(Layer.provide(Reactivity.layer))
