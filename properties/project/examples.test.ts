/** Readers copy our examples, so each one must give its promised result every time. A short search with a random seed does not. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { filesMatching } from "../support/glob.ts"
import { failingDemos } from "../support/projects.ts"

const root = join(import.meta.dirname, "../..")
const read = (file: string) => readFileSync(join(root, file), "utf8")

/** The default number of runs of fast-check, and the least of `holds`. */
const enoughRuns = 100

const hasSeed = (code: string) => /\bseed\b/.test(code)

/** The lines of a text that set too few runs, and no seed. With 0 runs, nothing is random. */
const shortRandomSearches = (text: string): readonly string[] =>
  text.split("\n").filter((line) => Number(/numRuns: ([1-9]\d*)/.exec(line)?.[1]) < enoughRuns && !hasSeed(line))

describe("an example", () => {
  it("with fewer than 100 runs fixes its seed", () => {
    // The API reference has the examples of the docstrings.
    const files = filesMatching(["*.md", "{.github,properties,src}/**/*.md", "demos/**/*.{md,ts,js}"], root)
    expect(files).toContain("demos/guide/api.md")
    expect(files.flatMap((file) => shortRandomSearches(read(file)).map((line) => `${file}: ${line}`))).toEqual([])
  })

  it("that fails on purpose fixes its seed", () => {
    const files = filesMatching("demos/**/*.test.ts", root).filter((file) => failingDemos.test(`../${file}`))
    expect(files).toContain("demos/outage.test.ts")
    expect(files.filter((file) => !hasSeed(read(file)))).toEqual([])
  })

  it("that expects a search to fail fixes its seed", () => {
    const files = filesMatching(["properties/*.test.ts", "demos/**/*.test.ts"], root)
    const searches = files.flatMap((file) => read(file).match(/expect\(\s*(fc\.assert|holds)\(.*?\.rejects/gs) ?? [])
    expect(searches.length).toBeGreaterThan(10)
    expect(searches.filter((search) => !hasSeed(search))).toEqual([])
  })
})
