/**
 * `npm run generate -- site FOLDER [SYSTEM]` writes the course as a static site, which also works from `file://`. With SYSTEM, the site has only
 * the lessons and scenarios of that system.
 */
import { mkdirSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { scenarios } from "#systems"
import { usageError } from "../arguments.ts"
import { siteFiles } from "./site.ts"

const [folder = usageError("a folder is missing: npm run generate -- site public"), system] = process.argv.slice(2)
const selected = scenarios.filter(({ name }) => system === undefined || name.startsWith(`${system}/`))
if (selected.length === 0) usageError(`there is no scenario of ${system}`)

// Stack traces slow simulations down, and no page shows one.
Error.stackTraceLimit = 0

try {
  for await (const { path, contents } of siteFiles(selected)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), contents)
    process.stdout.write(`${path}  ${Math.ceil(contents.length / 1000)} kB\n`)
  }
  process.stdout.write(`Open ${join(folder, "index.html")} in a browser.\n`)
} catch (error) {
  // A dead link and a folder that is not writable both end here.
  process.stderr.write(`${error instanceof Error ? error.message : error}\n`)
  process.exitCode = 3
}
