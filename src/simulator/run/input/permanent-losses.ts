/**
 * The servers outside an input's `core` go down for good when the recovery phase begins. The input's `faults` do not list that, but it is
 * a fault like any other to code that counts, shows or removes faults.
 */
import type { Fault } from "#simulator/world"
import { resolveSetup } from "../resolve.ts"
import type { Scenario } from "../scenario/scenario.ts"
import { type Input, isPermanentLoss, type PermanentLoss } from "./input.ts"

/** One fault for each region that loses all of its servers, and one for each other server that stays down. */
export const permanentLossesOf = (scenario: Scenario, input: Input): readonly PermanentLoss[] => {
  const loss = (kind: "power" | "crash", target: string, lostNodes: readonly string[]): PermanentLoss => ({
    id: `~loss of ${target}`,
    kind,
    target,
    at: input.calmAt,
    lostNodes,
  })
  const regions = Map.groupBy(resolveSetup(scenario, input).nodes, ({ region }) => region)
  return [...regions].flatMap(([region, nodes]) => {
    const core = new Set(input.core)
    const lost = nodes.map(({ id }) => id).filter((id) => !core.has(id))
    const isWholeRegion = regions.size > 1 && lost.length > 1 && lost.length === nodes.length
    return isWholeRegion ? [loss("power", region, lost)] : lost.map((id) => loss("crash", id, [id]))
  })
}

/** The faults that an input lists, followed by its permanent losses. */
export const allFaultsOf = (scenario: Scenario, input: Input): readonly Fault[] => [
  ...input.faults,
  ...permanentLossesOf(scenario, input),
]

/** `allFaultsOf` in the order of their start. A report numbers them in this order. */
export const faultsByTime = (scenario: Scenario, input: Input): readonly Fault[] =>
  allFaultsOf(scenario, input).toSorted((a, b) => a.at - b.at)

/** The input with only some of `allFaultsOf`. The servers of a removed loss join the `core`. */
export const withOnlyFaults = (scenario: Scenario, input: Input, kept: readonly Fault[]): Input => {
  const removed = permanentLossesOf(scenario, input).filter((loss) => !kept.some(({ id }) => id === loss.id))
  return {
    ...input,
    faults: kept.filter((fault) => !isPermanentLoss(fault)),
    core: [...input.core, ...removed.flatMap(({ lostNodes }) => lostNodes)],
  }
}
