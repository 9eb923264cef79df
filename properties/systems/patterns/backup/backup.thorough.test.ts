/** The thorough counterpart of backup.slow.test.ts. */
import { describe, expect, it } from "vitest"
import { figure, playing, violated, withoutStacks } from "../../play.ts"

const { named: scenario, play } = playing("backup")
withoutStacks()

describe("a missing log segment", () => {
  it("leaves a gap that no restore crosses, up to the next base backup", () => {
    const result = play("missing-segment")
    expect(violated(result)).toEqual(scenario("missing-segment").about)
    // The restores to Wednesday 23:00 and 14:00 fail, because the log ends at 09:45.
    expect(figure(result, "refused")).toBe(2)
    expect(figure(result, "log missing before the target")).toBeCloseTo(4.25, 1)
  })

  it("cannot occur if the log is kept until it is archived", () => {
    const result = play("missing-segment", { design: { retention: "until-archived" } })
    expect(violated(result)).toEqual([])
    expect(figure(result, "refused")).toBe(0)
  })
})

describe("a nightly backup", () => {
  const overlapFor = (hours: number) => {
    const result = play("overlapping-dumps", { size: { hours } })
    return [figure(result, "concurrent base backups"), figure(result, "last base backup")]
  }

  it("of more than a day overlaps with the next one, and each takes longer than the last", () => {
    expect(violated(play("overlapping-dumps"))).toEqual(["one-backup-at-a-time"])
    expect(overlapFor(23)).toEqual([1, 23])
    expect(overlapFor(25)).toEqual([4, 80])
    expect(overlapFor(26)).toEqual([6, 129])
  })
})
