/** Tests of formatting numbers, and of wrapping text. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { formatInteger, formatMillis, formatSeconds, plural, widthOf, wrapHard, wrapOutput } from "#simulator/text"

describe("formatting", () => {
  it.each([
    [formatSeconds(2_865_760), "2.866"],
    [formatSeconds(2_865_760, 1), "2.9"],
    [formatInteger(999), "999"],
    [formatInteger(1284), "1,284"],
    [formatInteger(1_284_567), "1,284,567"],
    [formatMillis(0), "0"],
    [formatMillis(3583), "3.6"],
    [formatMillis(9949), "9.9"],
    [formatMillis(9950), "10"],
    [formatMillis(1_284_000), "1,284"],
    [plural(1, "node"), "1 node"],
    [plural(2, "node"), "2 nodes"],
    [plural(0, "entry"), "0 entries"],
    [plural(2, "key"), "2 keys"],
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

  it("measures a long word in columns, and never splits a character", async () => {
    const characters = ["a", "東", "e\u0301", "👩‍💻"]
    const word = fc.string({ unit: fc.constantFrom(...characters), maxLength: 20 })
    await fc.assert(
      fc.property(word, fc.integer({ min: 2, max: 9 }), (text, width) => {
        const lines = wrapHard(text, width)
        expect(lines.join("")).toBe(text)
        for (const line of lines) {
          expect(widthOf(line)).toBeLessThanOrEqual(width)
          expect(line).toMatch(new RegExp(`^(${characters.join("|")})+$`, "u"))
        }
      }),
    )
  })
})

it.each([
  ["one two three four five six", "one two three four\nfive six"],
  ["  ?  one two three four five", "  ?  one two three\n     four five"],
  ["\u001b[1mone two three four\u001b[0m five", "\u001b[1mone two three four\u001b[0m\nfive"],
  ["To share: npx snowglobe lesson quorums --answers b", "To share:\nnpx snowglobe lesson quorums --answers b"],
  ["replay  pnpm snowglobe run a --seed 1", "replay  pnpm snowglobe run a --seed 1"],
  ["try snowglobe list queue, or not", "try\nsnowglobe list queue,\nor not"],
])("wrapOutput wraps %j at spaces, and keeps a command whole", (text, wrapped) => {
  expect(wrapOutput(text, 20)).toBe(wrapped)
})
