/** A name means one thing, so that a search for a type finds one declaration. Each system has its own vocabulary. */
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { filesMatching } from "../support/glob.ts"

const exportedType = /^export (?:declare |abstract )*(?:interface|type|class|enum) (\w+)/gm

/** The names of the types that several files export, each with those files. */
const sharedNames = (sources: Readonly<Record<string, string>>): Record<string, readonly string[]> => {
  const homes = new Map<string, Set<string>>()
  for (const [file, text] of Object.entries(sources))
    for (const [, name = ""] of text.matchAll(exportedType)) homes.set(name, (homes.get(name) ?? new Set()).add(file))
  return Object.fromEntries([...homes].filter(([, files]) => files.size > 1).map(([name, files]) => [name, [...files]]))
}

it("no two exported types outside src/systems share a name", () => {
  const root = new URL("../../src/", import.meta.url)
  const files = filesMatching("**/*.{ts,tsx}", root).filter((file) => !file.startsWith("systems/"))
  const sources = Object.fromEntries(files.map((file) => [file, readFileSync(new URL(file, root), "utf8")]))
  expect(files.length).toBeGreaterThan(60)
  expect(sharedNames(sources)).toEqual({})
})

it("a class, an interface and an alias share a name, but a re-export or a private type does not", () => {
  const sources = {
    "a.ts": "export abstract class Step {}\nexport interface Batch {}",
    "b.ts": "export interface Step<A> {}\ntype Batch = number",
    "c.ts": 'export type Step = number\nexport type { Batch } from "./a.ts"',
  }
  expect(sharedNames(sources)).toEqual({ Step: ["a.ts", "b.ts", "c.ts"] })
})
