/** A process's changes to built-in objects reach no other process, no later run and not the host. */
import { join } from "node:path"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { runs } from "../../support/thorough/scale.ts"
import { projects, responseOf, systemIn } from "./programs.ts"

const project = projects()

/** Serves the value of `expression`, after running `setup` while the module loads, and `handler` for each request. */
const server = (port: number, expression: string, setup = "", handler = "") => `${setup}
  require("http").createServer((_, response) => {
    ${handler}
    setTimeout(() => response.end(String(${expression})), 20)
  }).listen(${port})`

/** Returns what the changed process, its sibling, another node and the client observe, in two runs. */
const observe = async (expression: string, setup: string, handler = "") => {
  const folder = project({
    "changed.js": server(1001, expression, setup, handler),
    "other.js": server(1002, expression),
    "client.js": `const get = (url) => new Promise((resolve) => require("http").get(url, (it) => it.on("data", (data) => resolve(String(data)))))
      module.exports = () => ({ call: async () => [
        ...(await Promise.all(["http://a:1001", "http://a:1002", "http://b:1002"].map(get))), String(${expression}),
      ] })`,
  })
  const system = systemIn(folder, "client.js", { a: ["changed.js", "other.js"], b: ["other.js"] })
  const first = await responseOf(system)
  expect(await responseOf(system)).toEqual(first)
  return { first, file: join(folder, "changed.js") }
}

const onlyTheFirst = ["true", "false", "false", "false"]

describe("a change to a built-in object", () => {
  const owners = ["Array.prototype", "BigInt.prototype", "Reflect", "Math", "Date", "JSON", "Buffer", "Error", "crypto"]
  const inModules = ["net.Socket.prototype", "http.ServerResponse.prototype", "events.prototype", "zlib", "crypto"].map(
    (path) => path.replace(/^\w+/, 'require("$&")'),
  )
  const ways = {
    assignment: (owner: string, key: string, value: string) => `${owner}.${key} = ${value}`,
    definition: (owner: string, key: string, value: string) =>
      `Object.defineProperty(${owner}, "${key}", { value: ${value} })`,
    alias: (owner: string, key: string, value: string) => `Object.assign(${owner}, { ["${key}"]: ${value} })`,
  }
  const times = {
    "while the module loads": (code: string) => [code, ""],
    "after an await": (code: string) => [`Promise.resolve().then(() => setImmediate(() => { ${code} }))`, ""],
    "in a request": (code: string) => ["", code],
  }
  const anyOf = <A extends object>(options: A) => fc.constantFrom(...(Object.keys(options) as (keyof A)[]))

  it("belongs to its process, or is refused with its name and file", { tags: "slow" }, () =>
    fc.assert(
      fc.asyncProperty(
        fc.constantFrom(...owners, ...inModules),
        anyOf(ways),
        anyOf(times),
        async (owner, way, time) => {
          const [setup = "", handler] = times[time](ways[way](owner, "added", "() => 1"))
          const { first, file } = await observe(`"added" in ${owner}`, setup, handler)
          const mayBeRefused =
            time === "in a request" && (way === "alias" || (way === "assignment" && /\)(\.prototype)?$/.test(owner)))
          if (mayBeRefused && typeof first === "string") expect(first).toContain(`.added at ${file}: `)
          else expect(first).toEqual(onlyTheFirst)
          expect(new Function("require", `return "added" in ${owner}`)(process.getBuiltinModule)).toBe(false)
        },
      ),
      { numRuns: runs(12) },
    ),
  )

  const channel = 'require("diagnostics_channel").channel("http.server.request.start")'
  it.each([
    ["the clock", "Date.now() === 5", "Date.now = () => 5"],
    ["random numbers", "Math.random() === 0", "Math.random = () => 0"],
    ["a global class", "new Date().isFake === true", "globalThis.Date = class extends Date { isFake = true }"],
    ["a deleted method", "!Array.prototype.findLast", "delete Array.prototype.findLast"],
    [
      "connect, as in nock",
      'require("net").Socket.prototype.connect.name === "stub"',
      'const { prototype } = require("net").Socket; prototype.connect = function stub() {}',
    ],
    [
      "a permanent symbol, as in reflect-metadata",
      'Symbol.for("registry") in Reflect',
      'Object.defineProperty(Reflect, Symbol.for("registry"), { configurable: false, value: 1 })',
    ],
    [
      "a channel, as in Sentry",
      `${channel}.hasSubscribers && globalThis.seen === 1`,
      `${channel}.subscribe(() => { globalThis.seen = (globalThis.seen ?? 0) + 1 })`,
    ],
    [
      "require, as in OpenTelemetry",
      'require("os") === 1',
      'const { prototype } = require("module"), real = prototype.require; prototype.require = function (id) { return id === "os" ? 1 : real.call(this, id) }',
    ],
    [
      "an async hook",
      "globalThis.hooked === true",
      'require("async_hooks").createHook({ init() { globalThis.hooked = true } }).enable()',
    ],
    [
      "a setting",
      'require("stream").getDefaultHighWaterMark(true) === 3',
      'require("stream").setDefaultHighWaterMark(true, 3)',
    ],
  ])("belongs to its process: %s", async (_, expression, setup) => {
    expect((await observe(expression, setup)).first).toEqual(onlyTheFirst)
  })

  it("belongs to its process if it is an undeclared variable in a request", async () => {
    expect((await observe('typeof undeclared === "number"', "", "undeclared = 1")).first).toEqual(onlyTheFirst)
  })

  it("is refused with its node and file if several processes can have made it", async () => {
    const { first, file } = await observe(
      "1",
      "",
      `require("http").get("http://b:1002", () => Object.assign(Set.prototype, { late() {} }))`,
    )
    expect(first).toContain(`a used an assignment to Set.prototype.late at ${file}: `)
    expect("late" in Set.prototype).toBe(false)
  })

  it("is refused with its line if it cannot be undone", async () => {
    const { first, file } = await observe("1", "Object.freeze(Object.prototype)")
    expect(first).toContain(`a used Object.freeze on Object.prototype at ${file}:1:8: `)
  })
})
