/** A name for all the code that runs depend on: who has the same one plays the same runs. */
import { createHash } from "node:crypto"
import { existsSync, readdirSync, readFileSync, realpathSync } from "node:fs"
import { createRequire } from "node:module"
import { join } from "node:path"
import { fileURLToPath, pathToFileURL } from "node:url"
import { importedBy } from "./load/imports.ts"

const root = fileURLToPath(new URL("../..", import.meta.url))
/** A clone has its sources, and what is compiled from them may be older. */
const own = join(root, existsSync(join(root, "src/index.ts")) ? "src" : "dist")
/** The libraries that have a part in every run. */
const libraries = ["effect", "fast-check"]

interface Package {
  readonly name: string
  readonly version: string
}

const versionIn = (path: string): string => {
  const { name, version } = createRequire(import.meta.url)(path) as Package
  return `${name} ${version}`
}

/** What a file of somebody's own consists of; a package is known by its version. */
const textOf = (url: string): string => {
  if (!url.startsWith("file:")) return url
  const path = fileURLToPath(url)
  const [folder] = /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/.exec(path) ?? []
  return folder === undefined ? readFileSync(path, "utf8") : versionIn(join(folder, "package.json"))
}

/** The name of this code together with files that were loaded, wherever they lie. */
export const codeOf = (load: readonly string[]): string => {
  const sources = readdirSync(own, { recursive: true, encoding: "utf8" })
    .filter((name) => /\.[jt]sx?$/.test(name))
    .sort()
  const brought = load.flatMap((file) => importedBy(pathToFileURL(realpathSync(file)).href))
  const parts = [
    ...libraries.map((name) => versionIn(`${name}/package.json`)),
    ...sources.map((name) => readFileSync(join(own, name), "utf8")),
    ...[...new Set(brought.map(textOf))].sort(),
  ]
  const hash = createHash("sha256")
  for (const part of parts) hash.update(part).update("\0")
  return hash.digest("hex").slice(0, 12)
}
