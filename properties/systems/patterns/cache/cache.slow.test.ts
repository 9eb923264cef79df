/** The slow counterpart of cache.test.ts. */
import { describe, expect, it } from "vitest"
import { shake } from "#search"
import type { Input } from "#simulator/run"
import { figure, playing, withoutStacks } from "../../play.ts"

const { named, play } = playing("cache")
withoutStacks()

describe("a fill and a write", () => {
  it("is found by random runs, and shrinks to 2 operations and no fault", () => {
    const { violation } = shake(named("stale-fill"), { seed: 1, numRuns: 10 })
    const { operations, faults } = violation?.result.input ?? { operations: [], faults: [] }
    expect([operations.map(({ call }) => (call as { readonly _tag: string })._tag).sort(), faults]).toEqual([
      ["read", "score"],
      [],
    ])
  })
})

describe("a revoked permission", () => {
  const staleSeconds = (overrides: Partial<Input> = {}) =>
    figure(play("revoked-permission", overrides), "longest out of date")

  it("grants access until the TTL of its entry expires", () => {
    expect(staleSeconds()).toBeGreaterThan(285)
    expect(staleSeconds()).toBeLessThanOrEqual(300)
    expect(staleSeconds({ size: { ttl: 100_000 } })).toBeLessThanOrEqual(100)
  })
})
