/** The slow counterpart of wal.test.ts. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { findViolation, script } from "./wal.fixtures.ts"

describe("the log", () => {
  it("recovers a prefix with all synced entries after any sequence of power losses", async () => {
    await fc.assert(
      fc.property(script, (steps) => {
        expect(findViolation(steps)).toBe(undefined)
      }),
      { numRuns: 400 },
    )
  })
})
