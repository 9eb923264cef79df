/**
 * Reads the mutants of a system from properties/systems/SYSTEM/mutants.txt. Each mutant is a paragraph:
 *
 *     blatant: the database never responds to a query
 *     @ systems/patterns/list/reliable-queue.ts violates:available
 *     - Effect.succeed([...all])
 *     + Effect.never
 *
 * The first line has the kind (`blatant` or `subtle`) and the bug. The second has the file, relative to `src`, and optionally
 * `scenario:NAME`, `violates:INVARIANT`, `faults:FAULTS`, `script:NAME` and a design as `CHOICE=VALUE`. `Mutant` describes these fields.
 * The text of the `-` lines must occur exactly once in the file, and may begin or end inside a line. The `+` lines replace it.
 * Each further line `@ FILE` starts another edit of the same mutant.
 */

import { readFileSync } from "node:fs"
import { folderOf } from "#systems"
import type { Mutant } from "./mutant.ts"

/**
 * Parses the text of a mutants.txt.
 *
 * @throws If a line is malformed. The message starts with `path` and the line's number.
 */
export const parseMutants = (text: string, path: string): readonly Mutant[] =>
  [...text.matchAll(/.+(?:\r?\n.+)*/g)].map(({ 0: paragraph, index }) => {
    const expected = (nth: number, what: string): never => {
      throw new Error(`${path}:${text.slice(0, index).split("\n").length + nth}: expected ${what}`)
    }
    const [title = "", place = "", ...lines] = paragraph.split(/\r?\n/)
    const [, kind, description = ""] =
      /^(blatant|subtle): (.+)$/.exec(title) ?? expected(0, '"blatant: BUG" or "subtle: BUG"')
    const [, file = "", options = ""] =
      /^@ (\S+)((?: (?:scenario:|violates:|faults:|script:|[\w-]+=)\S+)*)$/.exec(place) ??
      expected(1, '"@ FILE [scenario:NAME] [violates:INVARIANT] [faults:FAULTS] [script:NAME] [CHOICE=VALUE]..."')
    const hunks = [{ file, start: 2, lines: [] as string[] }]
    for (const [nth, line] of lines.entries()) {
      if (/^@ \S+$/.test(line)) hunks.push({ file: line.slice(2), start: 3 + nth, lines: [] })
      else if (/^[-+]( |$)/.test(line)) hunks.at(-1)?.lines.push(line)
      else expected(2 + nth, '"- ORIGINAL", "+ MUTATED", "@ FILE" or an empty line')
    }
    const edits = hunks.map(({ file, start, lines }) => {
      const side = (mark: string) => lines.flatMap((line) => (line.startsWith(mark) ? line.slice(2) : [])).join("\n")
      return { file, original: side("-") || expected(start, '"- ORIGINAL"'), mutated: side("+") }
    })
    const pairs = (pattern: RegExp) => Object.fromEntries([...options.matchAll(pattern)].map(([, ...pair]) => pair))
    return {
      kind: kind as Mutant["kind"],
      description,
      ...pairs(/ (scenario|violates|faults|script):(\S+)/g),
      design: pairs(/ ([\w-]+)=(\S+)/g),
      edits,
    }
  })

/** The mutants of a built-in system. Throws if its file is missing or malformed. */
export const mutantsOf = (system: string): readonly Mutant[] => {
  const path = `properties/systems/${folderOf(system)}/mutants.txt`
  return parseMutants(readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8"), path)
}
