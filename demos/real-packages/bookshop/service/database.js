/** The primary and its read replica. */
import pg from "pg"

const { DATABASE_URL, REPLICA_URL, READS } = process.env

const log = (error) => console.error(`Postgres: ${error.message}`)

/** By default, `pg` waits forever for a server that has crashed, and a lost connection ends the process. */
const poolOf = (connectionString) =>
  new pg.Pool({ connectionString, connectionTimeoutMillis: 1000, query_timeout: 2000 })
    .on("connect", (connection) => connection.on("error", log))
    .on("error", () => {})

export const primary = poolOf(DATABASE_URL)
const replica = poolOf(REPLICA_URL)

/** A position in the primary's write-ahead log that follows every commit so far. */
export const logPosition = async () => (await primary.query("SELECT pg_current_wal_lsn() AS lsn")).rows[0].lsn

/** Runs a query on the replica. Returns undefined if the replica has not replayed the log up to `position`. */
const queryIfReplayed = async (position, sql, values) => {
  // Both statements use one connection, because a replica that restarts in between may go back in the log.
  const connection = await replica.connect()
  try {
    const { rows } = await connection.query("SELECT pg_last_wal_replay_lsn() >= $1 AS replayed", [position])
    const result = rows[0].replayed ? await connection.query(sql, values) : undefined
    connection.release()
    return result
  } catch (error) {
    // After a timeout, the connection is still busy. An error as the argument removes it from the pool.
    connection.release(error)
    throw error
  }
}

/** Runs a query that must see the commits up to a `logPosition`. */
export const queryAfter = async (position, sql, values) => {
  // Flaw 1: the replica may not have the user's own write yet.
  if (READS === "replica") return replica.query(sql, values)

  const result = await queryIfReplayed(position, sql, values).catch(log)
  return result ?? primary.query(sql, values)
}
