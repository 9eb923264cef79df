/** Runs before every test file: it fixes fast-check's seed, measures the cost of the file and of each test, and enforces the file's budget. */
import * as fc from "fast-check"
import { afterAll, beforeEach, expect } from "vitest"
import { whyOverBudget } from "./cost/budgets.ts"
import { startMeter } from "./cost/meter.ts"
import { tierOf } from "./projects.ts"
import { hasBudgets, seed } from "./thorough/scale.ts"

// Each file starts with 100 runs for each property, also after a specification has changed that. `holds` would otherwise make up to 1,000.
fc.configureGlobal({ ...fc.readConfigureGlobal(), seed, numRuns: 100 })

// The tests compare the plain output of commands.
delete process.env.FORCE_COLOR

// Many tests expect `holds` to fail, and it announces each violation past the console. An unexpected one still gets its report.
const announcement = /^snowglobe: \S+ (violates \S+\.\n|is being shrunk)/
// A test whose title starts with "flawed" expects its property to fail, so the progress of its shrinking is no news either.
const shrinking = /^snowglobe: (a property of \S+ has failed|still shrinking)/
const isFlawedTest = () => /(^| > )flawed\b/.test(expect.getState().currentTestName ?? "")
const isExpected = (text: string) => announcement.test(text) || (shrinking.test(text) && isFlawedTest())
const { write } = Object.getPrototypeOf(process.stderr)
// A worker runs many files, and a later one must not remove the wrapper that the sandbox has added since.
if (process.stderr.write === write)
  process.stderr.write = (...args: unknown[]) => isExpected(String(args[0])) || write.apply(process.stderr, args)

beforeEach(({ task }) => {
  const costOfTest = startMeter()
  return () => {
    task.meta.cost = costOfTest()
  }
})

// The file has not been imported yet, so its cost includes loading.
const costOfFile = startMeter()
// biome-ignore lint/correctness/noEmptyPattern: vitest reads the names of fixtures from this pattern
afterAll(({}, file) => {
  const cost = costOfFile()
  file.meta.cost = cost
  const excess = hasBudgets && tierOf(file.name) === "slow" ? whyOverBudget(file.name, cost) : undefined
  if (excess !== undefined) throw new Error(excess)
})
