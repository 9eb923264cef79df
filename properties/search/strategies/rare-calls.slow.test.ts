/** The default search finds the flawed designs that need a rare call at the right moment, or a steady load of one type of call. */
import { expect, it } from "vitest"
import type { Scenario } from "#simulator/run"
import { scenarios } from "#systems"
import { findingWithin } from "../../support/known-violation.ts"

const storm = scenarios.find(({ name }) => name === "replication/storm") as Scenario

it.each([
  [{ change: "before-commit" }, "majorities-overlap", 176],
  [{ backlog: "unbounded" }, "converges", 53],
])("finds that replication with %j violates %s", (design, invariant, knownRun) => {
  expect(findingWithin(storm, { seed: 1, design }, { numRuns: 1000, knownRun })).toMatchObject({ invariant })
})
