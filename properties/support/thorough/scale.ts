/** Scales the tests. `SNOWGLOBE_THOROUGH=SEED` gives them that seed and 10 times as many runs. `npm run thorough` sets it. */
import * as fc from "fast-check"
import { drawValues } from "../../../src/simulator/run/sample-arbitrary.ts"

const givenSeed = process.env.SNOWGLOBE_THOROUGH

export const isThorough = givenSeed !== undefined
/** The budgets of the slow files are for their usual number of runs, and for Linux. Elsewhere, some tests poll by starting `ps`. */
export const hasBudgets = !isThorough && process.platform === "linux"
/** The fast and the slow tests always use seed 1, so a new failure in them comes from a change to the code. */
export const seed = Number(givenSeed ?? 1)

/** The number of runs of a property: 10 times as many in a thorough test. */
export const runs = (baseline: number): number => (isThorough ? 10 * baseline : baseline)

/** Whether a scenario simulates minutes or days, which makes its runs expensive. */
export const isLong = (name: string): boolean => /^(backup|fleet|monitoring)\//.test(name)

/** Whether a scenario belongs to one of the six main systems, which CI checks more closely than the others. */
export const isMain = (name: string): boolean => /^(replication|ring|dynamo|queue|projection|geodns)\//.test(name)

/** The elements in an order that depends on the seed. */
export const shuffled = <A>(all: readonly A[]): readonly A[] =>
  drawValues(fc.shuffledSubarray([...all], { minLength: all.length }), { seed, numRuns: 1 })[0] ?? []

/** One input in `every`, for a property that has too many to try. The seed decides which, and seed 1 starts with the first. */
export const rotating = <A>(all: readonly A[], every: number): readonly A[] =>
  all.filter((_, nth) => (nth + 1) % every === seed % every)

/** One case in `every`, starting with the first. A thorough test gets all cases, so the file must be in `repeatedFiles`. */
export const sample = <A>(all: readonly A[], every: number): readonly A[] => (isThorough ? all : rotating(all, every))
