/** Compiles the command if the sources have changed since the last build. */
import { spawnSync } from "node:child_process"
import { createHash } from "node:crypto"
import { accessSync, constants, existsSync, readdirSync, readFileSync, statSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"

export const root = fileURLToPath(new URL("../..", import.meta.url))
export const built = join(root, "dist")
/** The files in a build that record what `sources` and `contents` returned for it. */
export const [stamp, contentStamp] = ["sources", "contents"]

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

const dependencies = ["package-lock.json", "node_modules/effect/package.json", "node_modules/fast-check/package.json"]
const inputs = () => [...filesIn("src"), ...dependencies]

/** A fingerprint of the sources and the dependencies: each file's name, size and modification time. */
export const sources = () => inputs().map(fingerprintOf).join("\n")

/** A hash of the names and the contents of the same files. */
export const contents = () =>
  inputs()
    .reduce((hash, name) => hash.update(`${name}\0`).update(readFileSync(root + name)), createHash("sha256"))
    .digest("hex")

/** A stamp of the last build, if there is one. */
const readStamp = (name) => {
  const file = join(built, name)
  return existsSync(file) ? readFileSync(file, "utf8") : undefined
}

export const isBuiltOf = (wanted) => readStamp(stamp) === wanted

/** Undoing an edit or copying a clone changes only the times of files. Those are still compared first, because reading all files is slower. */
export const isUpToDate = () => isBuiltOf(sources()) || readStamp(contentStamp) === contents()

/** The files in `src` that are new or have changed since the last build. */
export const changedFiles = () => {
  const unchanged = new Set(readStamp(stamp)?.split("\n"))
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
  if (isUpToDate()) return
  if (!isWritable()) {
    const exists = existsSync(join(built, stamp))
    const problem = exists ? "the build is out of date" : "the command is not built"
    console.error(`snowglobe: ${problem}, and you cannot write to ${root}; its owner must run npm install there`)
    return exists ? undefined : process.exit(3)
  }
  console.error("snowglobe: compiling changed sources …")
  // Use a child process, because the compiler retains 600 MB and the terminal UI may stay open all day.
  const { status } = spawnSync(process.execPath, [join(root, "src/setup/compile.js")], { stdio: ["ignore", 2, 2] })
  if (status !== 0) process.exit(status ?? 130)
}
