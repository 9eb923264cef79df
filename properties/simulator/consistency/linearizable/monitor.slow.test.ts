/** The slow counterpart of monitor.test.ts. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import type { Model } from "../../../../src/simulator/consistency/linearizable/model.ts"
import { cases } from "./cases.ts"
import { follow } from "./monitor.fixtures.ts"
import * as toys from "./random-histories.ts"

describe("the monitor agrees with a check of the prefix at every return", () => {
  it.each(cases)("for $name", async ({ toy, shape }) => {
    const seen = { holds: 0, violated: 0 }
    await fc.assert(
      fc.property(toys.histories(toy, shape), fc.boolean(), (history, callsFirst) => {
        seen[follow(toy.model, history, callsFirst).length === 0 ? "holds" : "violated"]++
      }),
      { numRuns: 300 },
    )
    expect(Math.min(seen.holds, seen.violated)).toBeGreaterThan(30)
  })

  const long = { operations: 150, minOperations: 100, processes: 5, lies: 60 }
  it.each([
    { name: "a register", toy: toys.registers, shape: long },
    { name: "a cas-register", toy: toys.casRegisters, shape: long },
    {
      name: "a register that is slow",
      toy: toys.registers,
      shape: { ...long, processes: 12, takes: 40, lies: 20 },
    },
  ] as const)("for a long history of $name", async ({ toy, shape }) => {
    let explained = 0
    await fc.assert(
      fc.property(toys.histories(toy as toys.Toy, shape), (history) => {
        if (follow(toy.model as Model, history).length === 0) explained++
      }),
      { numRuns: 40 },
    )
    expect(explained).toBeGreaterThan(0)
  })
})
