/** Tests the order of the isolation levels and the implications between them. */
import { describe, expect, it } from "vitest"
import { isolationLevels } from "#consistency"
import { anomalyNames } from "../../../../src/consistency/isolation/anomaly.ts"
import { forbiddenAt, impliedBy } from "../../../../src/consistency/isolation/level.ts"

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
})
