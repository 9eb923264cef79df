/** Installs the packages of this folder. Only tests with the tag `thorough` may call it, because they take 400 MB. */
import { execFileSync } from "node:child_process"
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync } from "node:fs"
import { join } from "node:path"
import { setTimeout } from "node:timers/promises"

/** The folder whose `node_modules` has the packages. A program finds them if it is in a folder below it. */
export const setupsFolder = import.meta.dirname

type Lock = Readonly<Record<string, { readonly version?: string; readonly optional?: boolean }>>

const packagesIn = (lock: string): Lock => {
  const file = join(setupsFolder, lock)
  return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")).packages : {}
}

/** npm writes its hidden lock file when an install has finished. */
const isInstalled = (): boolean => {
  const installed = packagesIn("node_modules/.package-lock.json")
  return Object.entries(packagesIn("package-lock.json")).every(
    ([folder, { version, optional }]) => folder === "" || optional || installed[folder]?.version === version,
  )
}

/** Test files run in parallel, and only one of them may install. */
const lock = join(setupsFolder, "../../node_modules/.installing-setups")
const maxWaitSeconds = 600

/** Runs `npm ci` if necessary, and links this clone as the package `snowglobe`. */
export const installSetups = async (): Promise<void> => {
  for (let waited = 0; mkdirSync(lock, { recursive: true }) === undefined; waited++) {
    if (waited === maxWaitSeconds)
      throw new Error(`Another install has not finished. If none is running, delete ${lock}.`)
    await setTimeout(1000)
  }
  try {
    if (!isInstalled())
      execFileSync("npm", ["ci", "--prefer-offline", "--ignore-scripts", "--no-audit"], {
        cwd: setupsFolder,
        stdio: "pipe",
      })
    const link = join(setupsFolder, "node_modules/snowglobe")
    if (!existsSync(link)) symlinkSync("../../..", link)
  } finally {
    rmSync(lock, { recursive: true })
  }
}
