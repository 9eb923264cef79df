/** A file that a parent shares with its workers, by its descriptor. It has no name, so it cannot be left behind. */
import { randomUUID } from "node:crypto"
import { openSync, unlinkSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"

/** Creates an empty file, and returns its descriptor. Returns undefined if that fails. */
export const openSharedFile = (writes: "append" | "overwrite"): number | undefined => {
  const path = join(tmpdir(), `snowglobe-${randomUUID()}`)
  try {
    const descriptor = openSync(path, writes === "append" ? "ax+" : "wx+", 0o600)
    unlinkSync(path)
    return descriptor
  } catch {
    return undefined
  }
}
