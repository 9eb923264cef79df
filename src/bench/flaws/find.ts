/**
 * Prints which run of a shake is the first to break each invariant, seed by seed, as JSON: `find.ts SCENARIO DESIGN RUNS SEED…`. Where the design
 * declares nothing broken, whatever breaks first ends the search. It is a process of its own, for it may be a copy of the sources that plays.
 */
import { playOfBatch, runOfBatch, variantsOf } from "#run"
import { scenarios } from "#scenarios"

const [asked = "", design = "{}", runs = "0", ...seeds] = process.argv.slice(2)
const scenario = scenarios.find(({ name }) => name === asked)
const [part] = Object.values(scenario?.parts ?? {})
if (scenario === undefined || part === undefined) throw new Error(`there is no scenario ${asked}`)
const declared = variantsOf(part.system).find((each) => JSON.stringify(each.design) === design)?.declared ?? {}
const broken = Object.keys(declared).filter((name) => declared[name] === "violated")
Error.stackTraceLimit = 0

const firstBroken = (seed: number): Readonly<Record<string, number>> => {
  const first: Record<string, number> = {}
  const isFound = () => (broken.length > 0 ? broken.every((name) => name in first) : Object.keys(first).length > 0)
  for (let nth = 0; nth < Number(runs) && !isFound(); nth++) {
    const { invariants } = playOfBatch(scenario, runOfBatch(scenario, { seed, design: JSON.parse(design) }, nth))
    for (const { name, verdict } of invariants) if (verdict === "violated") first[name] ??= nth
  }
  return first
}

process.stdout.write(JSON.stringify(seeds.map((seed) => firstBroken(Number(seed)))))
