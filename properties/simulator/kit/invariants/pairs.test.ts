/** No model and no ready-made invariant is exported without a correct and a flawed system. pairs.slow.test.ts searches them. */
import { Invariant, Model } from "snowglobe"
import { expect, it } from "vitest"
import { invariants, models } from "./pairs.fixtures.ts"

const outcomesAndMarkers = ["ok", "refused", "unknown", "empty", "illegal"]

it("has a pair of systems for each model", () =>
  expect([...Object.keys(models), ...outcomesAndMarkers].sort()).toEqual(Object.keys(Model).sort()))

it("has a pair of systems for each ready-made invariant", () =>
  expect(Object.keys(invariants).sort()).toEqual(Object.keys(Invariant).sort()))
