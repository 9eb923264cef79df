/** Faults for tests that cover every row of `faultKinds`. */
import { allKinds, type Fault, type FaultKind, faultShape, type TargetKind } from "#simulator/world"

/** The kinds that affect their whole target for some time, and that every system allows. */
export const lastingKinds = allKinds.filter((kind) => {
  const { instant, scheduled, needs } = faultShape(kind)
  return !instant && !scheduled && needs === undefined
})

/** A rate is 100 %, and every other value is mild. */
const values = { none: undefined, permille: 1000, micros: 1000, "signed micros": 1000, factor: 2, ppm: 1 }

/** One fault for each of the targets that suit the kind. They begin at `at` microseconds, and last until the recovery phase. */
export const lastingFaults = (
  kind: FaultKind,
  targets: Partial<Record<TargetKind, readonly string[]>>,
  at: number,
): readonly Fault[] => {
  const { targetKind, unit } = faultShape(kind)
  const value = values[unit]
  return (targets[targetKind] ?? []).map((target, nth) => ({
    id: `f${nth}`,
    kind,
    target,
    at,
    ...(value && { value }),
  }))
}
