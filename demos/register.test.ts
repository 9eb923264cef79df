import { breaks, holds, matrix } from "snowglobe"
import { test } from "vitest"
import { oneNode } from "./register.ts"

const patience = { timeout: 60_000 }

test("what was written is read", patience, () => holds(oneNode))
test("in memory it is lost", patience, async () => {
  await breaks(oneNode, { design: { write: "in-memory" }, invariant: "linearizable" })
})
test("every design is as it declares", patience, () => matrix(oneNode))
