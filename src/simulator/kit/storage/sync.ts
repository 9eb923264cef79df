/**
 * Syncs of files and directories. A failed sync is fatal: it is a defect, which no retry of disk errors catches.
 *
 * After a failed `fsync`, Linux marks the unwritten pages as clean, so a second one succeeds without them (Rebello et al. 2020,
 * "Can Applications Recover from fsync Failures?"). The process no longer knows what its disk has, and must stop.
 */
import * as Effect from "effect/Effect"
import type * as FileSystem from "effect/FileSystem"

/** Makes a file's bytes durable, but not its name. */
export const syncFile = (file: FileSystem.File): Effect.Effect<void> => Effect.orDie(file.sync)

/** Makes a directory's entries durable. A failure to open it is fatal too, because a retry would find the change already made. */
export const syncDirectory = (fs: FileSystem.FileSystem, path: string): Effect.Effect<void> =>
  Effect.orDie(Effect.scoped(Effect.flatMap(fs.open(path, { flag: "r" }), (directory) => directory.sync)))
