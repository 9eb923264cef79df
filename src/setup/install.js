/** Before `npm start` and `npm test`: installs what package-lock.json names, unless it is there. Any Node that npm runs on can run this. */
import { spawn } from "node:child_process"
import { readFileSync } from "node:fs"

/** The versions of all packages, by their folders. */
const versions = (lock) => {
  try {
    return Object.entries(JSON.parse(readFileSync(new URL(`../../${lock}`, import.meta.url), "utf8")).packages)
  } catch {
    return []
  }
}

// npm writes the second one when it has installed everything.
const there = new Map(versions("node_modules/.package-lock.json").map(([folder, { version }]) => [folder, version]))
const isThere = ([folder, { version, optional }]) => folder === "" || optional === true || there.get(folder) === version
if (!versions("package-lock.json").every(isThere)) {
  console.error("snowglobe: installing dependencies (npm ci) …")
  const { npm_execpath: npm } = process.env
  const [command, ...args] = npm === undefined ? ["npm", "ci"] : [process.execPath, npm, "ci"]
  const child = spawn(command, args, { stdio: "inherit" })
  // Left alone, npm goes on for a while, and would be in the way of the next try.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => child.kill("SIGKILL"))
  child.on("exit", (code) => {
    process.exitCode = code ?? 130
  })
}
