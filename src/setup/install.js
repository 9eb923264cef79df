/** Runs `npm ci` before any command if node_modules does not match package-lock.json. It works on any Node that runs npm. */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, utimesSync } from "node:fs"
import { dirname, join } from "node:path"
import { setTimeout } from "node:timers/promises"
import { isWritable, root } from "./build.js"

/** The `[folder, package]` entries of a lock file, or none if it cannot be read. */
const versions = (lock) => {
  try {
    return Object.entries(JSON.parse(readFileSync(join(root, lock), "utf8")).packages)
  } catch {
    return []
  }
}

const isInstalled = () => {
  // npm writes this hidden lock file when an install has finished.
  const there = new Map(versions("node_modules/.package-lock.json").map(([folder, { version }]) => [folder, version]))
  return versions("package-lock.json").every(
    ([folder, { version, optional }]) => folder === "" || optional === true || there.get(folder) === version,
  )
}

/** A folder that exists during an install. Its holder touches it every second, so an older one was left by a killed process. */
const lock = join(root, ".snowglobe/installing")
const staleAfterMillis = 15_000

const lockAge = () => Date.now() - (statSync(lock, { throwIfNoEntry: false })?.mtimeMs ?? Number.NaN)

const tryLock = () => {
  if (lockAge() >= staleAfterMillis) rmSync(lock, { recursive: true, force: true })
  mkdirSync(dirname(lock), { recursive: true })
  try {
    mkdirSync(lock)
    return true
  } catch (error) {
    if (error.code === "EEXIST") return false
    throw error
  }
}

/** Returns npm's exit code. */
const install = async () => {
  console.error("snowglobe: installing dependencies (npm ci) …")
  const { npm_execpath: npm = "" } = process.env
  const options = { cwd: root, stdio: ["inherit", 2, 2] }
  // On Windows, `npm` is a batch file, which only a shell can start.
  const spawnFromPath = () =>
    process.platform === "win32" ? spawn("npm ci", { ...options, shell: true }) : spawn("npm", ["ci"], options)
  const child = npm.endsWith("npm-cli.js") ? spawn(process.execPath, [npm, "ci"], options) : spawnFromPath()
  // Kill npm on a signal. Otherwise it keeps running for a while, and interferes with the next install.
  const signals = ["SIGINT", "SIGTERM", "SIGHUP"]
  const kill = () => child.kill("SIGKILL")
  for (const signal of signals) process.on(signal, kill)
  const touch = setInterval(() => utimesSync(lock, new Date(), new Date()), 1000)
  const [code] = await once(child, "exit").catch(() => {
    console.error(`snowglobe: cannot start npm; install it, and run npm install in ${root}`)
    return [3]
  })
  clearInterval(touch)
  for (const signal of signals) process.off(signal, kill)
  return code ?? 130
}

for (let hasWaited = false; lockAge() < staleAfterMillis || !isInstalled(); hasWaited = true) {
  if (!isInstalled() && !isWritable()) {
    console.error(
      `snowglobe: the dependencies are missing, and you cannot write to ${root}; its owner must run npm install there`,
    )
    process.exit(3)
  }
  if (isWritable() && tryLock()) {
    const code = isInstalled() ? 0 : await install()
    rmSync(lock, { recursive: true, force: true })
    if (code !== 0) process.exit(code)
    break
  }
  if (!hasWaited) console.error("snowglobe: waiting for another command, which is installing the dependencies …")
  await setTimeout(250)
}

const [major, minor] = process.versions.node.split(".").map(Number)
const hasOwnNode = ["node", "node.exe"].some((name) => existsSync(join(root, "node_modules/node/bin", name)))
if (!hasOwnNode && (major < 22 || (major === 22 && minor < 19))) {
  console.error(
    `snowglobe: needs Node 22.19 or newer, and npm has skipped the script that fetches the clone's own, as it does with ignore-scripts; run npm rebuild node --ignore-scripts=false in ${root}`,
  )
  process.exit(3)
}
