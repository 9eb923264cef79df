import * as fc from "fast-check"
import { test } from "vitest"
import { noViolation } from "./properties.ts"

test("no input violates an invariant", { timeout: 0 }, async () => {
  await fc.assert(noViolation)
})
