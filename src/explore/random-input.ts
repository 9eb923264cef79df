/**
 * The inputs of a shake. Run 0 is the scenario's story, run i what its arbitrary draws from a seed of run i's own: a function
 * of (seed, i) alone, so that any process can play any run, in any order.
 */

import { drawValues, type Input, type Scenario } from "#run"
import { draw, hashText } from "#sim"

const stream = hashText("run")

/** The seed that fast-check draws run i from. */
const seedOfRun = (seed: number, run: number): number => draw(seed, stream, run) | 0

/** The input of run i under a seed, before a design is applied. */
export const inputOfRun = (scenario: Scenario, seed: number, run: number): Input =>
  run === 0
    ? scenario.story(seed)
    : (drawValues(scenario.inputs, { seed: seedOfRun(seed, run), numRuns: 1 })[0] as Input)

/** The parameters of a random input that vary from run to run. */
export const variedIn = ({ fixed = {} }: Scenario, { size }: Input): readonly string[] =>
  Object.keys(size).filter((name) => !Object.hasOwn(fixed, name))

/** As many inputs of a batch are kept: those of every row of an ordinary matrix. */
const maxCached = 300
const cache = new WeakMap<Scenario, { readonly seed: number; readonly inputs: Input[] }>()

/** The same, for those who play a batch again and again, under other designs: it is drawn once. */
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
