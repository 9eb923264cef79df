/** The faults that a system tolerates, which follow from its `quorum` unless its `tolerates` states them. */

import { typicalSizes } from "./designs.ts"
import { type DefinitionCheck, expectKnown } from "./errors.ts"
import type { NodeLayout } from "./roles.ts"
import type { AnySpec } from "./spec.ts"
import type { FaultBudget, ParameterValues, System } from "./system.ts"

const checkRegions = (regions: number | undefined, layout: NodeLayout, expect: DefinitionCheck): void => {
  const { size: count } = new Set(layout.nodes({}).map(({ region }) => region))
  const isValid = regions !== undefined && Number.isInteger(regions) && regions >= 1 && regions <= count
  expect(isValid, `quorum.regions is ${regions}; give a number of regions from 1 to ${count}`)
}

/** Derives how many nodes may be down or damaged, and which nodes form a quorum. */
export const tolerancesOf = (
  spec: AnySpec,
  layout: NodeLayout,
  expect: DefinitionCheck,
): Pick<System, "tolerates" | "quorum" | "spansRegions"> => {
  const { tolerates = {} } = spec
  const [quorum, regions] = typeof spec.quorum === "object" ? [undefined, spec.quorum.regions] : [spec.quorum]
  if (typeof spec.quorum === "object") checkRegions(regions, layout, expect)
  const idsOf = (size: ParameterValues) => layout.nodes(size).map(({ id }) => id)
  const voters = (size: ParameterValues) => (quorum === undefined ? idsOf(size) : layout.idsOf(quorum, size))
  return {
    tolerates: (size) => {
      const absent = quorum === undefined ? idsOf(size).length : Math.ceil(voters(size).length / 2) - 1
      const { damages: fallback = [] } = tolerates
      const damages = layout.damages(size, Array.isArray(fallback) ? fallback : []) ?? fallback
      // By default, a system that tolerates disk damage tolerates it on as many nodes as may be down.
      const damaged = Object.values(damages).length === 0 ? 0 : absent
      return { absent, damaged, drift: 0, jump: 0, ...tolerates, damages }
    },
    quorum: (size) => {
      if (regions !== undefined) {
        const byRegion = [...Map.groupBy(layout.nodes(size), ({ region }) => region).values()]
        return { members: byRegion.map((nodes) => nodes.map(({ id }) => id)), needed: regions }
      }
      // The recovery phase shuts down the nodes outside the core.
      if (quorum === undefined || layout.group(quorum).crashes === false) return undefined
      const members = voters(size).map((id) => [id])
      return { members, needed: Math.floor(members.length / 2) + 1 }
    },
    spansRegions: regions !== undefined,
  }
}

/** Refuses a tolerance of disk damage that no run would test. */
export const checkDamages = (
  { parameters, tolerates }: Pick<System, "parameters" | "tolerates">,
  layout: NodeLayout,
  { damages = [], damaged = 0 }: Partial<FaultBudget>,
  expect: DefinitionCheck,
): void => {
  const isByRole = layout.damages({}, []) !== undefined
  if (!isByRole && Object.keys(damages).length === 0) {
    expect(damaged === 0, 'tolerates.damaged needs damages, such as ["wipe"]')
    return
  }
  const sizes = typicalSizes(parameters)
  expect(
    sizes.some((size) => tolerates(size, {}).damaged > 0),
    "damages is given, but no node may be damaged; set tolerates.damaged to 1 or more",
  )
  if (Array.isArray(damages)) return
  expect(!isByRole, "give damages either by node or by role, and not both")
  const ids = new Set(sizes.flatMap((size) => layout.nodes(size).map(({ id }) => id)))
  for (const id of Object.keys(damages)) expectKnown(expect, "tolerates.damages", id, [...ids])
}
