/** Every story as a page, every single fault in those that are sound, and storms that nobody has seen before. */
import { describe, expect, it } from "vitest"
import {
  firstViolated,
  formatReport,
  formatRun,
  holds,
  inPart,
  reportOf,
  run,
  type Scenario,
  sizeOfBatch,
  sweep,
} from "#run"
import { scenarios } from "#scenarios"
import { effectiveWidth } from "../run/report/page.ts"
import { isThorough, runs } from "../thorough.ts"

/** Whether a scenario is told under a design that breaks nothing. */
const isSound = ({ parts }: Scenario): boolean =>
  Object.values(parts).every(({ system, design = {} }) =>
    Object.entries(design).every(([choice, value]) => !system.designs[choice]?.values[value]?.breaks.length),
  )

const sound = scenarios.filter((scenario) => scenario.expects === "holds" && isSound(scenario))

/** Stories that can meet more single faults than this would take hours: of them only the first are played, which differ most. */
const mostFaults = 4000
const firstFaults = 100

const singleFaults = sound.flatMap((scenario) =>
  (["crash", "drop"] as const).map((kind) => [scenario.name, kind, scenario] as const),
)

describe.runIf(isThorough)("thoroughly", () => {
  it.each(scenarios.map((scenario) => [scenario.name, scenario] as const))("%s is told on a page", (_, scenario) => {
    const input = scenario.story(1)
    const result = run(scenario, input)
    expect(formatRun(result).length).toBeGreaterThan(5)
    const broken = firstViolated(result)
    if (broken === undefined) return
    const page = formatReport(reportOf({ scenario, input, result, invariant: inPart(broken.part, broken.name) }))
    expect(page.length).toBeLessThanOrEqual(60)
    expect(effectiveWidth(page)).toBeLessThanOrEqual(80)
  })

  it.each(singleFaults)("%s survives every single %s, at any instant", async (_, every, scenario) => {
    const batch = { seed: 1, every }
    if ((sizeOfBatch(scenario, batch) ?? 0) <= mostFaults) await holds(scenario, { ...batch, unknown: "allow" })
    else expect(sweep(scenario, batch, 0, firstFaults).findings).toEqual([])
  })

  it.each(sound.map((scenario) => [scenario.name, scenario] as const))(
    "%s holds in storms that are new each time",
    async (_, scenario) => {
      await holds(scenario, { numRuns: runs(100), unknown: "allow" })
    },
  )
})
