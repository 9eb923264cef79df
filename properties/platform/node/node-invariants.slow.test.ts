/** The slow counterpart of node-invariants.test.ts. */
import { describe, expect, it } from "vitest"
import { type Invariants, resultOf } from "./node-invariants.fixtures.ts"

describe("available", () => {
  const invariants: Invariants = ({ available }) => ({ available: available("Calls succeed.") })

  it("is violated by a server that exits at every start", async () => {
    expect(await resultOf("exits", invariants)).toContain("the final check still fails")
  })
})
