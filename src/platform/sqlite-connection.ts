import * as Effect from "effect/Effect"
import * as Stream from "effect/Stream"
import type { Connection } from "effect/sql/SqlConnection"
import { classifySqliteError, SqlError } from "effect/sql/SqlError"
import * as Statement from "effect/sql/Statement"
import type { Shape } from "./sqlite/engine.ts"

/** Converts an SQLite error to an `SqlError`, classified by its result code. */
export const failed = (cause: unknown, operation = "execute"): SqlError => {
  const { errcode } = cause as { readonly errcode?: number }
  const known = errcode === undefined ? cause : Object.assign(cause as object, { errno: errcode })
  return new SqlError({
    reason: classifySqliteError(known, { message: `Failed to ${operation} statement`, operation }),
  })
}

export const dialect = {
  driver: "sqlite-node",
  compiler: Statement.makeCompilerSqlite(),
  beginTransaction: "BEGIN IMMEDIATE",
  releaseSavepoint: (name: string) => `RELEASE SAVEPOINT ${name}`,
  spanAttributes: [["db.system.name", "sqlite"]],
} as const

/** Builds an Effect SQL connection from a function that runs one statement. */
export const connectionBy = (
  run: (sql: string, params: readonly unknown[], shape: Shape) => Effect.Effect<readonly unknown[], SqlError>,
): Connection => {
  const objects: Connection["execute"] = (sql, params, transform) => {
    const rows = run(sql, params, "objects") as Effect.Effect<readonly object[], SqlError>
    return transform === undefined ? rows : Effect.map(rows, transform)
  }
  const values = (sql: string, params: readonly unknown[]) =>
    run(sql, params, "values") as Effect.Effect<readonly (readonly unknown[])[], SqlError>
  return {
    execute: objects,
    executeUnprepared: (sql, params, transform) => objects(sql, params ?? [], transform),
    executeRaw: (sql, params) => run(sql, params, "raw"),
    executeValues: values,
    executeValuesUnprepared: values,
    executeStream: () => Stream.die("executeStream not implemented"),
  }
}
