/** Tests of formatting numbers, and of wrapping, fitting and scrolling text. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { plural, wrapHard } from "#simulator/text"
import {
  firstThatFits,
  firstVisible,
  formatInteger,
  formatMillis,
  formatSeconds,
  formatSpeed,
  truncate,
} from "../../src/ui/format.ts"

describe("formatting", () => {
  it.each([
    [formatSeconds(2_865_760), "2.866"],
    [formatSeconds(2_865_760, 1), "2.9"],
    [formatInteger(999), "999"],
    [formatInteger(1284), "1 284"],
    [formatInteger(1_284_567), "1 284 567"],
    [formatMillis(0), "0"],
    [formatMillis(3583), "3.6"],
    [formatMillis(9949), "9.9"],
    [formatMillis(9950), "10"],
    [formatMillis(1_284_000), "1 284"],
    [formatSpeed(1 / 8), "1/8×"],
    [formatSpeed(1), "1×"],
    [formatSpeed(64), "64×"],
    [plural(1, "node"), "1 node"],
    [plural(2, "node"), "2 nodes"],
  ])("%s is %s", (written, expected) => {
    expect(written).toBe(expected)
  })
})

describe("wrapping", () => {
  it("keeps every word, respects the width, and splits no word that fits", async () => {
    const word = fc.string({ unit: fc.constantFrom("a", "b", "7"), minLength: 1, maxLength: 12 })
    await fc.assert(
      fc.property(fc.array(word), fc.integer({ min: 12, max: 30 }), (words, width) => {
        const lines = wrapHard(words.join(" "), width)
        for (const line of lines) expect(line.length).toBeLessThanOrEqual(width)
        expect(lines.join(" ")).toBe(words.join(" "))
      }),
    )
  })

  it("fills each line greedily", () => {
    expect(wrapHard("one two three", 7)).toEqual(["one two", "three"])
    expect(wrapHard("one two three", 6)).toEqual(["one", "two", "three"])
  })

  it("splits a word that is longer than a line", () => {
    expect(wrapHard("a abcdefgh b", 3)).toEqual(["a", "abc", "def", "gh", "b"])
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
