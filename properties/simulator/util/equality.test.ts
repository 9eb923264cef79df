/** Tests of the comparison that decides whether a component renders again. */

import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { canonicalJson } from "#simulator/run"
import { deepEqual, memoized } from "#simulator/util"

describe("deepEqual", () => {
  it("holds exactly for values with equal contents", async () => {
    const value = fc.jsonValue({ maxDepth: 2 })
    await fc.assert(fc.property(value, (one) => deepEqual(one, structuredClone(one))))
    await fc.assert(
      fc.property(
        value,
        value,
        (one, other) => deepEqual(one, other) === (canonicalJson(one) === canonicalJson(other)),
      ),
    )
  })

  it.each([
    [{ a: undefined }, { b: 2 }],
    [{ a: 1 }, { a: 1, b: undefined }],
    [[1], { 0: 1 }],
    [[0], [-0]],
    [new Map(), new Map()],
    [() => 1, () => 1],
  ])("rejects different fields, and distinct values that are not plain: %o %o", (one, other) => {
    expect([deepEqual(one, other), deepEqual(other, one), deepEqual(one, one)]).toEqual([false, false, true])
  })

  it("lets memoized reuse its last result for an equal argument", () => {
    let made = 0
    const count = memoized(({ of }: { readonly of: readonly number[] }) => `${of} ${++made}`)
    expect([[1, 2], [1, 2], [2], [1, 2]].map((of) => count({ of }))).toEqual(["1,2 1", "1,2 1", "2 2", "1,2 3"])
  })
})
