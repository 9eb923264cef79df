/** The child process of `search`: it reads a `Search` from its argument, and prints a `SearchResult` as JSON. */
import { enableCompileCache, registerHooks } from "node:module"
import { mutatedSource, type Search, type SearchResult, urlOf } from "./mutant.ts"

const { scenario: name, mutant, runs, ...batch } = JSON.parse(process.argv[2] ?? "") as Search

// The cache compares source texts, so it never serves a mutated module in place of the original.
enableCompileCache()
if (mutant !== undefined) {
  const { href } = urlOf(mutant)
  const source = mutatedSource(mutant)
  registerHooks({
    load: (url, context, next) => (url === href ? { ...next(url, context), source } : next(url, context)),
  })
}
const { sweep } = await import("#explore")
const { scenarios } = await import("#scenarios")

const scenario = scenarios.find((each) => each.name === name)
if (scenario === undefined) throw new Error(`there is no scenario ${name}`)
Error.stackTraceLimit = 0
const before = process.cpuUsage()
const [first] = sweep(scenario, batch, 0, runs).findings
const { user, system } = process.cpuUsage(before)
const result: SearchResult = {
  ...(first?._tag === "violation" && { found: { run: first.run + 1, invariant: first.invariant } }),
  ...(first?._tag === "defect" && { error: first.line }),
  cpuSeconds: (user + system) / 1e6,
}
process.stdout.write(JSON.stringify(result))
