/** Fixtures for sqlite.test.ts and sqlite.slow.test.ts. */
import type { DatabaseSyncOptions } from "node:sqlite"

/** An import would keep the real class, because Node does not update the bindings of this module when the sandbox wraps it. */
export const connect = (path: string, options: DatabaseSyncOptions = {}) =>
  new (process.getBuiltinModule("node:sqlite").DatabaseSync)(path, options)

/** Returns the result of a function, or the message of its error. */
export const attempt = (work: () => unknown): unknown => {
  try {
    return work()
  } catch (error) {
    return (error as Error).message
  }
}
