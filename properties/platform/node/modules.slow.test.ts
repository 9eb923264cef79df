/** The slow counterpart of modules.test.ts. */
import { execFileSync } from "node:child_process"
import { createRequire } from "node:module"
import { join } from "node:path"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { runs } from "../../support/thorough/scale.ts"
import { client, project, withRequire } from "./modules.fixtures.ts"
import { responseOf, systemIn } from "./programs.ts"

/** Calls the client of each project in real Node. They share one process, so they must leave no hooks behind. */
const inNode = (mains: readonly string[]): readonly unknown[] => {
  const script = `const results = []
    for (const main of process.argv.slice(1)) results.push(await (await import(url.pathToFileURL(main))).default().call())
    console.log(JSON.stringify(results))`
  return JSON.parse(
    `${execFileSync(process.execPath, ["--no-warnings", "--input-type=module", "-e", script, ...mains])}`,
  )
}

const expectSameAsNode = async (all: readonly Readonly<Record<string, string>>[], main = "main.mjs") => {
  const folders = all.map((files) => project(files))
  const real = inNode(folders.map((folder) => join(folder, main)))
  for (const [nth, folder] of folders.entries())
    expect(await responseOf(systemIn(folder, main)), JSON.stringify(all[nth], null, 2)).toEqual(real[nth])
}

describe("a generated graph of modules", () => {
  const size = 6
  const edge = fc.record({
    to: fc.nat(size - 1),
    how: fc.constantFrom("import", "reexport", "star", "require", "late import", "late require"),
  })
  const module = fc.record({
    extension: fc.constantFrom("mjs", "mjs", "cjs"),
    isPackage: fc.boolean(),
    edges: fc.array(edge, { minLength: 1, maxLength: 4 }),
  })
  type Graph = readonly (typeof module extends fc.Arbitrary<infer A> ? A : never)[]

  /** Each module logs its evaluation and has a counter. After the start, each edge increments and reads the counter at its end. */
  const filesOf = (graph: Graph) => {
    const at = (nth: number) => graph[nth] as Graph[number]
    const pathOf = (nth: number) =>
      `${at(nth).isPackage ? `node_modules/m${nth}` : `src/m${nth}`}/index.${at(nth).extension}`
    const sourceOf = ({ extension, edges }: Graph[number], nth: number) => {
      const isEs = extension === "mjs"
      const lines = edges.map(({ to, how }, index) => {
        const specifier = JSON.stringify(at(to).isPackage ? `m${to}` : `../../${pathOf(to)}`)
        const use = (module: string) =>
          `globalThis.later.push(async () => { const it = ${module}; it.bump${to}(); return it.read${to}() })`
        // Node rejects a cycle that passes through `require`, so only late edges lead back.
        if (how === "late require") return use(`require(${specifier})`)
        if (how === "late import" || to <= nth) return use(`await import([${specifier}][0])`)
        if (how === "require" || !isEs) return `const m${index} = require(${specifier}); ${use(`m${index}`)}`
        // From CommonJS, Node would also pass on the name "module.exports", which changes what `require` returns.
        if (how === "star" && at(to).extension === "mjs") return `export * from ${specifier}`
        if (how === "reexport") return `export { read${to} as other${index} } from ${specifier}`
        return `import { bump${to} as bump${index}_, count${to} as count${index}_ } from ${specifier}
          globalThis.later.push(() => (bump${index}_(), count${index}_))`
      })
      const own = isEs
        ? `${withRequire}; export let count${nth} = 0; export const bump${nth} = () => count${nth}++, read${nth} = () => count${nth}`
        : `exports.count${nth} = 0; exports.bump${nth} = () => exports.count${nth}++; exports.read${nth} = () => exports.count${nth}`
      return [own, ...lines, `globalThis.log.push(${nth})`].join("\n")
    }
    return {
      ...Object.fromEntries(graph.map((each, nth) => [pathOf(nth), sourceOf(each, nth)])),
      ...Object.fromEntries(
        graph.map(({ extension }, nth) => [
          `node_modules/m${nth}/package.json`,
          `{ "exports": "./index.${extension}" }`,
        ]),
      ),
      "main.mjs": client(`Object.assign(globalThis, { log: [], later: [] })
        const names = Object.keys(await import("./${pathOf(0)}")).filter((name) => name !== "module.exports")
        const counts = []
        for (const step of globalThis.later) counts.push(await step())
        return [globalThis.log, counts, names.sort()]`),
    }
  }

  it("is evaluated as in Node: each module once, in the same order, with the same bindings", async () => {
    const graphs = await fc.sample(fc.array(module, { minLength: size, maxLength: size }), { numRuns: runs(40) })
    await expectSameAsNode(graphs.map(filesOf))
  })
})

describe("the loader", () => {
  it("behaves as Node's in special cases", () =>
    expectSameAsNode([
      // A cycle can call a function before the body of its module has run.
      {
        "main.mjs": client(
          "return early",
          'import { early } from "./b.mjs"; export function hoisted() { const f = () => 1; return f.name }',
        ),
        "b.mjs": 'import { hoisted } from "./main.mjs"; export const early = hoisted()',
      },
      // The names of CommonJS pass through several indexes.
      {
        "main.mjs": client("return name", 'import { name } from "./outer.mjs"'),
        "outer.mjs": 'export * from "./inner.mjs"',
        "inner.mjs": 'export * from "./common.cjs"',
        "common.cjs": "exports.name = 1",
      },
      // Bundlers name their helpers as esbuild does.
      { "main.mjs": client("return __sep", 'import { sep } from "node:path"; var __sep = sep') },
      // A top-level await delays the importers, but not the siblings.
      {
        "main.mjs": client(
          'return [log, await import("./slow.mjs").then(() => log.length)]',
          'import { log } from "./log.mjs"; import "./user.mjs"; import "./fast.mjs"',
        ),
        "log.mjs": "export const log = []",
        "user.mjs": 'import { log } from "./log.mjs"; import "./slow.mjs"; log.push("user")',
        "slow.mjs":
          'import { log } from "./log.mjs"; log.push("starts"); await new Promise((done) => setTimeout(done, 5)); log.push("ends")',
        "fast.mjs": 'import { log } from "./log.mjs"; log.push("fast")',
      },
      // Failures.
      {
        "main.mjs": client(
          `const attempt = async (load) => { try { return (await load()).default } catch (error) { return error.code ?? error.name } }
          const results = []
          for (const file of ["./throws.mjs", "./throws.mjs", "./waits.mjs", "./missing.mjs", "./no-name.mjs", "./invalid.mjs"])
            results.push(await attempt(() => require(file)), await attempt(() => import(file)))
          return [results, globalThis.thrown]`,
          withRequire,
        ),
        "throws.mjs": "globalThis.thrown = (globalThis.thrown ?? 0) + 1; throw new RangeError()",
        "waits.mjs": "export default await 1",
        "no-name.mjs": 'import { nothing } from "./waits.mjs"; export default nothing',
        "invalid.mjs": "export default {;",
      },
      // A package with two builds, a query, a data URL, a name in quotes, a hidden import, and text that looks like an import.
      {
        "node_modules/dual/package.json": '{ "exports": { "import": "./a.mjs", "require": "./a.cjs" } }',
        "node_modules/dual/a.mjs": 'const it = {}; export { it as default, it as "a b" }',
        "node_modules/dual/a.cjs": "module.exports = {}",
        "a b%.mjs": "export default import.meta.url.split('/').at(-1)",
        "main.mjs": client(
          `const all = await Promise.all(["dual", "./a%20b%25.mjs?v=1", "data:text/javascript,export default 3"].map((each) => import(each)))
          const hidden = await new Function("name", "return import(name)")("node:path")
          return [all[0].default === it, require("dual") === it, all[1].default, all[2].default, hidden.sep, \`\nimport "x";\n\`]`,
          `${withRequire}; import { "a b" as it } from "dual"`,
        ),
      },
      // The steps of `require` that require-in-the-middle, module-alias and pirates replace.
      {
        "real.js": "module.exports = 'VALUE'",
        "main.mjs": client(
          `const seen = []
          const { _resolveFilename: resolve, prototype: { require: load }, _extensions: { ".js": compile } } = Module
          Module.prototype.require = function (id) { seen.push(id); return load.call(this, id) }
          Module._resolveFilename = (id, ...rest) => resolve.call(Module, id === "@alias" ? "./real.js" : id, ...rest)
          Module._extensions[".js"] = (module, file) => {
            module._compile = (source) => Module.prototype._compile.call(module, source.replace("VALUE", "changed"), file)
            compile(module, file)
          }
          const results = [require("@alias"), require("os") === process.getBuiltinModule("os"), seen]
          ;[Module._resolveFilename, Module.prototype.require, Module._extensions[".js"]] = [resolve, load, compile]
          return results`,
          withRequire,
        ),
      },
      // Synchronous hooks.
      {
        "es.mjs": "export default 'VALUE'",
        "common.cjs": "module.exports = 'VALUE'",
        "main.mjs": client(
          `const hooks = Module.registerHooks({
            resolve: (id, context, next) => (id === "virtual" ? { url: "virtual:one", shortCircuit: true } : next(id, context)),
            load(url, context, next) {
              if (url === "virtual:one") return { format: "module", source: "export default 1", shortCircuit: true }
              const loaded = next(url, context)
              return { ...loaded, source: String(loaded.source).replace("VALUE", loaded.format) }
            },
          })
          const results = [(await import("virtual")).default, (await import("./es.mjs")).default, require("./common.cjs")]
          hooks.deregister()
          return results`,
          withRequire,
        ),
      },
    ]))
})

describe("the file that defines a system", () => {
  const spec = { name: "test", description: "A test.", calls: { call: fc.constant(null) }, invariants: () => ({}) }
  const pieces = [
    " ",
    " (",
    ")",
    "%",
    "%20",
    "#",
    "?",
    "*",
    "'",
    '"',
    "$&",
    ":1:2",
    " at ",
    "\n",
    "é",
    "雪",
    "😀",
    "a",
    "node_modules",
  ]
  const names = fc.array(fc.constantFrom(...pieces), { minLength: 1, maxLength: 4 }).map((parts) => parts.join(""))

  it("may be at any path, which also appears in source locations", () =>
    fc.assert(
      fc.asyncProperty(
        names,
        fc.constantFrom("cjs", "mjs"),
        fc.constantFrom("cjs", "mjs", "ts"),
        async (name, own, other) => {
          const [exported, program] = [own === "cjs" ? "exports.define =" : "export const define =", `${name}.${other}`]
          const folder = project(
            {
              [`system.${own}`]: `${exported} (define, spec) => define(spec)`,
              [program]: `\n${other === "cjs" ? "module.exports =" : "export default"} () => ({ call: () =>\nnew BroadcastChannel("").postMessage(1) })`,
            },
            name,
          )
          const { define } = createRequire(import.meta.url)(join(folder, `system.${own}`))
          const system = define(defineNodeSystem, { ...spec, nodes: { idle: () => {} }, client: `./${program}` })
          expect(await responseOf(system)).toContain(`c1 used BroadcastChannel at ${join(folder, program)}:3:26: `)
        },
      ),
      {
        numRuns: runs(20),
        examples: [
          [pieces.join(""), "mjs", "ts"],
          [pieces.join(""), "cjs", "cjs"],
        ],
      },
    ))
})
