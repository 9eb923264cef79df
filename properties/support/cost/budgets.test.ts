import { expect, it } from "vitest"
import { testFiles } from "../projects.ts"
import { largerBudgets, standardBudget, whyOverBudget } from "./budgets.ts"

it.each(["events", "processes"] as const)("a file fails with more %s than its budget", (kind) => {
  const done = { ...standardBudget, [kind]: standardBudget[kind] + 1 }
  expect(whyOverBudget("cli/new.slow.test.ts", standardBudget)).toBeUndefined()
  expect(whyOverBudget("cli/new.slow.test.ts", done)).toContain(`needs ${done[kind]} ${kind}, but its budget is`)
})

it("each larger budget is that of exactly one slow file, which may use all of it", () => {
  const files = testFiles()
  for (const [name, budget] of largerBudgets) {
    const named = files.filter((file) => file.startsWith(`${name}.slow.test.`))
    expect(named, name).toHaveLength(1)
    expect(whyOverBudget(`${named[0]}`, { ...standardBudget, ...budget })).toBeUndefined()
  }
})
