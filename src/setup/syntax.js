/** Finds a syntax error before anything runs. Otherwise it would surface only when a worker, or an open terminal UI, loads its file. */
import { readFileSync } from "node:fs"
import { parseSync } from "rolldown/utils"
import { changedFiles, root } from "./build.js"

/** Parses the files that have changed since the last build. At the first error, prints its file and line, and exits with code 3. */
export const checkSyntax = () => {
  for (const file of changedFiles().filter((name) => /\.tsx?$/.test(name))) {
    const text = readFileSync(root + file, "utf8")
    const [error] = parseSync(file, text, { showSemanticErrors: true }).errors
    if (error === undefined) continue
    // An earlier label points to context, such as the bracket that was never closed.
    const offset = Math.max(0, ...error.labels.map(({ start }) => start))
    const line = text.slice(0, offset).split("\n").length
    console.error(`snowglobe: syntax error at ${file}:${line}: ${error.message}`)
    process.exit(3)
  }
}
