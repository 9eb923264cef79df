/** A native addon cannot be loaded. That ends the run only if the program cannot do without it. */
import { describe, expect, it } from "vitest"
import { projects, responseOf, systemIn } from "./programs.ts"

const project = projects()

const packages = {
  "node_modules/native/index.js": `module.exports = require("./fast.node")`,
  "node_modules/native/fast.node": "",
  "node_modules/optional/index.js": `try { require("native") } catch (error) { exports.code = error.code }`,
  "node_modules/optional/esm.mjs": `import { createRequire } from "node:module"
    try { createRequire(import.meta.url)("native") } catch {}`,
  "node_modules/wrapping/index.js": `try { require("native") } catch { throw new Error("Reinstall this package.") }`,
  "node_modules/lazy/index.js": `exports.open = () => require("native")`,
  "client.js": `module.exports = () => ({ call: () => new Promise((done) => setTimeout(done, 50, "done")) })`,
}

const outcomeOf = (server: string) =>
  responseOf(systemIn(project({ ...packages, "server.js": server }), "client.js", { server: ["server.js"] }))

const refusal = /the native addon native\/fast\.node at .*: use a package that is written in/s

describe("a native addon", () => {
  it.each([
    `if (require("optional").code !== "ERR_DLOPEN_DISABLED") throw new Error("another code")`,
    `import "optional/esm.mjs"`,
    `try { require("native") } catch {}`,
    `import("native").catch(() => {})`,
    `try { process.dlopen(module, "fast.node") } catch {}`,
  ])("throws an error that a program can catch: %s", async (server) => {
    expect(await outcomeOf(server)).toBe("done")
  })

  it.each([
    `require("native")`,
    `import "native"`,
    `require("wrapping")`,
    `setTimeout(require("lazy").open, 10)`,
    `import("wrapping").catch(() => process.exit(1))`,
    `process.on("uncaughtException", () => {}); require("native")`,
    `try { require("native") } catch (cause) { setTimeout(() => { throw new Error("failed", { cause }) }, 10) }`,
  ])("ends the run if the process fails without it: %s", async (server) => {
    expect(await outcomeOf(server)).toMatch(refusal)
  })

  it("ends the run if a client cannot start without it", async () => {
    const folder = project({ ...packages, "client.js": `require("wrapping")` })
    expect(await responseOf(systemIn(folder, "client.js"))).toMatch(refusal)
  })

  it.each([
    `require("optional"); throw new Error("a bug")`,
    `import "optional/esm.mjs"; throw new Error("a bug")`,
    `try { require("native") } catch {} setTimeout(() => { throw new Error("a bug") }, 10)`,
  ])("is not blamed for another defect: %s", async (server) => {
    expect(await outcomeOf(server)).toMatch(/a bug/)
  })
})
