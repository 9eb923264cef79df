/** Tests the order of the isolation levels and the implications between them. */
import { describe, expect, it } from "vitest"
import { isolationLevels } from "#check"
import { anomalyNames } from "../../../src/check/isolation/anomaly.ts"
import { forbiddenAt, impliedBy, strongestOf, weakestOf } from "../../../src/check/isolation/level.ts"

describe("the isolation levels", () => {
  it("are each listed after the levels that they imply", () => {
    for (const [place, level] of isolationLevels.entries()) {
      for (const weaker of impliedBy(level)) expect(isolationLevels.indexOf(weaker)).toBeLessThanOrEqual(place)
    }
  })

  it("forbid everything that weaker levels forbid, and the strongest forbids all anomalies", () => {
    for (const level of isolationLevels) {
      for (const weaker of impliedBy(level)) {
        for (const name of forbiddenAt(weaker)) expect(forbiddenAt(level)).toContain(name)
      }
    }
    expect([...forbiddenAt("strict-serializable")].sort()).toEqual([...anomalyNames].sort())
  })

  it("can be reduced to the weakest or strongest of a set", () => {
    expect(weakestOf(["serializable", "snapshot-isolation", "strict-serializable"])).toEqual(["snapshot-isolation"])
    expect(strongestOf(["read-committed", "read-atomic", "cursor-stability"])).toEqual([
      "read-atomic",
      "cursor-stability",
    ])
    expect(weakestOf(isolationLevels)).toEqual(["read-uncommitted"])
    expect(strongestOf(isolationLevels)).toEqual(["strict-serializable"])
  })
})
