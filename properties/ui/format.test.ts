/** Tests of formatting speeds, and of fitting and scrolling text. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { firstThatFits, firstVisible, formatSpeed, truncate, truncateAmong } from "../../src/ui/format.ts"

describe("formatting", () => {
  it.each([
    [formatSpeed(1 / 8), "1/8×"],
    [formatSpeed(1), "1×"],
    [formatSpeed(64), "64×"],
  ])("%s is %s", (written, expected) => {
    expect(written).toBe(expected)
  })
})

describe("fitting", () => {
  it("chooses the first alternative that fits", () => {
    const alternatives = ["slow ×20, isolate", "slow, isolate", "slow +1"]
    expect(firstThatFits(alternatives, 17)).toBe("slow ×20, isolate")
    expect(firstThatFits(alternatives, 16)).toBe("slow, isolate")
    expect(firstThatFits(alternatives, 7)).toBe("slow +1")
    expect(firstThatFits(alternatives, 2)).toBe("slow +1")
    expect(firstThatFits([], 5)).toBe("")
  })
})

describe("clipping", () => {
  it("keeps as much as fits without splitting a number", () => {
    expect(truncate("sends entries 6-16", 18)).toBe("sends entries 6-16")
    expect(truncate("sends entries 6-16", 17)).toBe("sends entries 6-…")
    expect(truncate("commit 1284 of n2", 11)).toBe("commit …")
    expect(truncate("commit 1284 of n2", 12)).toBe("commit 1284…")
    expect(truncate("words", 1)).toBe("…")
  })

  it("never exceeds the width", async () => {
    await fc.assert(
      fc.property(
        fc.string({ unit: fc.constantFrom("a", " ", "7", "→") }),
        fc.integer({ min: 1, max: 20 }),
        (words, width) => {
          const kept = truncate(words, width)
          expect(kept.length).toBeLessThanOrEqual(width)
          if (kept !== words) expect(kept).toMatch(/…$/)
          const numbers = words.match(/7+/g) ?? []
          for (const [nth, number] of (kept.match(/7+/g) ?? []).entries()) expect(number).toBe(numbers[nth])
        },
      ),
    )
  })
})

describe("scrolling", () => {
  it("keeps the selected row visible, and never scrolls beyond the end", async () => {
    await fc.assert(
      fc.property(fc.nat(200), fc.nat(200), fc.integer({ min: 1, max: 60 }), (rows, which, height) => {
        const chosen = rows === 0 ? 0 : which % rows
        const first = firstVisible(rows, chosen, height)
        expect(first).toBeGreaterThanOrEqual(0)
        expect(chosen - first).toBeGreaterThanOrEqual(0)
        expect(chosen - first).toBeLessThan(height)
        expect(first + height).toBeLessThanOrEqual(Math.max(rows, height))
      }),
    )
  })
})

it("texts with a common start keep the words that distinguish them", () => {
  const texts = ["one disk has it.", "a quorum has it."].map((end) => `The primary acknowledges a write once ${end}`)
  expect(texts.map((text) => truncateAmong(text, texts, 30))).toEqual(["… one disk has it.", "… a quorum has it."])
  expect(texts.map((text) => truncateAmong(text, texts, 60))).toEqual(texts)
})
