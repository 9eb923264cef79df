/**
 * Reads properties/systems/SYSTEM/mutants.txt. A mutant is a paragraph: `KIND: DESCRIPTION`, then
 * `@ FILE [scenario:NAME] [violates:INVARIANT] [CHOICE=VALUE…]`, then the edit as `-` and `+` lines.
 */
import { readFileSync } from "node:fs"
import { systems } from "#scenarios"
import type { Mutant } from "./mutant.ts"

const parse = (paragraph: string): Mutant => {
  const [title = "", place = "", ...edit] = paragraph.split("\n")
  const [, kind, description = ""] = /^(blatant|subtle): (.*)$/.exec(title) ?? []
  const [, file = "", ...words] = place.split(" ")
  const pairs = (separator: string) => words.map((word) => word.split(separator)).filter(({ length }) => length === 2)
  const side = (mark: string) => edit.flatMap((line) => (line.startsWith(mark) ? line.slice(2) : [])).join("\n")
  const design = pairs("=").length > 0 && { design: Object.fromEntries(pairs("=")) }
  return {
    kind,
    description,
    file,
    original: side("-"),
    mutated: side("+"),
    ...design,
    ...Object.fromEntries(pairs(":")),
  }
}

const mutantsOf = (system: string): readonly Mutant[] => {
  const file = new URL(`../../systems/${system}/mutants.txt`, import.meta.url)
  return readFileSync(file, "utf8").replace(/\n$/, "").split("\n\n").map(parse)
}

export const mutants = Object.fromEntries(systems.map(({ name }) => [name, mutantsOf(name)]))
