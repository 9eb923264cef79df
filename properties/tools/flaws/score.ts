/**
 * The mutation score: how many small bugs `shake` finds, in which run, and at what cost.
 *
 *     npm run flaws -- --mutants|--designs [--only SYSTEM]... [--kind blatant|subtle] [--match REGEXP] [--runs 400] [--seeds 1]
 *                      [--first-seed 1] [--jobs N] [--shrink]
 *
 * `--designs` measures the flawed designs instead of the mutants. `--shrink` also prints each minimal counterexample.
 * The exit code is 1 if a blatant mutant survives 100 runs.
 */
import { availableParallelism } from "node:os"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import * as Stream from "effect/Stream"
import { matrixRowsOf } from "#search"
import { spellDesign } from "#simulator/kit"
import type { AnySystem } from "#simulator/run"
import { systems } from "#systems"
import { parseArguments, patternOf, positive, usageError } from "../arguments.ts"
import { blatantRuns, type Search, type SearchResult, search, searchFor } from "./mutant.ts"
import { mutantsOf } from "./mutants.ts"

const options = {
  only: { type: "string", multiple: true },
  kind: { type: "string" },
  match: { type: "string", default: "" },
  runs: { type: "string", default: "400" },
  seeds: { type: "string", default: "1" },
  jobs: { type: "string", default: String(availableParallelism()) },
  "first-seed": { type: "string", default: "1" },
  shrink: { type: "boolean", default: false },
  designs: { type: "boolean", default: false },
  mutants: { type: "boolean", default: false },
} as const

const flags = parseArguments({ options }).values

const runs = positive("runs", flags.runs)
const firstSeed = positive("first-seed", flags["first-seed"])
const seeds = Array.from({ length: positive("seeds", flags.seeds) }, (_, nth) => firstSeed + nth)
const pattern = patternOf("match", flags.match)

/** A bug to search for: a mutant, or a flawed design. */
interface Flaw {
  readonly system: string
  readonly kind: string
  readonly description: string
  readonly search: (seed: number) => Search
}

const readMutants = (system: string) =>
  Result.getOrElse(
    Result.try(() => mutantsOf(system)),
    (error) => usageError((error as Error).message),
  )

const mutantFlaws = systems.flatMap(({ name: system }) =>
  readMutants(system).map((mutant): Flaw => {
    const { kind, description } = mutant
    return {
      system,
      kind,
      description,
      search: (seed) => searchFor(system, mutant, seed, kind === "blatant" ? blatantRuns : runs),
    }
  }),
)

/** The search gets no hint, so it checks all invariants. Only a violation that the design declares counts. */
const designFlawsOf = (system: AnySystem) =>
  matrixRowsOf(system).flatMap(({ design, declared }): readonly Flaw[] => {
    const breaks = Object.keys(declared).filter((invariant) => declared[invariant] === "violated")
    const search = (seed: number) => ({ scenario: `${system.name}/storm`, design, wanted: breaks, seed, runs })
    return breaks.length === 0
      ? []
      : [{ system: system.name, kind: "design", description: spellDesign(design), search }]
  })

const flaws = (flags.designs ? systems.flatMap(designFlawsOf) : mutantFlaws).filter(
  ({ system, kind, description }) =>
    (flags.only?.includes(system) ?? true) && kind === (flags.kind ?? kind) && pattern.test(description),
)
if (flaws.length === 0)
  usageError("no mutant matches; --only takes a system's name, and --kind takes blatant or subtle")

const row = (kind: string, run: string, cpu: string, what: string): string =>
  `${kind.padEnd(8)}${run.padStart(Math.max(8, 5 * seeds.length))}${cpu.padStart(9)}  ${what}`

const format = ({ system, kind, description }: Flaw, results: readonly SearchResult[]): string => {
  const cpu = results.reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0) / results.length
  const by = new Set(
    results.map(({ found, error }) => found?.invariant ?? (error === undefined ? "SURVIVED" : `ERROR: ${error}`)),
  )
  const inRuns = results.map(({ found }) => String(found?.run ?? "–").padStart(5)).join("")
  const counterexamples = results.flatMap(({ shrunk }) =>
    shrunk === undefined ? [] : row("", "", "", `${shrunk.faults} faults + ${shrunk.calls} calls: ${shrunk.token}`),
  )
  const summary = row(kind, inRuns, `${cpu.toFixed(1)} s`, `${system}: ${description} → ${[...by].join(", ")}`)
  return [summary, ...counterexamples].join("\n")
}

console.log(row("kind", "in run", "CPU", "bug → violated invariant"))
// Each system gets one process.
const groups = Map.groupBy(flaws, ({ system }) => system)
const shrinks = flags.shrink
const measured = await Stream.fromIterable(groups.values()).pipe(
  Stream.mapEffect(
    (group) =>
      Effect.promise(async () => {
        const all = await search(group.flatMap((flaw) => seeds.map((seed) => ({ ...flaw.search(seed), shrinks }))))
        return group.map((flaw, nth) => ({ flaw, results: all.slice(nth * seeds.length, (nth + 1) * seeds.length) }))
      }),
    { concurrency: positive("jobs", flags.jobs) },
  ),
  Stream.flattenIterable,
  Stream.tap(({ flaw, results }) => Effect.sync(() => console.log(format(flaw, results)))),
  Stream.runCollect,
  Effect.runPromise,
)

console.log()
for (const [kind, some] of Map.groupBy(measured, ({ flaw }) => flaw.kind)) {
  const results = some.flatMap((each) => each.results)
  const found = results.filter((each) => each.found !== undefined).length
  console.log(`${kind}: ${found} of ${results.length} found within ${kind === "blatant" ? blatantRuns : runs} runs`)
  const always = some.filter((each) => each.results.every(({ found }) => found !== undefined)).length
  if (seeds.length > 1) console.log(`${kind}: ${always} of ${some.length} bugs found under all ${seeds.length} seeds`)
  if (kind === "blatant" && found < results.length) process.exitCode = 1
}
