/** Has what the command runs compiled, unless that has been done since the sources changed last. */
import { spawnSync } from "node:child_process"
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"

export const root = fileURLToPath(new URL("../..", import.meta.url))
export const built = join(root, "dist")
/** In a build: which sources it was made of. */
export const stamp = "sources"

/** The files in a folder, however deep. Every command waits for this, and Node's own recursion is slower. */
const filesIn = (folder) =>
  readdirSync(root + folder, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? filesIn(`${folder}/${entry.name}`) : `${folder}/${entry.name}`,
  )

/** Changes whenever a source does, or what it is built with. */
export const sources = () =>
  [...filesIn("src"), "package-lock.json", "node_modules/effect/package.json", "node_modules/fast-check/package.json"]
    .map((name) => {
      const { mtimeMs, size } = statSync(root + name)
      return `${name} ${size} ${mtimeMs}\n`
    })
    .join("")

export const isBuiltOf = (wanted) => {
  const file = join(built, stamp)
  return existsSync(file) && readFileSync(file, "utf8") === wanted
}

/** Ends this process where they cannot be compiled; the compiler has said why. */
export const build = () => {
  if (isBuiltOf(sources())) return
  console.error("snowglobe: compiling changed sources …")
  // In a process of its own: the compiler keeps 600 MB, and a screen may stay open all day.
  const { status } = spawnSync(process.execPath, [join(root, "src/setup/compile.js")], { stdio: ["ignore", 2, 2] })
  if (status !== 0) process.exit(status ?? 130)
}
