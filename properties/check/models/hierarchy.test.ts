/** Tests the hierarchy of consistency models: consistent verdicts, implications and formatting. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  type AccessHistory,
  type ConsistencyModel,
  checkHierarchy,
  consistencyModels,
  explainHierarchy,
  type HierarchyOptions,
} from "#check"
import { findings, implied } from "../../../src/check/models/hierarchy.ts"
import { accesses, histories, replicatedHistories } from "./histories.ts"

// Random histories of several shapes.

const drawn = fc.oneof(
  histories({ operations: 12, processes: 3, keys: 2 }),
  histories({ operations: 8, processes: 4, keys: 1 }),
  replicatedHistories({ operations: 14, processes: 4, keys: 2 }),
)

const verdictOf = (name: ConsistencyModel, history: AccessHistory, options: HierarchyOptions = {}) =>
  checkHierarchy(history, options).models.find((entry) => entry.name === name)?.verdict

describe("the consistency models", () => {
  it("are strictly ordered: each implies the weaker ones and differs from them", { tags: "slow" }, async () => {
    const parted = new Set<string>()
    await fc.assert(
      fc.property(drawn, (history) => {
        const found = findings(history)
        for (const name of consistencyModels) {
          for (const weaker of implied[name]) {
            const [above, below] = [found[name].verdict, found[weaker].verdict]
            if (above === "holds") expect([name, weaker, below]).not.toEqual([name, weaker, "violated"])
            if (above === "violated" && below === "holds") parted.add(`${weaker}, yet not ${name}`)
          }
        }
        expect(found["bounded staleness"].staleness === 0).toBe(found.linearizable.verdict !== "violated")
      }),
      { numRuns: 1000, seed: 3 },
    )
    const pairs = consistencyModels.flatMap((name) => implied[name].map((weaker) => `${weaker}, yet not ${name}`))
    expect(pairs.filter((pair) => !parted.has(pair))).toEqual([])
  })

  it("are decided by implication if the clock is too coarse to order a session's write and read", () => {
    const [write, read] = accesses("p w x 1, p r x nil")
    if (write === undefined || read === undefined) throw new Error("There are two.")
    const history = [write, { ...read, calledAt: write.returnedAt }]
    expect(findings(history).linearizable.verdict).toBe("holds")
    const [entry] = checkHierarchy(history).models
    expect(entry).toEqual({
      name: "linearizable",
      verdict: "violated",
      exercised: 1,
      evidence: ["w1", "r2"],
      because: [
        "x=nil came first, before p wrote x=1 (w1).",
        "p wrote x=1 (w1) before it read x=nil (r2).",
        "So x=1 came before r2, which read x=nil instead: x=1 is the older.",
        "So x=nil would come before itself.",
        "So it is not sequential, which it has to be.",
      ],
    })
  })

  it("are decided by implication if a search gave up", () => {
    const history = accesses("p w x 1, q w x 2, r r x 2, p r x 2")
    expect(findings(history, { steps: 1 }).sequential.verdict).toBe("unknown")
    expect(verdictOf("linearizable", history, { steps: 1 })).toBe("holds")
    expect(verdictOf("sequential", history, { steps: 1 })).toBe("holds")
    const stale = accesses("p w x 1, p w x 2, p r x 1")
    expect(verdictOf("linearizable", stale, { steps: 1 })).toBe("violated")
  })

  it("are unknown if no read checked them", () => {
    expect(checkHierarchy(accesses("p w x 1, q w x 2")).models.every(({ verdict }) => verdict === "unknown")).toBe(true)
    expect(verdictOf("read your writes", accesses("p w x 1, q r x 1"))).toBe("unknown")
  })

  it("include the staleness, which is checked against a bound", () => {
    const history = accesses("p w x 1, p w x 2, q r x 1")
    expect(checkHierarchy(history).staleness).toBe(5)
    expect(verdictOf("bounded staleness", history)).toBe("holds")
    expect(verdictOf("bounded staleness", history, { bound: 5 })).toBe("holds")
    expect(verdictOf("bounded staleness", history, { bound: 4 })).toBe("violated")
  })
})

describe("the explanation of the hierarchy", () => {
  it("has each model's verdict, and the argument for the first violation", () => {
    const history = accesses("p w x 1, q r x 1, q w x 2, r r x 2, r r x 1, r w y 1, r r y 1")
    expect(explainHierarchy(checkHierarchy(history))).toEqual([
      "linearizable ✗ · sequential ✗ · causally convergent ✗ · causal ✗",
      "weakly causal ✗ · PRAM ✔ · writes follow reads ✗ · monotonic writes ?",
      "monotonic reads ✔ · read your writes ✔ · bounded staleness ✔ (15)",
      "linearizable ✗ because",
      " 1  p wrote x=1 (w1), from 0 to 5.",
      " 2  q wrote x=2 (w3), from 20 to 25.",
      " 3  r read x=1 (r5), from 40 to 45.",
      " 4  No order of these, each between its call and its return, explains what was",
      "    read.",
    ])
    expect(explainHierarchy(checkHierarchy(accesses("p w x 1, q r x 1")))).toEqual([
      "linearizable ✔ · sequential ✔ · causally convergent ✔ · causal ✔",
      "weakly causal ✔ · PRAM ? · writes follow reads ? · monotonic writes ?",
      "monotonic reads ? · read your writes ? · bounded staleness ✔",
    ])
  })

  it("uses the given formatters for times and durations", () => {
    const formatTime = (instant: number) => `line ${instant}`
    const formatDuration = (span: number) => `${span} lines`
    const result = checkHierarchy(accesses("p w x 1, p w x 2, q r x 1"), { bound: 4, formatTime, formatDuration })
    const lines = explainHierarchy(result, formatDuration)
    expect(lines).toContain("monotonic reads ? · read your writes ? · bounded staleness ✗ (5 lines)")
    expect(lines).toContain(" 1  p wrote x=1 (w1), from line 0 to line 5.")
    expect(result.models.at(-1)?.because).toEqual([
      "p wrote x=2 (w2), and that was over at line 15.",
      "q read x=1 (r3), and that began at line 20.",
      "p wrote x=1 (w1), and that was over at line 5.",
      "p wrote x=2 (w2), and that began at line 10.",
      "So whichever of x=1 and x=2 came first, a read was stale by 5 lines or more; the bound is 4 lines.",
    ])
  })

  it("explains a weaker model if only weaker models are given", () => {
    const { models: rungs, staleness } = checkHierarchy(accesses("p w x 1, p w y 1, q r y 1, q r x nil"))
    const below = rungs.filter(({ name }) => name === "monotonic writes" || name === "read your writes")
    expect(explainHierarchy({ models: below, staleness })).toEqual([
      "monotonic writes ✗ · read your writes ?",
      "monotonic writes ✗ because",
      " 1  q read y=1 (r3); before p wrote y=1 (w2), it had written x=1 (w1). Then q",
      "    read x=nil (r4): so x=1 is not newer than that.",
      " 2  x=nil is what there was before any write.",
      " 3  No order of x=1 and x=nil allows that.",
    ])
  })

  it("wraps lines at 80 columns", () => {
    const explain = (...words: readonly number[]) => {
      const because = [words.map((length) => "a".repeat(length)).join(" ")]
      const entry = { name: "sequential", verdict: "violated", exercised: 1, evidence: [], because } as const
      return explainHierarchy({ models: [entry], staleness: 0 }).slice(2)
    }
    expect(explain(38, 37)).toEqual([` 1  ${"a".repeat(38)} ${"a".repeat(37)}`])
    expect(explain(38, 38)).toEqual([` 1  ${"a".repeat(38)}`, `    ${"a".repeat(38)}`])
  })

  it("fits in 80 columns and is deterministic", { tags: "slow" }, async () => {
    await fc.assert(
      fc.property(drawn, fc.nat({ max: 9 }), (history, bound) => {
        const lines = explainHierarchy(checkHierarchy(history, { bound }), (span) => `${span} ms`)
        expect(lines.filter((line) => line.length > 80)).toEqual([])
        expect(lines.join("\n")).not.toMatch(/[{}]|undefined|NaN/)
        expect(explainHierarchy(checkHierarchy(history, { bound }), (span) => `${span} ms`)).toEqual(lines)
      }),
      { numRuns: 150, seed: 4 },
    )
  })
})
