/** Settings of Vitest and fast-check under which a simulation cannot run get one line that says what to change. */
import { spawnSync } from "node:child_process"
import { readFileSync, rmSync } from "node:fs"
import { join, posix } from "node:path"
import * as fc from "fast-check"
import { expect, it, onTestFinished } from "vitest"
import { holds } from "#search/testing"
import { deposits } from "../../../demos/services/deposits/system.ts"
import { writeFiles } from "../../support/folders.ts"

const root = join(import.meta.dirname, "../../..")

/** Runs Vitest on a test of a Node program, in a folder that resolves the clone's packages. */
const vitestWith = (test: object, setup = "") => {
  const folder = join(root, ".snowglobe", `runners-${crypto.randomUUID()}`)
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const config = {
    test: { ...test, setupFiles: ["setup.js"], testTimeout: 0, server: { deps: { external: ["/dist/"] } } },
  }
  writeFiles(folder, {
    "vitest.config.js": `export default ${JSON.stringify(config)}`,
    "setup.js": `import { vi } from "vitest"\n${setup}`,
    "a.test.js": `import { holds } from "snowglobe"
      import { test } from "vitest"
      import { deposits } from "../../demos/services/deposits/system.ts"
      test("holds", () => holds(deposits, { seed: 1, numRuns: 2, unknown: "allow" }))`,
  })
  const env = { PATH: process.env.PATH, NO_COLOR: "1" }
  const vitest = join(root, "node_modules/vitest/vitest.mjs")
  const { stdout, stderr } = spawnSync(process.execPath, [vitest, "run"], { cwd: folder, env, encoding: "utf8" })
  return stdout + stderr
}

it("refuses fake timers from a setup file, and its advice works", () => {
  expect(vitestWith({}, "vi.useFakeTimers()")).toContain('add import "snowglobe" above them')
  expect(vitestWith({}, 'import "snowglobe"\nvi.useFakeTimers()')).toContain("1 passed")
})

it("refuses a Node program in a vm context", () => {
  expect(vitestWith({ pool: "vmThreads" })).toContain("use the pool forks or threads")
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
