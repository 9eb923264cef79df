import { breaks, holds, matrix } from "snowglobe"
import { test } from "vitest"
import { oneNode } from "./register.ts"

const options = { timeout: 0 }

test("the register is linearizable under random faults", options, () => holds(oneNode))
test("a crash loses a write that is only in memory", options, async () => {
  await breaks(oneNode, { design: { write: "in-memory" }, invariant: "linearizable" })
})
test("each design violates the invariants that it declares", options, () => matrix(oneNode))
