/** Temporary folders for tests that load files. */
import { mkdirSync, mkdtempSync, realpathSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"

/** Creates a temporary folder whose name has characters that are special in stack traces, URLs and shells. */
export const awkwardFolder = (name: string): string =>
  realpathSync(mkdtempSync(join(tmpdir(), `snowglobe ${name} (it's größer, +1 & 雪!) `)))

/** Writes files, by their paths in `folder`. */
export const writeFiles = (folder: string, files: Readonly<Record<string, string | Uint8Array>>): void => {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), text)
  }
}
