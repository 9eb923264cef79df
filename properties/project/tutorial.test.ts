// @module-tag slow
/** The tutorial and the page on property-based testing show code that works, and its real output. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { holds } from "#search/testing"
import { drawValues, run, scenarioOf } from "#simulator/run"
import { findAndShrink, survivesOneCrash } from "../../demos/guide/property-based/properties.ts"
import { stock } from "../../demos/guide/property-based/stock.ts"
import { invoices } from "../../demos/guide/tutorial/final/invoices.ts"
import { failureAfter, fix, pagesWithOutput, withOutput } from "../tools/docs/guide-output.ts"
import { read } from "../tools/docs/sections.ts"

it.each(pagesWithOutput)(
  "%s shows the output that `npm run generate -- docs` generates",
  { tags: "thorough" },
  async (page) => {
    expect(await withOutput(page)).toBe(read(page))
  },
)

describe("the tutorial", () => {
  const page = read("demos/guide/writing-a-system.md")
  const code = (...names: readonly string[]): string =>
    names.map((name) => RegExp(`<!-- ${name} -->\\n\`\`\`ts\\n(.*?)\`\`\``, "s").exec(page)?.[1]).join("\n")

  it("has blocks that add up to both versions of the system", () => {
    const start = ["imports", "calls", "disk"]
    expect(code(...start, "server", "invariant", "system")).toBe(read("demos/guide/tutorial/first/invoices.ts"))
    expect(code(...start, "final-server", "invariant", "final-system")).toBe(
      read("demos/guide/tutorial/final/invoices.ts"),
    )
  })

  it("finds a counterexample of two calls and one fault", async () => {
    const report = await failureAfter()
    expect(report).toContain("invoice number 1 was issued twice")
    expect(report).toMatch(/2\s+operations,\s+1\s+fault/)
    for (const section of ["WORKLOAD", "FAULTS", "replay"]) expect(report).toContain(section)
  })

  it("passes after the fix", async () => {
    expect(page).toContain(`Delete \`${fix[0]}\``)
    expect(await failureAfter(fix)).toBeUndefined()
  })
})

describe("the page on property-based testing", () => {
  it("has a custom arbitrary and a weight that shape the operations", async () => {
    const calls = drawValues(scenarioOf(stock).inputs, { seed: 1, numRuns: 50 }).flatMap(({ operations }) =>
      operations.map(({ call }) => call as { readonly _tag: string; readonly amount: number }),
    )
    const takes = calls.filter(({ _tag }) => _tag === "take")
    expect(new Set(takes.map(({ amount }) => amount))).toEqual(new Set([1, 10, 1000]))
    expect(takes.length).toBeGreaterThan(calls.length * 0.6)
    await holds(stock, { seed: 1, numRuns: 20 })
  })

  it("has a property that fails for the flawed design", async () => {
    await expect(fc.assert(survivesOneCrash("unsynced"), { seed: 1 })).rejects.toThrow("Counterexample")
  })

  it("shrinks to two calls and one fault that still violate the invariant", async () => {
    const { shrunk } = await findAndShrink()
    expect([shrunk.operations.length, shrunk.faults.length]).toEqual([2, 1])
    expect(run(scenarioOf(invoices), { ...shrunk, design: { write: "unsynced" } }).verdict).toBe("violated")
  })
})
