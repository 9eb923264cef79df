/**
 * The random inputs of a batch. Run 0 is the script, and run i comes from the scenario's arbitrary. Each input depends
 * only on the seed and i, so any process can generate any run.
 */

import { hashText, randomBits } from "#simulator/kernel"
import { drawValues, type Input, type Scenario } from "#simulator/run"

const stream = hashText("run")

/** The fast-check seed of a run. */
const seedOfRun = (seed: number, run: number): number => randomBits(seed, stream, run) | 0

/** The input of a run, before a design is applied. */
export const inputOfRun = (scenario: Scenario, seed: number, run: number): Input =>
  run === 0
    ? scenario.script(seed)
    : (drawValues(scenario.inputs, { seed: seedOfRun(seed, run), numRuns: 1 })[0] as Input)

/** The parameters of a random input that vary from run to run. */
export const variedIn = ({ fixed = {} }: Scenario, { size }: Input): readonly string[] =>
  Object.keys(size).filter((name) => !Object.hasOwn(fixed, name))

/** The number of cached inputs per scenario, enough for a row of a default matrix. */
const maxCached = 300
const cache = new WeakMap<Scenario, { readonly seed: number; readonly inputs: Input[] }>()

/** `inputOfRun` with a cache, for callers that repeat a batch under several designs. */
export const cachedInputOfRun = (scenario: Scenario, seed: number, run: number): Input => {
  if (run >= maxCached) return inputOfRun(scenario, seed, run)
  let batch = cache.get(scenario)
  if (batch?.seed !== seed) {
    batch = { seed, inputs: [] }
    cache.set(scenario, batch)
  }
  batch.inputs[run] ??= inputOfRun(scenario, seed, run)
  return batch.inputs[run]
}
