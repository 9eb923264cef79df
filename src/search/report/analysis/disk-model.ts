/** Finds out whether a violation depends on the model of the disk, by repeating the run with the other model. */

import { Kind } from "#simulator/kernel"
import { ifBudgetAllows, run } from "#simulator/run"
import type { DiskModel } from "#simulator/world"
import type { Finding } from "../finding.ts"
import type { ReportRow } from "./diagram-rows.ts"

export interface DiskDependence {
  /** The model of the disks that lost changes. */
  readonly model: DiskModel
  /** The paths with lost or torn changes. */
  readonly paths: readonly string[]
  /** Whether the violation disappears with the other model; absent if that was not tried. */
  readonly passesOnOther?: boolean
}

/** Returns undefined if no crash among the rows lost anything, or if the system names no model and the model makes no difference. */
export const diskDependenceOf = (
  { scenario, input, result, invariant }: Finding,
  rows: readonly ReportRow[],
  mayRerun: boolean,
): DiskDependence | undefined => {
  const losses = rows.flatMap(({ entry, drawn }) => {
    const { kind, node, value } = result.trace.entry(entry)
    const { paths = [] } =
      drawn === "down" && kind === Kind.crash ? (value as { readonly paths: readonly string[] }) : {}
    return paths.length === 0 ? [] : { node, paths }
  })
  if (losses.length === 0) return undefined
  const { system } = scenario
  const model = system.disk ?? "posix"
  const other = { ...scenario, system: { ...system, disk: model === "posix" ? "ext4" : "posix" } } as const
  const rerun = mayRerun ? ifBudgetAllows(() => run(other, input, { keep: "nothing", only: invariant })) : undefined
  const passes = rerun?.invariants.every((each) => each.name !== invariant || !each.violation)
  if (system.disk === undefined && !passes) return undefined
  const paths = [...new Set(losses.flatMap((loss) => loss.paths))]
  return { model, paths, ...(passes !== undefined && { passesOnOther: passes }) }
}
