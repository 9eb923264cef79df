/**
 * Shared tests that compare a checker with its definition. On small histories the verdicts must agree. On larger ones,
 * the evidence must violate the definition, and satisfy it after removing any one operation.
 */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import type { AccessHistory, Finding, OrderOptions } from "#check"
import { histories, replicatedHistories, type Shape, without } from "./histories.ts"
import type { Given } from "./oracles.ts"

export interface Agreement {
  readonly check: (history: AccessHistory, options?: OrderOptions) => Finding
  readonly holds: (history: AccessHistory, given?: Given) => boolean
  /** Whether the checker uses a supplied version order. */
  readonly ordered: boolean
  /** A size that allows every kind of violation, and is small enough for brute force. */
  readonly small: Shape
}

export const few: Shape = { operations: 6, processes: 3, keys: 2 }

/** Half of the histories are random, and half come from simulated replicas. */
const either = (shape: Shape) => fc.oneof(histories(shape), replicatedHistories(shape))

/** An arbitrary version order from a hash of the value. Some values share a rank, and one in five has none. */
const someOrder = fc.nat().map((salt): Given => {
  return (_, value) => {
    const hash = Math.imul((value as number) + salt, 0x9e3779b1) >>> 8
    return hash % 5 === 0 ? undefined : hash % 7
  }
})

/** Defines the tests for one checker. */
export const agree = ({ check, holds, ordered, small }: Agreement): void => {
  it("is violated in a small history exactly if no order explains it", async () => {
    let violated = 0
    await fc.assert(
      fc.property(either(small), (history) => {
        const isViolated = check(history).verdict === "violated"
        if (isViolated) violated++
        expect(isViolated).toBe(!holds(history))
      }),
      { numRuns: 2300, seed: 1 },
    )
    expect(violated).toBeGreaterThan(10)
  })

  if (ordered)
    it("is violated exactly if no order explains it that respects the supplied version order", async () => {
      let violated = 0
      await fc.assert(
        fc.property(either(few), someOrder, (history, order) => {
          const isViolated = check(history, { order }).verdict === "violated"
          if (isViolated && check(history).verdict !== "violated") violated++
          expect(isViolated).toBe(!holds(history, order))
        }),
        { numRuns: 400, seed: 2 },
      )
      expect(violated).toBeGreaterThan(0)
    })

  it("has minimal evidence that violates the definition", async () => {
    let violated = 0
    await fc.assert(
      fc.property(either({ operations: 24, processes: 4, keys: 3 }), (history) => {
        const { verdict, evidence, because } = check(history)
        if (verdict !== "violated") return
        violated++
        const alone = history.filter(({ id }) => evidence.includes(id))
        expect(alone.map(({ id }) => id)).toEqual(evidence)
        expect(holds(alone)).toBe(false)
        for (const each of alone) expect(holds(without(alone, each))).toBe(true)
        for (const { id, input } of alone) if (input._tag === "read") expect(because.join()).toContain(`(${id})`)
      }),
      { numRuns: 200, seed: 3 },
    )
    expect(violated).toBeGreaterThan(10)
  })
}
