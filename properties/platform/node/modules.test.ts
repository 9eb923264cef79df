/** The module loader of plain Node programs, compared with Node's own, and the paths at which it finds programs. */
import { execFileSync } from "node:child_process"
import { createRequire } from "node:module"
import { join, posix, sep } from "node:path"
import { runInThisContext } from "node:vm"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { runs } from "../../support/thorough/scale.ts"
import { projects, responseOf, systemIn } from "./programs.ts"

const project = projects()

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

const client = (body: string, imports = "") => `${imports}\nexport default () => ({ async call() { ${body} } })`
const withRequire =
  'import Module, { createRequire } from "node:module"; const require = createRequire(import.meta.url)'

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

  it("is evaluated as in Node: each module once, in the same order, with the same bindings", {
    tags: "slow",
  }, async () => {
    const graphs = await fc.sample(fc.array(module, { minLength: size, maxLength: size }), { numRuns: runs(40) })
    await expectSameAsNode(graphs.map(filesOf))
  })
})

describe("the loader", () => {
  const errors = {
    "node_modules/errors/package.json": '{ "type": "module", "exports": "./index.js", "sideEffects": false }',
    "node_modules/errors/index.js": 'export * from "./not-found.js"; export { Other } from "./other.js"',
    "node_modules/errors/not-found.js": "export class NotFound extends Error {}",
    "node_modules/errors/other.js": 'import { NotFound } from "./index.js"; export class Other extends NotFound {}',
  }

  it("gives CommonJS and an ES module package the same class of another package", async () => {
    const folder = project({
      ...errors,
      "node_modules/server/package.json": '{ "type": "module", "exports": "./index.js" }',
      "node_modules/server/index.js": `import { NotFound } from "errors"
        export const statusOf = (error) => (error instanceof NotFound ? 404 : 500)`,
      "main.js": `const { statusOf } = require("server"), { NotFound, Other } = require("errors")
        module.exports = () => ({ call: () => [new NotFound(), new Other(), new Error()].map(statusOf) })`,
    })
    expect(await responseOf(systemIn(folder, "main.js"))).toEqual([404, 404, 500])
  })

  it("behaves as Node's in special cases", { tags: "slow" }, () =>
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
    ]),
  )

  it("compiles TypeScript with its tsconfig.json, whether it is written as an ES module or as CommonJS", async () => {
    const folder = project({
      "tsconfig.json": '{ "compilerOptions": { "experimentalDecorators": true, "paths": { "@/*": ["./src/*"] } } }',
      "src/types.ts": "export interface Count {}; export const counts: Count[] = []",
      "src/index.ts": 'export { Count, counts } from "./types.js"',
      "src/old.ts": 'import types = require("./types"); export = { size: () => types.counts.length }',
      "main.ts": client(
        "class Routes { @route get() {} }; return [counts, size()]",
        'import { Count, counts } from "@/index"; import { size } from "./src/old"; const route = (_: Count, name: string) => void counts.push(name)',
      ),
    })
    expect(await responseOf(systemIn(folder, "main.ts"))).toEqual([["get"], 1])
  })

  it.each([
    ['\nimport "./missing.js"', "Cannot find module './missing.js' at FOLDER/used.mjs:2:8"],
    ["\nconst a = {;", 'Expected identifier but found ";" at FOLDER/used.mjs:2:12'],
    [
      'import { Gone } from "errors"; new Gone()',
      'MOUNT/node_modules/errors/index.js has no export "Gone" at FOLDER/used.mjs',
    ],
  ])("reports an error in an imported file when the system is defined: %j", (source, message) => {
    const folder = project({ ...errors, "main.mjs": 'import "./used.mjs"', "used.mjs": source })
    const mount = posix.join("/host", ...folder.split(sep))
    const expected = message.replace("MOUNT", () => mount).replace("FOLDER/", () => folder + sep)
    expect(() => systemIn(folder, "main.mjs")).toThrow(`test: client: ${expected}`)
  })

  it.each(["main.mjs", "main.ts", "main.cts"])(
    "ignores a missing file in a branch that never runs: %s",
    async (main) => {
      const body =
        'if (process.env.NEVER) { await import("./missing.js"); await import("missing"); require("missing") } return 1'
      expect(await responseOf(systemIn(project({ [main]: client(body) }), main))).toBe(1)
    },
  )

  it.each(["main.mjs", "main.ts"])(
    "gives the folder of a caller to packages that read call sites: %s",
    async (main) => {
      const folder = project({
        "node_modules/caller/index.js": `exports.load = (name) => {
        const format = Error.prepareStackTrace
        Error.prepareStackTrace = (_, frames) => frames
        const [, caller] = new Error().stack
        Error.prepareStackTrace = format
        return require("node:module").createRequire(caller.getFileName())(name)
      }`,
        "sibling.cjs": "module.exports = 1",
        [main]: client('return load("./sibling.cjs")', 'import { load } from "caller"'),
      })
      expect(await responseOf(systemIn(folder, main))).toBe(1)
    },
  )

  it("lets a package replace a global that it has first inspected, any number of times", async () => {
    const body = `if (Object.getOwnPropertyDescriptor(globalThis, "fetch")?.configurable)
      for (const value of [() => 1, () => 2]) Object.defineProperty(globalThis, "fetch", { value })
    for (const value of [3, 4]) globalThis.escape = () => value
    return [fetch(), escape(), Object.hasOwn(globalThis, "missing")]`
    expect(await responseOf(systemIn(project({ "main.mjs": client(body) }), "main.mjs"))).toEqual([2, 4, false])
  })

  it.each([
    ["fs.fsyncSync(fs.openSync(file))", "crash:app@20+10", "written"],
    ["", "crash:app@20+10", "project"],
    ["", "stop:app@20+10", "written"],
    ["fs.fsyncSync(fs.openSync(file))", "wipe:app@20+10", "project"],
  ])("loads what the disk has after a restart: %s %s", async (sync, faults, expected) => {
    const folder = project({
      "value.js": 'module.exports = "project"',
      "app.js": `const fs = require("fs"), file = require.resolve("./value"), value = require(file)
        fs.writeSync(fs.openSync(file, "r+"), 'module.exports = "written"'); ${sync}
        require("http").createServer((_, response) => response.end(value)).listen(80)`,
      "main.mjs": client('return (await fetch("http://app")).text()'),
    })
    expect(await responseOf(systemIn(folder, "main.mjs", { app: ["app.js"] }), faults)).toBe(expected)
  })

  it("names the package through which a program has reached something that is refused", async () => {
    const folder = project({
      "node_modules/@scope/outer/index.js": 'exports.start = () => require("inner").start()',
      "node_modules/inner/index.js": 'exports.start = () => new BroadcastChannel("").postMessage(1)',
      "main.mjs": client("start()", 'import { start } from "@scope/outer"'),
    })
    expect(await responseOf(systemIn(folder, "main.mjs"))).toMatch(
      /^c1 used BroadcastChannel through @scope\/outer at .*main\.mjs:/,
    )
  })

  describe("with emitDecoratorMetadata", () => {
    const options = (isOn: boolean) =>
      `"compilerOptions": { "experimentalDecorators": true, "emitDecoratorMetadata": ${isOn} }`
    const files = {
      "tsconfig.json": `{ // A comment.\n ${options(true)}, }`,
      "on.json": `{ ${options(true)} }`,
      "node_modules/base/tsconfig.json": `{ ${options(true)} }`,
      "decorated.ts": client("return 1", "const mark = () => {}\n@mark class Marked {}"),
      "plain.ts": client("return 1", "/** @mark */ class Plain {}"),
      "compiled.mjs": client("return 1", "var __decorateClass = () => {}"),
    }

    it.each([files["tsconfig.json"], '{ "extends": "./on" }', '{ "extends": ["base"] }'])(
      "refuses a file with decorators in one line: %j",
      (tsconfig) => {
        const folder = project({ ...files, "tsconfig.json": tsconfig })
        expect(() => systemIn(folder, "decorated.ts")).toThrow(
          /^test: client: compile the program with tsc .*decorated\.ts$/,
        )
      },
    )

    it.each([
      ["plain.ts", files["tsconfig.json"]],
      ["compiled.mjs", files["tsconfig.json"]],
      ["decorated.ts", `{ "extends": "./on.json", ${options(false)} }`],
    ])("runs a file that the option does not affect: %s", async (main, tsconfig) => {
      expect(await responseOf(systemIn(project({ ...files, "tsconfig.json": tsconfig }), main))).toBe(1)
    })
  })

  it("refuses asynchronous hooks with their line, but only if an import would use them", async () => {
    const withHooks = (body: string) => {
      const folder = project({
        "late.mjs": "",
        "main.mjs": client(body, `${withRequire}\nModule.register("./hooks.mjs")`),
      })
      return responseOf(systemIn(folder, "main.mjs"))
    }
    expect(await withHooks("return 1")).toBe(1)
    expect(await withHooks('await import("./late.mjs")')).toMatch(
      /^c1 used register of node:module at .*main\.mjs:2:8: /,
    )
  })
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

  it("may be at any path, which also appears in source locations", { tags: "slow" }, () =>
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
    ),
  )

  it("must be known, because the working folder may have other programs of the same name", () => {
    const define = runInThisContext("(define, spec) => define(spec)")
    expect(() => define(defineNodeSystem, { ...spec, nodes: { idle: () => {} }, client: "./src/index.ts" })).toThrow(
      "test: cannot tell which file calls defineNodeSystem",
    )
  })
})

it("a program has POSIX paths on any host, and finds the files beside it", async () => {
  const imports = ["fs", "os", "path", "url"].map((name) => `import ${name} from "node:${name}"`).join(";")
  const body = `const file = path.join(url.fileURLToPath(import.meta.url), "../data.txt")
    const texts = [file, url.pathToFileURL(file), path.relative(".", file)].map((each) => fs.readFileSync(each, "utf8"))
    return [path.sep, os.EOL, ...texts]`
  const folder = project({ "main.mjs": client(body, imports), "data.txt": "7" })
  expect(await responseOf(systemIn(folder, "main.mjs"))).toEqual(["/", "\n", "7", "7", "7"])
})
