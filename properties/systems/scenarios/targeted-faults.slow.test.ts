/**
 * Targeted fault injection. A design that lacks a mechanism fails under the fault that the mechanism guards against,
 * and every correct design survives its declared fault tolerance right after any step.
 */
import { describe, expect, it } from "vitest"
import { type BatchOptions, inputOfBatch, matrixRowsOf, sizeOfBatch } from "#search"
import { run, type Scenario } from "#simulator/run"
import { scenarios } from "#systems"
import { isLong, isThorough, runs, sample } from "../../support/thorough/scale.ts"
import { targetedFaults } from "./targeted-faults.ts"

const named = (name: string): Scenario => {
  const found = scenarios.find((each) => each.name === name)
  if (found === undefined) throw new Error(`No scenario ${name}.`)
  return found
}

/** The first run that violates one of the selected invariants. */
const broken = (
  scenario: Scenario,
  batch: BatchOptions,
  most: number,
  counts: (invariant: string) => boolean = () => true,
): number | undefined => {
  const all = Math.min(most, sizeOfBatch(scenario, batch) ?? most)
  for (let nth = 0; nth < all; nth++) {
    const { invariants } = run(scenario, inputOfBatch(scenario, batch, nth), { keep: "nothing", digest: false })
    if (invariants.some(({ name, verdict }) => verdict === "violated" && counts(name))) return nth
  }
  return undefined
}

describe("a mechanism that guards against a fault right after one step", () => {
  it.each(sample(targetedFaults, 8).map((fault) => [fault.mechanism, fault] as const))("%s", (_, fault) => {
    const { scenario: name, every, after, without, breaks } = fault
    const batch = { seed: 1, every, after }
    const lacking = { ...batch, design: Object.fromEntries([without]) }
    // The first run has no injected fault and must pass, so the violation must come in a later run.
    expect(broken(named(name), lacking, 1000, (each) => each === breaks)).toBeGreaterThan(0)
    expect(broken(named(name), batch, runs(6))).toBeUndefined()
  })
})

describe("the maximum number of tolerated faults, right after a step", () => {
  const storms = scenarios.filter(({ name }) => name.endsWith("/storm") && (isThorough || !isLong(name)))
  const correct = storms.flatMap((storm) =>
    matrixRowsOf(storm.system)
      .filter(({ declared }) => !Object.values(declared).includes("violated"))
      .map(({ design, declared }) => ({
        name: `${storm.name} ${
          Object.entries(design)
            .map((choice) => choice.join("="))
            .join(" ") || "by default"
        }`,
        storm,
        design,
        holds: (invariant: string) => declared[invariant] === "holds",
      })),
  )

  it.each(sample(correct, 24))("violate no invariant of $name", ({ storm, design, holds }) => {
    expect(broken(storm, { seed: 1, every: "burst", design }, 3, holds)).toBeUndefined()
  })
})
