/** The folder of the demos that test packages from npm, which has its own lock file. */
import { execFileSync } from "node:child_process"
import { existsSync } from "node:fs"
import { join } from "node:path"

/** Installs the demos' packages if they are missing, and returns the path of a file or folder among the demos. */
export const realPackage = (path: string): string => {
  const folder = join(import.meta.dirname, "../../demos/real-packages")
  if (!existsSync(join(folder, "node_modules")))
    execFileSync("npm", ["ci", "--prefer-offline", "--ignore-scripts", "--no-audit"], { cwd: folder, stdio: "pipe" })
  return join(folder, path)
}
