/**
 * Whole runs of the replicated log, with invariants checked. The inputs are generated once from a fixed seed, like those of `shake`
 * but with a fixed cluster size. A pass runs each input once.
 */

import {
  defaultStormOptions,
  drawValues,
  type Input,
  type RunOptions,
  run,
  type Scenario,
  type StormOptions,
  storm,
} from "#run"
import { scenarios } from "#scenarios"
import { inBatch } from "#sim"
import { assertCount, type Workload } from "../measure.ts"

const original = scenarios.find(({ name }) => name === "replication/storm") as Scenario

const resized = (size: Readonly<globalThis.Record<string, number>>): Scenario => ({
  ...original,
  parts: Object.fromEntries(
    Object.entries(original.parts).map(([as, part]) => [as, { ...part, parameters: { ...part.parameters, ...size } }]),
  ),
})

/** The options of `snowglobe run`, which records everything, and those of `shake`, which records only what it needs. */
export const runOptions: RunOptions = { keep: "everything" }
export const shakeOptions: RunOptions = { keep: "nothing", digest: false, metrics: false, stopAtViolation: true }

export interface Passes {
  readonly scenario: Scenario
  readonly inputs: readonly Input[]
}

const drawPasses = (
  size: { readonly nodes: number; readonly clients: number },
  options: StormOptions,
  runs: number,
): Passes => {
  const scenario = resized({ ...size, keys: 4, apply: 0 })
  return { scenario, inputs: drawValues(storm(scenario, options), { seed: 1, numRuns: runs }) }
}

/** Random runs with 5 nodes and 4 clients. */
export const largeRuns = (runs: number): Passes =>
  drawPasses({ nodes: 5, clients: 4 }, { ...defaultStormOptions, parameters: [] }, runs)

/** Random runs with 3 nodes, 2 clients and 50 operations in 5 virtual seconds, which include the recovery phase. */
export const smallRuns = (runs: number): Passes => {
  const operations = 50
  const options = { ...defaultStormOptions, millis: 4800, operations: operations * 3, parameters: [] }
  const { scenario, inputs } = drawPasses({ nodes: 3, clients: 2 }, options, runs * 3 + 8)
  const enough = inputs.filter((input) => input.operations.length >= operations).slice(0, runs)
  assertCount("small runs", enough.length, runs)
  return {
    scenario,
    inputs: enough.map((input) => ({ ...input, operations: input.operations.slice(0, operations) })),
  }
}

export const withoutFaults = ({ scenario, inputs }: Passes): Passes => ({
  scenario,
  inputs: inputs.map((input) => ({ ...input, faults: [] })),
})

const errorOutcomes = ["quiescent", "budget", "escape", "defect"]

/** A workload that runs all the inputs. Its cost is reported per run or per virtual second. */
export const passes = (
  name: string,
  { scenario, inputs }: Passes,
  options: RunOptions,
  per: "run" | "virtual second",
): Workload => ({
  name,
  run: (size) => {
    return inBatch(() => {
      let micros = 0
      for (let pass = 0; pass < size; pass++) {
        for (const input of inputs) {
          const result = run(scenario, input, options)
          if (errorOutcomes.includes(result.outcome)) throw new Error(`A run ended ${result.outcome}: ${result.defect}`)
          micros += result.virtualMicros
        }
      }
      return per === "run" ? size * inputs.length : micros / 1_000_000
    })
  },
})
