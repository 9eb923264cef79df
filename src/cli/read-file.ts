/** Reads a file that the user has named. A failure is a usage error. */

import * as Effect from "effect/Effect"
import { formatFileError, readText } from "#simulator/files"
import { UsageError } from "./usage.ts"

/** Calls `read`, or refuses with the reason, such as "it is a directory". */
export const reading = (path: string, read: () => string): Effect.Effect<string, UsageError> =>
  Effect.try({
    try: read,
    catch: (error) => new UsageError({ line: `cannot read ${path}: ${formatFileError(error)}` }),
  })

export const textOf = (path: string, maxBytes?: number) => reading(path, () => readText(path, maxBytes))
