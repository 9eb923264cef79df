/**
 * Every system of the catalogue under storms: its default design keeps every invariant, and each other design violates
 * exactly the invariants that it declares.
 */
import { describe, expect, it } from "vitest"
import { judgeVariant, shake, storiesOf, variantsOf } from "#run"
import { scenarios } from "#scenarios"
import { type FaultKind, faultShape } from "#world"
import { isLong, isThorough, runs, sample } from "../thorough.ts"
import { withoutStacks } from "./play.ts"

withoutStacks()

const systems = scenarios.flatMap((storm) => {
  const [part, ...others] = Object.values(storm.parts)
  if (part === undefined || others.length > 0 || storm.name !== `${part.system.name}/storm`) return []
  return [{ name: part.system.name, system: part.system, storm }]
})

describe.each(systems)("$name", ({ system, storm }) => {
  const [, ...others] = variantsOf(system)

  it("keeps every invariant in storms, in which many faults strike", {
    tags: system.name === "replication" ? [] : "slow",
  }, () => {
    const { violations, defect, faultsFired } = shake(storm, { seed: 1, runs: runs(isLong(storm.name) ? 5 : 15) })
    expect([violations, defect]).toEqual([[], undefined])
    const families = new Set(Object.keys(faultsFired).map((kind) => faultShape(kind as FaultKind).family))
    // Each run draws some of the five.
    expect(families.size).toBeGreaterThanOrEqual(isThorough ? 5 : 2)
  })

  it("keeps by default what some other design breaks: each of its invariants", () => {
    const told = scenarios.filter(({ parts, expects }) => expects === "violated" && parts[""]?.system === system)
    const broken = new Set([
      ...others.flatMap(({ declared }) => Object.keys(declared).filter((each) => declared[each] === "violated")),
      ...told.flatMap(({ about }) => about),
    ])
    const judged = system.invariants.filter(({ kind }) => kind !== "sometimes")
    expect(judged.filter((each) => !broken.has(each.name)).map((each) => each.name)).toEqual([])
    for (const { default: usual, values } of Object.values(system.designs)) expect(values[usual]?.breaks).toEqual([])
  })

  it.each(sample(others, isLong(storm.name) ? 40 : 14))(
    "breaks what it declares, and nothing else, with $design",
    { tags: "slow" },
    (variant) => {
      // Whoever breaks nothing plays all of its runs.
      const isUnsound = Object.values(variant.declared).includes("violated")
      const known = storiesOf(scenarios, storm, variant)
      const { cells, defect } = judgeVariant(storm, variant, {
        seed: 1,
        runs: isThorough || isUnsound ? 300 : 20,
        known,
      })
      expect(defect).toBeUndefined()
      expect(cells.filter(({ agrees }) => !agrees)).toEqual([])
    },
  )
})
