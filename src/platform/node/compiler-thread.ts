/**
 * The thread that resolves and compiles ES modules and TypeScript, one file at a time. esbuild runs plugins only in its asynchronous
 * API, and a simulation cannot wait for a promise of the host, so compiler.ts blocks on this thread instead.
 *
 * An ES module takes two passes. The first removes types, and prints imports and exports in a fixed form. The second replaces each
 * imported name by a property of its module, such as `__import0.readFile`, which keeps the binding live.
 */
import { existsSync } from "node:fs"
import { createRequire } from "node:module"
import { dirname, extname } from "node:path"
import { type MessagePort, workerData } from "node:worker_threads"
import { type BuildFailure, build, type Loader, type PluginBuild, type ResolveResult, stop, transform } from "esbuild"
import { parseTsconfig, type TsConfigJson } from "get-tsconfig"
import { readSource } from "#simulator/files"
import { assignmentsIn, attempt, dynamicImport, isInPackage, tsconfigOf } from "./source-files.ts"

/** An `import` or `export … from` statement. */
export interface Import {
  readonly specifier: string
  /** The exports that the module's own code uses. `*` stands for all. */
  readonly names: readonly string[]
  /** Whether the statement only passes names on to other modules. */
  readonly isReexport: boolean
  /** Whether it is `export * from`. */
  readonly isStar: boolean
}

/** An export that comes from the import number `from`, where it has the name `name`. */
export interface Reexport {
  readonly from: number
  readonly name: string
}

/** The imports and exports of an ES module. */
export interface ModuleInterface {
  readonly imports: readonly Import[]
  /** Each exported name, with its origin if that is another module. */
  readonly exports: ReadonlyMap<string, Reexport | undefined>
  /** Whether it has a top-level `await`. */
  readonly isAsync: boolean
}

interface Output {
  /** A function body. For an ES module, it returns a generator, which es-modules.ts drives. Lines and columns match the map. */
  readonly code: string
  readonly map: string
  /** Undefined for TypeScript that uses `module.exports`. */
  readonly outline?: ModuleInterface
  readonly assigned: readonly string[]
}

const loaders: Readonly<Record<string, Loader>> = {
  ".ts": "ts",
  ".mts": "ts",
  ".cts": "ts",
  ".tsx": "tsx",
  ".jsx": "jsx",
}

/** Matches the ways in which CommonJS tests whether a module is the main one. TypeScript that compiles to CommonJS uses them too. */
const mainTest = /\b(?:require\.main *[=!]==? *module|module *[=!]==? *require\.main)\b(?!\.)/g

const common = { sourcesContent: false, logLevel: "silent", legalComments: "none" } as const

/** Parses JSON that may have comments and trailing commas. */
const parseJsonc = (text: string): unknown => {
  const without = (pattern: RegExp, all: string) =>
    all.replace(new RegExp(String.raw`("(?:[^"\\]|\\.)*")|${pattern.source}`, "g"), "$1")
  return JSON.parse(without(/,(?=\s*[}\]])/, without(/\/\/.*|\/\*[\s\S]*?\*\//, text.trim())))
}

/** The option `emitDecoratorMetadata` of a tsconfig.json, if it or one of its bases sets it. `derived` are the files that extend it. */
const emitsMetadata = (file: string, derived: readonly string[] = []): boolean | undefined => {
  const resolved = attempt(() => parseTsconfig(file))
  if (resolved !== undefined) return resolved.compilerOptions?.emitDecoratorMetadata
  // That parser throws if a base is not installed, but esbuild compiles the program with the other files.
  const own = attempt(() => parseJsonc(readSource(file))) as TsConfigJson | undefined
  const { resolve } = createRequire(file)
  const inherited = [own?.extends ?? []]
    .flat()
    .flatMap((base) => attempt(() => resolve(`${base}/tsconfig.json`)) ?? attempt(() => resolve(base)) ?? [])
    .filter((base) => !derived.includes(base))
    .map((base) => emitsMetadata(base, [...derived, file]))
  return own?.compilerOptions?.emitDecoratorMetadata ?? inherited.findLast((each) => each !== undefined)
}

const firstPass = async (file: string, source: string, format: "esm" | "cjs", isOnHost: boolean): Promise<string> => {
  const loader = loaders[extname(file)] ?? "js"
  const options = {
    ...common,
    format,
    platform: "node",
    target: `node${process.versions.node}`,
    // Without template literals, no line of a string can look like an import statement.
    supported: { "template-literal": false },
    define: { "import.meta": "__meta" },
    keepNames: true,
    sourcemap: "inline",
  } as const
  const contents = source
    .replace(/^#!.*/, "")
    .replace(mainTest, (test) => `${test.includes("!") ? "!" : ""}__meta.main`.padEnd(test.length))
  // The empty export keeps esbuild from taking a file for CommonJS.
  if (loader === "js" && (!isOnHost || isInPackage(file) || !existsSync(file)))
    return (await transform(`${contents}\nexport {}`, { ...options, sourcefile: "source" })).code
  if (!isOnHost) return (await transform(contents, { ...options, loader, sourcefile: "source" })).code
  // Only a build reads tsconfig.json, and follows the file's own source map.
  const [resolveDir, tsconfig] = [dirname(file), isInPackage(file) ? undefined : tsconfigOf(file)]
  // For a file that it cannot decode, esbuild would name no cause.
  if (tsconfig) readSource(tsconfig)
  const { outputFiles } = await build({
    ...options,
    ...(tsconfig && { tsconfig }),
    stdin: { contents, loader, resolveDir, sourcefile: "source" },
    absWorkingDir: resolveDir,
    outfile: "compiled",
    write: false,
  })
  const code = outputFiles[0]?.text ?? ""
  // The metadata has the types of a class, which esbuild does not know. Without it, NestJS starts and then fails every call.
  const hasDecorators = loader !== "js" && /^var __decorateClass = /m.test(code)
  if (tsconfig && hasDecorators && emitsMetadata(tsconfig))
    throw new Error(
      "compile the program with tsc and give the path of its JavaScript, because only tsc implements emitDecoratorMetadata for the decorators",
    )
  return code
}

const string = String.raw`"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'`
const list = String.raw`\{(?:${string}|[^}"'])*\}`
const origin = `(?<from>${string})(?: (?:with|assert) ${list})?`

/** Matches the `import` and `export` statements that esbuild prints. */
const statements = new RegExp(
  String.raw`^(?:(?:import (?:(?<main>[^\s,"'*{]+),? )?(?:\* as (?<all>\S+) |(?<named>${list}) )?(?:from )?|(?<star>export \* from ))${origin}|export (?<exported>${list}));$`,
  "gm",
)

/** The value of a name or a string in generated code. */
const textOf = (token: string): string => new Function(`return ${/^["']/.test(token) ? token : `"${token}"`}`)()

const pairs = new RegExp(String.raw`(${string}|[^\s,]+)(?: as (${string}|[^\s,]+))?`, "g")

/** The names in `{ a, b as c }`, each before and after `as`. */
const pairsIn = (names = "{}"): (readonly [string, string])[] =>
  Array.from(names.slice(1, -1).matchAll(pairs), ([, name = "", as = name]) => [textOf(name), textOf(as)])

/** Removes the `import` and `export` statements, but not their lines. */
const split = (code: string) => {
  const requests: { readonly specifier: string; readonly isStar: boolean }[] = []
  const imported = new Map<string, Reexport>()
  const exported: (readonly [local: string, name: string])[] = []
  const body = code.replace(statements, (statement: string, ...rest: unknown[]) => {
    const { main, all, named, star, from, exported: names } = rest.at(-1) as Record<string, string | undefined>
    exported.push(...pairsIn(names))
    if (from !== undefined) {
      const bind = (name: string, local: string) => imported.set(local, { from: requests.length, name })
      if (main !== undefined) bind("default", textOf(main))
      if (all !== undefined) bind("*", textOf(all))
      for (const pair of pairsIn(named)) bind(...pair)
      requests.push({ specifier: textOf(from), isStar: star !== undefined })
    }
    return statement.replace(/[^\n]/g, "")
  })
  return { body, requests, imported, exported }
}

const isIdentifier = (name: string): boolean => /^[A-Z_$][\w$]*$/i.test(name)

const accessOf = ({ from, name }: Reexport): string => {
  if (name === "*") return `__import${from}`
  return isIdentifier(name) ? `__import${from}.${name}` : `__import${from}[${JSON.stringify(name)}]`
}

/** Matches the helpers that esbuild puts first. A cycle of imports can call a module's functions before its body has run. */
const helpers = /^(?:\nvar __\w+ = (?:Object\.[\w.]+;|\[".*|\([\w, ]*\) => .*(?:\n[ }].*)*))*/

/** `isOnHost` is false for a file that a program has written, to which no tsconfig.json of the host applies. */
const compile = async (file: string, source: string, isOnHost: boolean): Promise<Output> => {
  const first = await firstPass(file, source, "esm", isOnHost)
  const assigned = assignmentsIn(first)
  if (/^export default require_[\w$]+\(\);$/m.test(first)) {
    const { code, map } = await transform(await firstPass(file, source, "cjs", isOnHost), {
      ...common,
      sourcemap: true,
    })
    return {
      code: `var __meta = { main: require.main === module };\n${code.replace(dynamicImport, "__load")}`,
      map,
      assigned,
    }
  }
  const { body, requests, imported, exported } = split(first)
  // A definition cannot contain brackets, so the names that need them are read through getters.
  const quoted = [...imported].filter(([, { name }]) => name !== "*" && !isIdentifier(name))
  const define = Object.fromEntries([
    ...Array.from(imported, ([local, binding]) => [local, accessOf(binding)]),
    ...quoted.map(([local]) => [local, `__quoted.${local}`]),
  ])
  const secondPass = async (isAsync: boolean) => ({
    ...(await transform(body, { ...common, define, sourcemap: true, supported: { "top-level-await": isAsync } })),
    isAsync,
  })
  const { code, map, isAsync } = await secondPass(false).catch(() => secondPass(true))

  const used = new Set([...(code.match(/__import\d+(?:\.[\w$]+)?/g) ?? []), ...quoted.map(([, it]) => accessOf(it))])
  const usedImports = new Set(Array.from(used, (access) => /^__import\d+/.exec(access)?.[0]))
  const isUsed = (binding: Reexport) => (binding.name === "*" ? usedImports : used).has(accessOf(binding))
  const exports = new Map(exported.map(([local, name]) => [name, imported.get(local)]))
  const reexported = new Set(Array.from(exports.values(), (binding) => binding?.from))
  const bindings = Map.groupBy([...imported.values()].filter(isUsed), ({ from }) => from)
  const imports = requests.map((request, nth) => {
    const names = bindings.get(nth)?.map(({ name }) => name) ?? []
    return { ...request, names, isReexport: request.isStar || (names.length === 0 && reexported.has(nth)) }
  })

  const getter = (name: string, local: string) => {
    const binding = imported.get(local)
    return `get ${JSON.stringify(name)}() { return ${binding ? accessOf(binding) : local} },`
  }
  const header = [
    `return (${isAsync ? "async " : ""}function* () { "use strict";`,
    ...requests.map((_, nth) => `var __import${nth};`),
    `var __quoted = { ${quoted.map(([local]) => getter(local, local)).join(" ")} };`,
    `__link({ __proto__: null, ${exported.map(([local, name]) => getter(name, local)).join(" ")} }, (nth, module) => {`,
    `switch (nth) { ${requests.map((_, nth) => `case ${nth}: return __import${nth} = module;`).join(" ")} } });`,
  ].join(" ")
  const rest = `\n${code.replace(dynamicImport, "__load")}`.replace(helpers, "$&; yield;")
  return { code: `${header}${rest}\n})()`, map, outline: { imports, exports, isAsync }, assigned }
}

/** Calls esbuild's resolver, which also knows the `paths` of tsconfig.json, and the extensions that TypeScript omits. */
const resolve = async (specifier: string, resolveDir: string, kind: "import-statement" | "require-call") => {
  let found: ResolveResult | undefined
  const setup = (plugin: PluginBuild) =>
    plugin.onStart(async () => {
      found = await plugin.resolve(specifier, { resolveDir, kind })
    })
  // The conditions are Node's. By default, esbuild would prefer the `module` builds of packages.
  const options = { bundle: true, write: false, platform: "node", logLevel: "silent" } as const
  await build({ ...options, conditions: ["module-sync"], plugins: [{ name: "resolver", setup }] })
  return found?.external === false && found.path !== "" ? found.path : undefined
}

const methods = { compile, resolve }
export type Methods = typeof methods

/** The first error of a request. Its line and column count from 1. */
export interface CompileError {
  readonly text: string
  readonly position: string
}

const failureOf = ({ errors = [], message }: Partial<BuildFailure>): CompileError => {
  const { text = String(message), location } = errors[0] ?? {}
  return { text, position: location ? `:${location.line}:${location.column + 1}` : "" }
}

const { port, responses } = workerData as { readonly port: MessagePort; readonly responses: Int32Array }

port.on("message", async ([method, args]: readonly [keyof Methods, readonly unknown[]]) => {
  const attempt = (): Promise<unknown> => Reflect.apply(methods[method], undefined, args)
  // Ctrl-C also ends esbuild's own process, but the report that follows may still compile files. After `stop`, esbuild starts a new one.
  const result = attempt().catch((error: Error) =>
    /^The service (was stopped|is no longer running)/.test(error.message)
      ? stop().then(attempt)
      : Promise.reject(error),
  )
  port.postMessage(
    await result.then(
      (value) => ({ value }),
      (error) => ({ failure: failureOf(error) }),
    ),
  )
  Atomics.add(responses, 0, 1)
  Atomics.notify(responses, 0)
})
