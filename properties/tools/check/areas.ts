/** Which areas of the slow tier a changed file needs. Paths are relative to the repository. */
import { readFileSync } from "node:fs"
import { join, posix } from "node:path"
import { filesMatching } from "../../support/glob.ts"
import { projectOf, testFiles, tierOf } from "../../support/projects.ts"

export const root = join(import.meta.dirname, "../../..")

const slowFiles = testFiles().filter((file) => tierOf(file) === "slow")

export const allAreas: readonly string[] = [...new Set(slowFiles.map(projectOf))].toSorted()

/**
 * The first row that matches a path gives its areas. A path without a row needs all of them, as do `src/simulator`, `src/search`,
 * `properties/support` and the configuration.
 */
export const table: readonly (readonly [glob: string, areas: readonly string[]])[] = [
  ["{**/README.md,.github/*.md,demos/guide/*.md,LICENSE}", ["project"]],
  ["src/{api/**,bin/**,setup/**,index.ts}", ["package", "project"]],
  ["src/systems/**/api.ts", ["package", "project", "systems"]],
  ["src/systems/patterns/**", ["patterns", "systems"]],
  ["src/systems/**", ["systems", "lessons", "ui"]],
  ["src/{ui,lessons}/**", ["ui", "lessons", "web"]],
  ["src/exercises/**", ["cli", "lessons", "simulator"]],
  ["src/platform/**", ["platform", "search"]],
  ["src/cli/**", ["cli"]],
  ["src/web/**", ["web"]],
  ["demos/{services,real-packages}/**", ["project", "platform"]],
  ["demos/exercises/**", ["project", "cli", "simulator"]],
  ["demos/guide/**", ["project"]],
  ["properties/*.test.ts", ["package", "project"]],
  ["properties/systems/patterns/**", ["patterns"]],
  ...allAreas.filter((area) => area !== "patterns").map((area) => [`properties/${area}/**`, [area]] as const),
]

/** The files that a file imports by a relative path. */
const importsOf = (file: string): readonly string[] =>
  [...readFileSync(join(root, file), "utf8").matchAll(/(?:from |import[ (])"(\.[^"]+)"/g)].map(([, path = ""]) =>
    posix.join(posix.dirname(file), path),
  )

/** Areas share helpers and demos. This maps each area to those that its tests import, directly or not. */
const helpersByArea = (): ReadonlyMap<string, ReadonlySet<string>> => {
  const imports = new Map(
    filesMatching("{properties,demos}/**/*.{ts,tsx}", root).map((file) => [file, importsOf(file)]),
  )
  const helpersOf = (tests: readonly string[]) => {
    const found = new Set(tests.map((file) => posix.join("properties", file)))
    for (const file of found) for (const each of imports.get(file) ?? []) if (!each.startsWith("src/")) found.add(each)
    return found
  }
  return new Map([...Map.groupBy(slowFiles, projectOf)].map(([area, tests]) => [area, helpersOf(tests)]))
}

/** The areas that some changed files need, each with the first file that needs it. */
export const areasFor = (paths: readonly string[]): ReadonlyMap<string, string> => {
  const helpers = helpersByArea()
  const areasOf = (path: string): readonly string[] => {
    const [, own = allAreas] = table.find(([glob]) => posix.matchesGlob(path, glob)) ?? []
    return allAreas.filter((area) => own.includes(area) || helpers.get(area)?.has(path))
  }
  const reasons = new Map<string, string>()
  // The widest changes come first, so that few files explain all areas.
  const needs = paths.map((path) => ({ path, areas: areasOf(path) })).sort((a, b) => b.areas.length - a.areas.length)
  for (const { path, areas } of needs) for (const area of areas) if (!reasons.has(area)) reasons.set(area, path)
  return reasons
}
