/** `src` holds only the product: the library, the command or their build uses every file in it. */
import { readFileSync } from "node:fs"
import { posix } from "node:path"
import { parseSync } from "rolldown/utils"
import { expect, it } from "vitest"
import { entryPoints } from "../support/entry-points.ts"
import { filesMatching } from "../support/glob.ts"

/** Stands for all exports of a module. */
const all = "*"

const pathOf = (file: string, specifier: string): string => {
  if (specifier.startsWith(".")) return posix.join(posix.dirname(file), specifier)
  if (/^#systems\/.+\/scenarios$/.test(specifier)) return `src/${specifier.slice(1)}.ts`
  return specifier.startsWith("#") ? `src/${specifier.slice(1)}/index.ts` : specifier
}

/** The names that a module takes from others. `as` is the name under which it re-exports one. */
const linksOf = (file: string, text: string): readonly { from: string; name: string; as?: string }[] => {
  const { staticImports, staticExports, dynamicImports } = parseSync(file, text).module
  return [
    ...staticImports.flatMap(({ moduleRequest: { value: from }, entries }) =>
      entries.length === 0 ? { from, name: all } : entries.map((each) => ({ from, name: each.importName.name ?? all })),
    ),
    ...dynamicImports.map(({ moduleRequest: { start, end } }) => ({ from: text.slice(start + 1, end - 1), name: all })),
    ...staticExports
      .flatMap(({ entries }) => entries)
      .flatMap(({ moduleRequest, importName, exportName }) =>
        moduleRequest ? { from: moduleRequest.value, name: importName.name ?? all, as: exportName.name ?? all } : [],
      ),
  ]
}

/**
 * The files that no entry point uses. A re-export counts only if its name is used, because a layer's `index.ts` would otherwise hide a
 * file that only tests import.
 */
const unusedFiles = (sources: Readonly<Record<string, string>>, entryPoints: readonly string[]): readonly string[] => {
  const links = new Map(Object.entries(sources).map(([file, text]) => [file, linksOf(file, text)]))
  const usedNames = new Map<string, Set<string>>()
  const use = (file: string, wanted: string): void => {
    const names = usedNames.get(file) ?? new Set()
    if (names.has(wanted)) return
    usedNames.set(file, names.add(wanted))
    for (const { from, name, as } of links.get(file) ?? []) {
      if (as === all) use(pathOf(file, from), wanted)
      else if (as === undefined ? names.size === 1 : wanted === all || wanted === as) use(pathOf(file, from), name)
    }
  }
  for (const file of entryPoints) use(file, all)
  return Object.keys(sources).filter((file) => !usedNames.has(file))
}

it("no file in src is used only by tests or tools", () => {
  const root = new URL("../../", import.meta.url)
  const read = (file: string) => readFileSync(new URL(file, root), "utf8")
  const files = filesMatching("src/**/*.{ts,tsx,js,cjs}", root)
  const { exports, bin, scripts } = JSON.parse(read("package.json"))
  const lifecycle = [scripts.prepare, scripts.start, scripts.build]
  // The entry points are the files that the package exports, and those that the command and the build name.
  const named = [JSON.stringify([exports, lifecycle]), read("src/setup/build.js"), read("src/setup/compile.js")]
  const roots = [
    bin.snowglobe,
    ...entryPoints.map(({ file }) => file),
    ...(named.join().match(/src\/[\w/-]+\.c?[jt]s\b/g) ?? []),
    // The bundler of pages starts from these sources.
    "src/web/page/index.ts",
    "src/web/page/node-shims.ts",
  ]
  const sources = Object.fromEntries([bin.snowglobe, ...files].map((file) => [file, read(file)]))
  expect(files.length).toBeGreaterThan(60)
  expect(unusedFiles(sources, roots)).toEqual([])
})

it("a file counts as unused even if an index re-exports it, or another unused file imports it", () => {
  const sources = {
    "src/main.ts": 'import { renamed } from "#layer"\nawait import("./late.ts")',
    "src/late.ts": "",
    "src/layer/index.ts": 'export { a as renamed } from "./a.ts"\nexport { b } from "./b.ts"',
    "src/layer/a.ts": 'import type { T } from "./types.ts"\nexport const a: T = 1',
    "src/layer/types.ts": "export type T = number",
    "src/layer/b.ts": 'import "./c.ts"\nexport const b = 2',
    "src/layer/c.ts": "",
  }
  expect(unusedFiles(sources, ["src/main.ts"])).toEqual(["src/layer/b.ts", "src/layer/c.ts"])
})
