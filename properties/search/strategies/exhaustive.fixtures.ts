/** Fixtures for exhaustive.test.ts and exhaustive.slow.test.ts. */
import type { Input, Scenario } from "#simulator/run"
import { scenarios } from "#systems"
import { serverSteps } from "../../../src/search/strategies/exhaustive.ts"
import type { TraceStep } from "../../../src/search/strategies/trace-analysis.ts"

export const scenario = (name: string): Scenario => scenarios.find((each) => each.name === name) as Scenario
export const faultFree = (name: string): Input => ({ ...scenario(name).script(1), faults: [] })

export interface Gap {
  readonly node: string
  /** The interval `(after, until]` in which the node takes no step, except for receiving messages. */
  readonly after: number
  readonly until: number
}

export const gapsOf = (steps: readonly TraceStep[], calmAt: number): readonly Gap[] => {
  const own = serverSteps(steps).filter(({ onlyReceives }) => !onlyReceives)
  const gaps = own.map(({ node, at }, nth) => {
    const next = own.slice(nth + 1).find((each) => each.node === node)?.at ?? calmAt - 1
    return { node, after: at, until: Math.min(next, at + 400_000) }
  })
  return gaps.filter(({ after, until }) => until > after)
}

export const name = "replication/storm"
export const input = faultFree(name)

/** The first 500 ms of the scenario. */
export const short: Scenario = {
  ...scenario(name),
  script: () => ({ ...input, operations: input.operations.slice(0, 4), calmAt: 500_000 }),
}
