/** `shake --queue`: others play the runs; what they find is shrunk here, in processes as ever. */
import * as Effect from "effect/Effect"
import { concluded } from "#explore"
import type { Scenario } from "#run"
import { codeOf } from "../code-hash.ts"
import { type Shaken, type Shaking, shakeInJobs } from "../pool/pool.ts"
import { type Aim, tellProgress } from "../output/progress.ts"
import { sweepByOthers } from "./coordinator.ts"
import type { Crew } from "./tables.ts"
import { tellCrew, tellFindings, watching } from "./watch.ts"

export const shakeByOthers = Effect.fnUntraced(function* (
  scenario: Scenario,
  shaking: Shaking,
  { url, runs, aim }: { readonly url: string; readonly runs: number; readonly aim: Aim },
) {
  const { batch, sum, load } = shaking
  const screen = watching()
  const startedAt = performance.now()
  let before: number | undefined
  const see = (crew: Crew) => {
    before ??= sum.tally.runs
    const progress = { tally: sum.tally, findings: sum.distinct.length, shrinks: 0, before }
    screen.write(
      `${scenario.name}, seed ${batch.seed}`,
      tellProgress(aim, progress, performance.now() - startedAt),
      tellCrew(crew),
      ...tellFindings(sum.distinct),
    )
  }
  const { cut, isRepeatable } = yield* Effect.ensuring(
    sweepByOthers({ ...shaking, url, code: codeOf(load), runs, see }),
    Effect.sync(screen.wipe),
  )
  if (cut) {
    const { tally, findings } = sum.swept
    return { result: concluded(scenario, batch, tally, findings, []), cut, isRepeatable } satisfies Shaken
  }
  // There is no time to play any run here.
  const shaken = yield* shakeInJobs(scenario, { ...shaking, timeMillis: 0 })
  return { ...shaken, isRepeatable }
})
