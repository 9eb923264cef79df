/** The file format of a simulated SQLite database: an append-only log of committed transactions. Each append is atomic and synced. */
import * as Effect from "effect/Effect"
import * as FileSystem from "effect/FileSystem"
import type { PlatformError } from "effect/PlatformError"
import type * as Scope from "effect/Scope"
import { frame, syncDirectory, unframe } from "#kit"
import type { ExecutedStatement } from "./engine.ts"
import { fromJson, toJson } from "./engine.ts"

export interface TransactionLog {
  readonly transactions: readonly (readonly ExecutedStatement[])[]
  /** Whether a durable record is corrupt. */
  readonly isDamaged: boolean
  readonly append: (transaction: readonly ExecutedStatement[]) => Effect.Effect<void, PlatformError>
}

const decoder = new TextDecoder()

export const openLog: (
  path: string,
) => Effect.Effect<TransactionLog, PlatformError, FileSystem.FileSystem | Scope.Scope> = Effect.fnUntraced(
  function* (path) {
    const fs = yield* FileSystem.FileSystem
    const directory = path.slice(0, path.lastIndexOf("/")) || "/"
    const file = yield* fs.open(path, { flag: "a+" })
    yield* syncDirectory(fs, directory)
    const bytes = yield* fs.readFile(path)
    const transactions: (readonly ExecutedStatement[])[] = []
    let end = 0
    let isDamaged = false
    while (end < bytes.length) {
      const next = unframe(bytes, end)
      if (next.kind !== "whole") {
        isDamaged = next.kind === "damaged"
        break
      }
      transactions.push(fromJson(decoder.decode(next.body)) as readonly ExecutedStatement[])
      end = next.end
    }
    // A torn last record was never acknowledged, so it is safe to drop.
    if (end < bytes.length && !isDamaged) yield* file.truncate(end)
    return {
      transactions,
      isDamaged,
      append: (transaction) =>
        Effect.suspend(() => {
          const record = frame(toJson(transaction))
          return Effect.andThen(file.writeAll(record), file.sync).pipe(
            Effect.tap(() => Effect.sync(() => (end += record.length))),
            Effect.tapError(() => Effect.ignore(file.truncate(end))),
          )
        }),
    }
  },
)
