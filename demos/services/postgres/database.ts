/** The connection pool of one program, and the helpers for transactions that all four demos use. */
import pg from "pg"

export const pool = new pg.Pool({
  connectionString: "postgres://app:secret@db/app",
  connectionTimeoutMillis: 2000,
  query_timeout: 3000,
})

// A lost connection emits an error, which would end the process if it had no listener. The next query reports it.
const ignore = () => {}
pool.on("error", ignore).on("connect", (client) => client.on("error", ignore))

/** Runs `body` in a transaction at an isolation level, such as `read-committed`. */
export const transaction = async <A>(level: string, body: (db: pg.PoolClient) => Promise<A>): Promise<A> => {
  const db = await pool.connect()
  try {
    await db.query(`BEGIN ISOLATION LEVEL ${level.replace("-", " ").toUpperCase()}`)
    const result = await body(db)
    await db.query("COMMIT")
    db.release()
    return result
  } catch (error) {
    // After a timeout the state of the connection is unknown, so the pool must close it.
    const isRolledBack = isConflict(error) && (await db.query("ROLLBACK").catch(() => false))
    db.release(!isRolledBack)
    throw error
  }
}

/** Whether Postgres aborted the transaction because of a serialization failure (40001) or a deadlock (40P01). */
export const isConflict = (error: unknown): error is pg.DatabaseError =>
  error instanceof pg.DatabaseError && (error.code === "40001" || error.code === "40P01")

/** Like `transaction`, but it makes up to 5 attempts if Postgres aborts the transaction because of a conflict. */
export const withRetries: typeof transaction = async (level, body) => {
  for (let attempt = 1; ; attempt++) {
    try {
      return await transaction(level, body)
    } catch (error) {
      if (!isConflict(error) || attempt === 5) throw error
    }
  }
}
