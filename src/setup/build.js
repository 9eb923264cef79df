/** Compiles the command if the sources have changed since the last build. */
import { spawnSync } from "node:child_process"
import { accessSync, constants, existsSync, readdirSync, readFileSync, statSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"

export const root = fileURLToPath(new URL("../..", import.meta.url))
export const built = join(root, "dist")
/** The file in a build that records which sources it was built from. */
export const stamp = "sources"

/**
 * Lists the files in a folder recursively. Every command runs this, and Node's `recursive` option is slower.
 * Hidden files belong to editors, and a lock file of Emacs is even a broken link.
 */
const filesIn = (folder) =>
  readdirSync(root + folder, { withFileTypes: true })
    .filter(({ name }) => !name.startsWith("."))
    .flatMap((entry) => (entry.isDirectory() ? filesIn(`${folder}/${entry.name}`) : `${folder}/${entry.name}`))

const fingerprintOf = (name) => {
  const { mtimeMs, size } = statSync(root + name)
  return `${name} ${size} ${mtimeMs}`
}

/** A fingerprint of the sources and the dependencies: each file's name, size and modification time. */
export const sources = () =>
  [...filesIn("src"), "package-lock.json", "node_modules/effect/package.json", "node_modules/fast-check/package.json"]
    .map(fingerprintOf)
    .join("\n")

/** What `sources` returned for the last build, if there is one. */
const builtSources = () => {
  const file = join(built, stamp)
  return existsSync(file) ? readFileSync(file, "utf8") : undefined
}

export const isBuiltOf = (wanted) => builtSources() === wanted

/** The files in `src` that are new or have changed since the last build. */
export const changedFiles = () => {
  const unchanged = new Set(builtSources()?.split("\n"))
  return filesIn("src").filter((name) => !unchanged.has(fingerprintOf(name)))
}

export const isWritable = () => {
  try {
    accessSync(root, constants.W_OK)
    return true
  } catch {
    return false
  }
}

/** Builds if needed. If compiling fails, exits this process after the compiler has printed its errors. */
export const build = () => {
  if (isBuiltOf(sources())) return
  if (!isWritable()) {
    // Copying a clone, as into a container image, changes the times of its files.
    const exists = existsSync(join(built, stamp))
    const problem = exists ? "the build may be out of date" : "the command is not built"
    console.error(`snowglobe: ${problem}, and you cannot write to ${root}; its owner must run npm install there`)
    return exists ? undefined : process.exit(3)
  }
  console.error("snowglobe: compiling changed sources …")
  // Use a child process, because the compiler retains 600 MB and the terminal UI may stay open all day.
  const { status } = spawnSync(process.execPath, [join(root, "src/setup/compile.js")], { stdio: ["ignore", 2, 2] })
  if (status !== 0) process.exit(status ?? 130)
}
