/** Random runs of the demos on a real Postgres. The server works in other processes, so this benchmark measures wall-clock time. */
import { inputOfRun, sweep } from "#explore"
import { run, type Scenario } from "#run"
import { outsidePromises } from "#sim"
import { assertCount } from "../measure.ts"

/** Loads the demos. That bundles their programs, which the other benchmarks should not wait for. */
export const postgresDemos = async (): Promise<readonly Scenario[]> => [
  (await import("../../../../demos/services/postgres/lost-update/system.ts")).lostUpdate,
  (await import("../../../../demos/services/postgres/write-skew/system.ts")).writeSkew,
  (await import("../../../../demos/services/postgres/outbox/system.ts")).outbox,
  (await import("../../../../demos/services/postgres/list-append/system.ts")).listAppend,
]

/** How many runs a search completes per second. An earlier run creates the template database, which takes seconds. */
export const runsPerSecond = (scenario: Scenario, runs: number): Promise<number> =>
  outsidePromises(() => {
    run(scenario, inputOfRun(scenario, 1, 0))
    const started = performance.now()
    const { tally } = sweep(scenario, { seed: 1 }, 0, runs)
    assertCount(`runs of ${scenario.name}`, tally.runs, runs)
    return (runs * 1000) / (performance.now() - started)
  })
