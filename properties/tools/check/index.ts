/**
 * `npm run check [-- --changed [REF]] [--project AREA]… [OPTION OF VITEST…]` checks the types and the lint rules, and runs the slow tier.
 *
 * `tsx` starts it, because in a new clone the shell remembers the `node` that has run the install, which may be too old for TypeScript.
 */
import { spawnSync } from "node:child_process"
import { usageError } from "../arguments.ts"
import { root } from "./areas.ts"
import { planOf } from "./plan.ts"

const npm = process.env.npm_execpath ?? usageError("start this program with npm run check")

const runScript = (...args: readonly string[]): void => {
  const { status } = spawnSync(process.execPath, [npm, "run", ...args], { cwd: root, stdio: "inherit" })
  if (status !== 0) process.exit(status ?? 130)
}

const { line, vitestArgs } = planOf(process.argv.slice(2))
if (line !== undefined) console.log(line)
runScript("typecheck")
runScript("lint")
if (vitestArgs !== undefined) runScript("properties", "--", ...vitestArgs)
