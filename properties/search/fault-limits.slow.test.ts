/** The slow counterpart of fault-limits.test.ts. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { runOfBatch } from "#search"
import type { FaultOptions } from "#simulator/kit"
import { faultLimitsOf, validateInput, withFaultLimits } from "#simulator/run"
import {
  allKinds,
  endOf,
  explicitEndOf,
  type FaultKind,
  faultGroups,
  faultKinds,
  faultShape,
  hasMessageDelay,
} from "#simulator/world"
import { runs } from "../support/thorough/scale.ts"
import { responds, scenarioWith } from "./fault-limits.fixtures.ts"

type Name = NonNullable<FaultOptions["include"]>[number]
const names = fc.subarray([...Object.keys(faultKinds), ...Object.keys(faultGroups)] as Name[], { maxLength: 12 })
const groups = { ...faultGroups, duplicate: ["duplicate", "twice"] as const }
const kindsIn = (list: readonly Name[]) => list.flatMap((name) => groups[name as "node"] ?? name)
const range = fc.tuple(fc.integer({ min: 1, max: 40_000 }), fc.constantFrom(1, 1, 3, 50))
const duration = range.map(([max, ratio]) => ({ min: Math.ceil(max / ratio), max }))

describe("the faults of a search", () => {
  it("have the allowed kinds and durations in every run, and end before the recovery phase", async () => {
    const options = fc
      .record({ include: names, exclude: names, duration }, { requiredKeys: [] })
      .filter(({ include = allKinds, exclude = [] }) =>
        kindsIn(include).some((kind) => !kindsIn(exclude).includes(kind)),
      )
    const seen = new Set<FaultKind>()
    const property = fc.property(options, fc.boolean(), fc.boolean(), fc.nat(), (faults, isOwn, usesTcp, seed) => {
      const base = scenarioWith({ responds }, isOwn ? faults : undefined, usesTcp)
      const scenario = isOwn ? base : withFaultLimits(base, faultLimitsOf(faults, "test"))
      const first = 1 + (seed % 50)
      for (let nth = first; nth < first + 25; nth++) {
        const { input, begun } = runOfBatch(scenario, { seed }, nth)
        begun?.stop()
        expect(validateInput(scenario, input)).toBeUndefined()
        for (const fault of input.faults) {
          seen.add(fault.kind)
          expect(kindsIn(faults.include ?? [fault.kind])).toContain(fault.kind)
          expect(kindsIn(faults.exclude ?? [])).not.toContain(fault.kind)
          if (faults.duration === undefined || (faultShape(fault.kind).instant && !hasMessageDelay(fault))) continue
          const end = hasMessageDelay(fault) ? explicitEndOf(fault) : endOf(fault, input.calmAt)
          expect((end - fault.at) / 1000).toBeGreaterThanOrEqual(faults.duration.min)
          expect((end - fault.at) / 1000).toBeLessThanOrEqual(faults.duration.max)
          expect(end).toBeLessThanOrEqual(input.calmAt)
        }
      }
    })
    await fc.assert(property, { numRuns: runs(16) })
    expect(seen.size).toBeGreaterThan(20)
  })
})
