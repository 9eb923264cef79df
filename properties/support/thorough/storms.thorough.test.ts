/** Searches every correct scenario, and the fix of every flawed one, for bugs with a new seed. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { type BatchOptions, checkRange, sizeOfBatch } from "#search"
import { drawValues, type Scenario } from "#simulator/run"
import { scenarios } from "#systems"
import { isLong, isMain, seed } from "./scale.ts"

const hasFlawedDesign = ({ system, design }: Scenario): boolean =>
  Object.entries(design).some(([choice, value]) => system.designs[choice]?.values[value]?.breaks.length)

const isCorrect = (scenario: Scenario): boolean => scenario.expects === "holds" && !hasFlawedDesign(scenario)

/** Runs one input of a batch. A failure names the command that finds it again. */
const expectToHold = (scenario: Scenario, batch: BatchOptions, nth: number): void => {
  const runs = batch.every === undefined ? `--runs ${nth + 1}` : `--every ${batch.every}`
  const design = Object.entries(batch.design ?? {}).map(([choice, value]) => ` --design ${choice}=${value}`)
  const command = `npx snowglobe shake ${scenario.name}${design.join("")} --seed ${batch.seed} ${runs}`
  expect(checkRange(scenario, batch, nth, nth + 1).findings, command).toEqual([])
}

const runsOf = (name: string): number => {
  if (!name.endsWith("/storm")) return 5
  if (isLong(name)) return 30
  return isMain(name) ? 300 : 100
}

for (const scenario of scenarios.filter(isCorrect))
  describe(scenario.name, () => {
    const runs = runsOf(scenario.name)

    it(`holds in ${runs} runs with random and targeted faults`, () => {
      for (let nth = 0; nth < runs; nth++) expectToHold(scenario, { seed }, nth)
    })

    it.for(["crash", "drop"] as const)("holds with one %s at a random step of its script", (every) => {
      const batch = { seed, every }
      const steps = fc.noBias(fc.nat((sizeOfBatch(scenario, batch) ?? 1) - 1))
      for (const nth of drawValues(steps, { seed, numRuns: Math.ceil(runs / 20) })) expectToHold(scenario, batch, nth)
    })
  })

for (const scenario of scenarios.filter(hasFlawedDesign))
  it(`${scenario.name} holds under its system's default design`, () => {
    const chosen = Object.entries(scenario.system.designs).filter(([choice]) => choice in scenario.design)
    const design = Object.fromEntries(chosen.map(([choice, values]) => [choice, values.default]))
    const runs = isLong(scenario.name) ? 8 : 20
    for (let nth = 0; nth < runs; nth++) expectToHold(scenario, { seed, design }, nth)
  })
