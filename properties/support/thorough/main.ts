/**
 * `npm run thorough -- [--for 30m] [--seed N] [FILTER…]` looks for bugs until its time budget is used up.
 *
 * One process searches all systems (systems.test.ts), and another installs the package beside the newest dependencies. The
 * remaining time goes to the tests of both tiers, in random order, with new seeds and 10 times as many runs.
 */
import type { ChildProcess } from "node:child_process"
import { subscribe } from "node:diagnostics_channel"
import { readFileSync } from "node:fs"
import { availableParallelism } from "node:os"
import { fileURLToPath } from "node:url"
import { parseArgs } from "node:util"
import * as Result from "effect/Result"
import { BaseSequencer, createVitest, type Reporter, type TestCase, type TestSpecification } from "vitest/node"
import { parseTime } from "#run"
import { parseSeed, validSeeds } from "./seed.ts"

const usage = (problem: string): never => {
  console.error(`thorough: ${problem}. Usage: npm run thorough -- [--for 30m] [--seed N] [FILTER…]`)
  process.exit(3)
}

const options = { for: { type: "string", default: "30m" }, seed: { type: "string" } } as const
const parsed = Result.try(() => parseArgs({ options, allowPositionals: true }))
const { values, positionals } = Result.getOrElse(parsed, (error) =>
  usage((error as Error).message.split(". ")[0] ?? ""),
)
const budget = (parseTime(values.for) ?? usage(`--for ${values.for} is not a duration`)) / 1000
if (budget < 60_000) usage(`--for ${values.for} is too short; the minimum is 1m`)
const seed = parseSeed(values.seed ?? "random") ?? usage(`--seed ${values.seed} is not ${validSeeds}`)

/** No test starts in the last part of the budget, so that the running ones can finish. */
const reserve = Math.min(budget / 4, 180_000)
const workers = Math.max(2, availableParallelism())
/** The time limit of one test file. Most files need less, so there is time for all of them. */
const millisPerFile = positionals.length > 0 ? budget : ((workers - 1) * budget) / 150
process.env.SNOWGLOBE_THOROUGH = String(seed)
process.env.SNOWGLOBE_TIME_BUDGET = JSON.stringify({ lastStart: Date.now() + budget - reserve, millisPerFile })
const { isPriority, isSpecification, shuffled } = await import("./scale.ts")

/** The specifications, and files with tests that run nowhere else, come before the rest, which the time may not reach. */
const rank = ({ moduleId }: TestSpecification): number => {
  if (isPriority(moduleId)) return 0
  if (isSpecification(moduleId)) return 1
  return /"thorough"|\bsample\(/.test(readFileSync(moduleId, "utf8")) ? 1 : 2
}

class PriorityFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const all = shuffled(files.toSorted((a, b) => a.moduleId.localeCompare(b.moduleId)))
    return all.toSorted((a, b) => rank(a) - rank(b))
  }
}

const running = new Set<TestCase>()
const covered: string[] = []
let skipped = 0
const coverage: Reporter = {
  onTestCaseReady: (test) => void running.add(test),
  onTestCaseResult: (test) => {
    running.delete(test)
    const result = test.result()
    if (result.state === "skipped" && result.note !== undefined) skipped++
    covered.push(...[test.meta().covered ?? []].flat())
  },
}

const children: ChildProcess[] = []
subscribe("child_process", (message) => children.push((message as { readonly process: ChildProcess }).process))

console.log(`Testing for ${values.for} with --seed ${seed}.`)
const path = (file: string) => fileURLToPath(new URL(file, import.meta.url))
const vitest = await createVitest({
  config: path("../../vitest.config.ts"),
  watch: false,
  maxWorkers: workers,
  reporters: ["default", coverage],
  setupFiles: [path("../setup.ts"), path("budget.ts")],
  sequence: { sequencer: PriorityFirst, shuffle: { tests: true }, seed },
  testTimeout: budget,
  hookTimeout: budget,
})

const finish = (): never => {
  const unfinished = [...running].map(
    ({ module, fullName }) => `Not finished: ${module.relativeModuleId} > ${fullName}`,
  )
  console.log(
    [...covered, ...unfinished, `${skipped} tests were skipped for lack of time. The seed was ${seed}.`].join("\n"),
  )
  const failed =
    vitest.state.getCountOfFailedTests() > 0 || [...running].some(({ module }) => isPriority(module.moduleId))
  return process.exit(failed ? 1 : process.exitCode)
}

// A synchronous test cannot be interrupted, so the processes that still run one are killed.
setTimeout(() => {
  for (const worker of children) worker.kill("SIGKILL")
  finish()
}, budget)

await vitest.start(positionals)
await vitest.close()
finish()
