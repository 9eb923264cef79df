/**
 * Measures the hits per 100 runs of each hard bug, and compares them with rates.tsv. It needs Postgres, Redis
 * and the npm registry.
 *
 *     npm run flaws -- [--match REGEXP] [--jobs N] [--write]
 *
 * `--write` records the new rates. The exit code is 1 if a rate has fallen by more than chance explains.
 */
import { availableParallelism } from "node:os"
import * as Effect from "effect/Effect"
import * as Stream from "effect/Stream"
import { parseArguments, patternOf, positive, usageError } from "../arguments.ts"
import { hardBugs, measure } from "./hard-bugs.ts"
import { formatRate, hasFallen, meanChange, minHits, type Rate, recordedRates, recordRates } from "./rates.ts"

const options = {
  match: { type: "string", default: "" },
  jobs: { type: "string", default: String(availableParallelism()) },
  write: { type: "boolean", default: false },
} as const

const flags = parseArguments({ options }).values
const pattern = patternOf("match", flags.match)
const bugs = hardBugs.filter(({ name }) => pattern.test(name))
if (bugs.length === 0) usageError(`no bug matches "${flags.match}"; properties/tools/flaws/rates.tsv has their names`)

const recorded = new Map(recordedRates().map((rate) => [rate.name, rate]))

const row = (name: string, ...[before, now, hits, cpu, source]: readonly string[]): string =>
  `${name.padEnd(44)}${[before, now, hits, cpu].map((cell = "") => cell.padStart(9)).join("")}  ${source}`

console.log(row("hits per 100 runs", "recorded", "now", "hits", "CPU", "most hits"))
const measured = await Stream.fromIterable(bugs).pipe(
  Stream.mapEffect((bug) => Effect.promise(() => measure(bug)), { concurrency: positive("jobs", flags.jobs) }),
  Stream.tap((rate) =>
    Effect.sync(() => {
      const before = recorded.get(rate.name)
      const cells = [
        before ? formatRate(before) : "–",
        formatRate(rate),
        `${rate.hits}`,
        `${Math.round(rate.cpuSeconds)} s`,
      ]
      console.log(row(rate.name, ...cells, rate.bestSource))
    }),
  ),
  Stream.runCollect,
  Effect.runPromise,
)

const pairs = measured.flatMap((after): (readonly [Rate, Rate])[] => {
  const before = recorded.get(after.name)
  return before !== undefined && before.hits >= minHits ? [[before, after]] : []
})
const others = measured.filter((rate) => !pairs.some(([, after]) => after === rate)).map(({ name }) => name)
const fallen = pairs.filter(([before, after]) => hasFallen(before, after)).map(([{ name }]) => name)

console.log()
if (pairs.length > 0)
  console.log(
    `Bugs compared: ${pairs.length}. The geometric mean of their rates is ${meanChange(pairs).toFixed(2)}× the recorded one.`,
  )
if (others.length > 0)
  console.log(`These have fewer than ${minHits} recorded hits, and are not compared: ${others.join(", ")}.`)
if (fallen.length > 0) {
  console.log(`These have fallen by more than chance explains: ${fallen.join(", ")}.`)
  process.exitCode = 1
}
if (flags.write) {
  for (const rate of measured) recorded.set(rate.name, rate)
  recordRates(hardBugs.flatMap(({ name }) => recorded.get(name) ?? []))
  console.log("The rates are recorded. To update the READMEs, run: npm run generate -- docs demos/")
}
