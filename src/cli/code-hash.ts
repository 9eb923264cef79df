/** A hash of the code that is known before the first run. sources.ts covers what only the runs reveal. */
import { createHash } from "node:crypto"
import { existsSync, readdirSync, realpathSync } from "node:fs"
import { createRequire } from "node:module"
import { join } from "node:path"
import { fileURLToPath, pathToFileURL } from "node:url"
import { decodeText, readBytes } from "#simulator/files"
import { importedBy } from "./load/imports.ts"

const root = fileURLToPath(new URL("../..", import.meta.url))
/** A clone hashes its sources, because its compiled files may be stale. */
const ownRoot = join(root, existsSync(join(root, "src/setup")) ? "src" : "dist")
/** The libraries that affect every run. */
const libraries = ["effect", "fast-check"]

interface Package {
  readonly name: string
  readonly version: string
}

export const versionIn = (path: string): string => {
  const { name, version } = createRequire(import.meta.url)(path) as Package
  return `${name} ${version}`
}

/** The package.json of the installed package that contains a file, if there is one. */
export const manifestOf = (path: string): string | undefined => {
  const [folder] = /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/.exec(path) ?? []
  const manifest = folder && join(folder, "package.json")
  // Generated code, such as Prisma's client, may have none.
  return manifest !== undefined && existsSync(manifest) ? manifest : undefined
}

/** The text to hash for a module: the source of a user's file, or the name and version of a package. */
const fingerprintOf = (url: string): string => {
  if (!url.startsWith("file:")) return url
  const path = fileURLToPath(url)
  const manifest = manifestOf(path)
  return manifest === undefined ? decodeText(readBytes(path)) : versionIn(manifest)
}

/** Hashes Snowglobe, its libraries, the `--load` files and the programs that they name into 12 hex digits. The paths of the files do not affect the hash. */
export const codeHash = (load: readonly string[]): string => {
  const sources = readdirSync(ownRoot, { recursive: true, encoding: "utf8" })
    .filter((name) => /\.[jt]sx?$/.test(name))
    .sort()
  const loaded = load.flatMap((file) => importedBy(pathToFileURL(realpathSync(file)).href))
  const parts = [
    ...libraries.map((name) => versionIn(`${name}/package.json`)),
    ...sources.map((name) => decodeText(readBytes(join(ownRoot, name)))),
    ...[...new Set(loaded.map(fingerprintOf))].sort(),
  ]
  const hash = createHash("sha256")
  for (const part of parts) hash.update(part).update("\0")
  return hash.digest("hex").slice(0, 12)
}
