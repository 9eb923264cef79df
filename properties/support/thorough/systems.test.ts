/**
 * Searches every system for bugs with a new seed. Each system gets an equal share of the time that `npm run thorough` has left,
 * and divides it between four checks.
 */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  type BatchOptions,
  checkMatrixRow,
  defaultMatrixRuns,
  matrixRowsOf,
  scriptsOfMatrixRow,
  sizeOfBatch,
  sweep,
} from "#explore"
import { drawValues, type Scenario } from "#run"
import { scenarios, systems } from "#scenarios"
import { hasBudget, millisLeft, seed, shuffled } from "./scale.ts"

/** A check yields the number of cases that it has just completed. It throws if it finds a bug. */
type Check = Iterator<number>

/** Whether a scenario uses no flawed design and is expected to hold. */
const isCorrect = ({ parts, expects }: Scenario): boolean =>
  expects === "holds" &&
  Object.values(parts).every(({ system, design = {} }) =>
    Object.entries(design).every(([choice, value]) => !system.designs[choice]?.values[value]?.breaks.length),
  )

/** Runs one input of a batch. A failure names the command that finds it again. */
const expectToHold = (scenario: Scenario, batch: BatchOptions, nth: number): number => {
  const runs = batch.every === undefined ? `--runs ${nth + 1}` : `--every ${batch.every}`
  const command = `npx snowglobe shake ${scenario.name} --seed ${batch.seed} ${runs}`
  expect(sweep(scenario, batch, nth, nth + 1).findings, command).toEqual([])
  return 1
}

/** Random and targeted faults, in each scenario in turn. */
function* randomRuns(among: readonly Scenario[]): Check {
  for (let nth = 0; among.length > 0; nth++) for (const scenario of among) yield expectToHold(scenario, { seed }, nth)
}

/** The script of each scenario with one crash or one lost message, at a random step. */
function* singleFaults(among: readonly Scenario[]): Check {
  const batches = among.flatMap((scenario) => (["crash", "drop"] as const).map((every) => ({ scenario, every })))
  for (let round = 0; ; round++) {
    for (const { scenario, every } of shuffled(batches)) {
      const batch = { seed: (seed + round) % 2 ** 31, every }
      const steps = fc.noBias(fc.nat((sizeOfBatch(scenario, batch) ?? 1) - 1))
      for (const nth of drawValues(steps, { seed: batch.seed, numRuns: 20 })) yield expectToHold(scenario, batch, nth)
    }
  }
}

const outOfTime = new Error("The system's share of the time is over.")

/** Each design violates the invariants that it declares, and the search finds no violation that its list lacks. */
function* designs(storm: Scenario | undefined, isOver: () => boolean): Check {
  const system = storm?.parts[""]?.system
  if (storm === undefined || system === undefined) return
  const onRun = () => {
    if (isOver()) throw outOfTime
  }
  for (const variant of shuffled(matrixRowsOf(system))) {
    const options = { runs: defaultMatrixRuns, known: scriptsOfMatrixRow(scenarios, storm, variant), onRun }
    const disagreements = (seed: number) => {
      const { cells, defect } = checkMatrixRow(storm, variant, { ...options, seed })
      expect(defect, `npx snowglobe matrix ${system.name} --seed ${seed}`).toBeUndefined()
      return cells.filter(
        ({ agrees, declared, observed }) => !agrees || (declared === "undeclared" && observed === "violated"),
      )
    }
    try {
      const found = disagreements(seed)
      const design = JSON.stringify(variant.design)
      const undeclared = found.filter(({ observed }) => observed === "violated")
      expect(undeclared, `${design} in npx snowglobe matrix ${system.name} --seed ${seed}`).toEqual([])
      // A new seed may miss a rare flaw. Seed 1 must find every declared one.
      if (found.length > 0)
        expect(disagreements(1), `${design} in npx snowglobe matrix ${system.name} --seed 1`).toEqual([])
    } catch (error) {
      if (error === outOfTime) return
      throw error
    }
    yield 1
  }
}

describe.runIf(hasBudget)("within its share of the time", { shuffle: false }, () => {
  it.for(systems.map((system, nth) => ({ system, name: system.name, left: systems.length - nth })))(
    "$name behaves as declared",
    ({ system, name, left }, { task }) => {
      const end = performance.now() + millisLeft() / left
      const isOver = () => performance.now() > end
      // A scenario with several parts belongs to the system after which it is named.
      const own = scenarios.filter((each) => (each.parts[""]?.system.name ?? each.name.split("/")[0]) === system.name)
      const storm = own.find((each) => each.name === `${name}/storm`)
      const correct = own.filter(isCorrect)
      const checks = Object.entries({
        "storm runs": randomRuns(correct.filter((each) => each === storm)),
        "runs of other scenarios": randomRuns(shuffled(correct.filter((each) => each !== storm))),
        "single faults": singleFaults(correct),
        designs: designs(storm, isOver),
      }).map(([unit, check]) => ({ unit, check, cases: 0, millis: 0, isDone: false }))
      expect(correct).not.toEqual([])

      // The check that has used the least time goes next. Each check gets one turn, however small the budget is.
      for (let turn = 0; turn < checks.length || !isOver(); turn++) {
        const next = checks.filter(({ isDone }) => !isDone).reduce((a, b) => (b.millis < a.millis ? b : a))
        const start = performance.now()
        const { done = false, value = 0 } = next.check.next()
        next.millis += performance.now() - start
        next.cases += value
        next.isDone = done
      }
      const covered = checks.filter(({ cases }) => cases > 0).map(({ unit, cases }) => `${cases} ${unit}`)
      task.meta.covered = `${name}: ${covered.join(", ")}`
    },
  )
})
