/** Settings of Vitest and fast-check under which a simulation cannot run get one line that says what to change. */
import { spawnSync } from "node:child_process"
import { readFileSync, rmSync } from "node:fs"
import { join, posix } from "node:path"
import * as fc from "fast-check"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import type { JsonTestResults } from "vitest/node"
import { holds } from "#search/testing"
import { deposits } from "../../../demos/services/deposits/system.ts"
import { writeFiles } from "../../support/folders.ts"

const root = join(import.meta.dirname, "../../..")

const testOfNodeProgram = `import { holds } from "snowglobe"
  import { defineNodeSystem } from "snowglobe/node"
  import { test } from "vitest"
  const nodes = { app: async () => await new Promise((resolve) => setTimeout(resolve, 10)) }
  const system = defineNodeSystem({ name: "app", description: "It waits.", nodes, invariants: () => ({}) })
  test("holds", () => holds(system, { seed: 1, numRuns: 2, unknown: "allow" }))`

/** Each is a project of one run of Vitest, with a worker of its own. */
const settings = {
  fake: { pool: "forks", setup: "vi.useFakeTimers()" },
  advised: { pool: "forks", setup: 'import "snowglobe"\nvi.useFakeTimers()' },
  vm: { pool: "vmThreads", setup: "" },
}

describe("Vitest", () => {
  // This folder resolves the clone's packages.
  const folder = join(root, ".snowglobe", `runners-${crypto.randomUUID()}`)
  let files: JsonTestResults["testResults"]

  beforeAll(() => {
    const projects = Object.entries(settings).map(([name, { pool, setup }]) => {
      writeFiles(folder, {
        [`${name}.setup.js`]: `import { vi } from "vitest"\n${setup}`,
        [`${name}.test.js`]: testOfNodeProgram,
      })
      const paths = { include: [`${name}.test.js`], setupFiles: [`${name}.setup.js`] }
      return { test: { name, pool, ...paths, testTimeout: 0, server: { deps: { external: ["/dist/"] } } } }
    })
    writeFiles(folder, { "vitest.config.js": `export default ${JSON.stringify({ test: { projects } })}` })
    const { PATH, NODE_COMPILE_CACHE } = process.env
    const args = [join(root, "node_modules/vitest/vitest.mjs"), "run", "--reporter=json", "--outputFile=results.json"]
    spawnSync(process.execPath, args, { cwd: folder, env: { PATH, NODE_COMPILE_CACHE, NO_COLOR: "1" } })
    files = JSON.parse(readFileSync(join(folder, "results.json"), "utf8")).testResults
  })
  afterAll(() => rmSync(folder, { recursive: true }))

  const resultWith = (setting: keyof typeof settings) =>
    files.find(({ name }) => name.endsWith(`${setting}.test.js`))?.assertionResults[0]

  it("refuses fake timers from a setup file, and its advice works", () => {
    expect(resultWith("fake")?.failureMessages?.join()).toContain('add import "snowglobe" above them')
    expect(resultWith("advised")?.status).toBe("passed")
  })

  it("refuses a Node program in a vm context", () => {
    expect(resultWith("vm")?.failureMessages?.join()).toContain("use the pool forks or threads")
  })
})

it.each([fc.beforeEach, fc.afterEach])("refuses an asynchronous hook beside a Node program", async (hook) => {
  const checked = holds(deposits, { seed: 1, numRuns: 2, plugins: [hook(async () => {})] })
  await expect(checked).rejects.toThrow(/^deposits\/storm: .* make its hook synchronous$/)
})

it("the guide's trigger for watch mode matches a program, and no saved page", () => {
  const guide = readFileSync(join(root, "demos/guide/running-tests.md"), "utf8")
  const [, glob = ""] = /configDefaults\.forceRerunTriggers, "(.*)"/.exec(guide) ?? []
  const files = ["src/app.js", "found/register.html", "counterexamples/a.json"]
  expect(files.filter((file) => posix.matchesGlob(`/home/src/shop/${file}`, glob))).toEqual(["src/app.js"])
})
