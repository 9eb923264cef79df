/** The module loader of plain Node programs, compared with Node's own, and the paths at which it finds programs. */
import { posix, sep } from "node:path"
import { runInThisContext } from "node:vm"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { client, project, withRequire } from "./modules.fixtures.ts"
import { responseOf, systemIn } from "./programs.ts"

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
      "partial.json": `{ "extends": "not-installed", ${options(true)} }`,
      "node_modules/base/tsconfig.json": `{ ${options(true)} }`,
      "decorated.ts": client("return 1", "const mark = () => {}\n@mark class Marked {}"),
      "plain.ts": client("return 1", "/** @mark */ class Plain {}"),
      "compiled.mjs": client("return 1", "var __decorateClass = () => {}"),
    }

    it.each([
      files["tsconfig.json"],
      '{ "extends": "./on" }',
      '{ "extends": ["base"] }',
      `{ "$schema": "https://a/*", /* A comment. */ "extends": "not-installed", ${options(true)}, // Another.\n }`,
      '{ "extends": "./partial" }',
      '{ "extends": ["base", "not-installed"] }',
    ])("refuses a file with decorators in one line: %j", (tsconfig) => {
      const folder = project({ ...files, "tsconfig.json": tsconfig })
      expect(() => systemIn(folder, "decorated.ts")).toThrow(
        /^test: client: compile the program with tsc .*decorated\.ts$/,
      )
    })

    it.each([
      ["plain.ts", files["tsconfig.json"]],
      ["compiled.mjs", files["tsconfig.json"]],
      ["decorated.ts", `{ "extends": "./on.json", ${options(false)} }`],
      ["decorated.ts", `{ "extends": "not-installed", ${options(false)} }`],
      ["decorated.ts", `{ "extends": "./partial", ${options(false)} }`],
      ["decorated.ts", `{ // ${options(true)}\n "extends": "not-installed" }`],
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
