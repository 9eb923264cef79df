/** Turns the arguments of `npm run check` into those of Vitest. */
import { parseArgs } from "node:util"
import { usageError } from "../arguments.ts"
import { allAreas, areasFor, root } from "./areas.ts"
import { changesIn } from "./changes.ts"

export interface Plan {
  /** Which areas the changes need, and why. */
  readonly line: string | undefined
  /** It is undefined if no test is to run. */
  readonly vitestArgs: readonly string[] | undefined
}

/** Removes each `--NAME`, `--NAME VALUE` and `--NAME=VALUE`. The other options belong to Vitest, so their form is unknown. */
const take = (name: string, args: readonly string[]) => {
  const { tokens } = parseArgs({ args: [...args], strict: false, tokens: true })
  const taken = new Set<number>()
  const values = tokens.flatMap((token) => {
    if (token.kind !== "option" || token.name !== name) return []
    taken.add(token.index)
    const next = args[token.index + 1]
    if (token.inlineValue || next === undefined || next.startsWith("-")) return [token.value]
    taken.add(token.index + 1)
    return [next]
  })
  return { values, rest: args.filter((_, index) => !taken.has(index)) }
}

const describe = (base: string, reasons: ReadonlyMap<string, string>): string => {
  if (reasons.size === 0) return `Nothing has changed since ${base}, so no area needs to run.`
  const clauses = [...Map.groupBy(reasons, ([, path]) => path)].map(([path, needed]) => {
    const areas = needed.length === allAreas.length ? "all areas" : needed.map(([area]) => area).join(", ")
    return `${areas} (for ${path})`
  })
  return `The changes since ${base} need ${clauses.join("; ")}.`
}

/** Vitest has a `--changed` of its own, which does not see the sources, because Node loads them. */
export const planOf = (args: readonly string[], folder = root): Plan => {
  const changed = take("changed", args)
  const { values, rest } = take("project", changed.rest)
  const named = values.map((name = "") =>
    allAreas.includes(name) ? name : usageError(`--project must be one of ${allAreas.join(", ")}, not "${name}"`),
  )
  const argsFor = (areas: readonly string[]) =>
    areas.length === 0 ? undefined : [...[...new Set(areas)].flatMap((area) => ["--project", area]), ...rest]
  if (changed.values.length === 0) return { line: undefined, vitestArgs: argsFor(named.length > 0 ? named : allAreas) }

  const { base, paths } = changesIn(folder, changed.values.at(-1))
  const reasons = areasFor(paths)
  return { line: describe(base, reasons), vitestArgs: argsFor([...reasons.keys(), ...named]) }
}
