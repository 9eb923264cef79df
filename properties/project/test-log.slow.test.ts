/** What `npm test` writes to a file or a pipe. */
import { spawnSync } from "node:child_process"
import { readFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { awkwardFolder, writeFiles } from "../support/folders.ts"

const root = join(import.meta.dirname, "../..")
const pathOf = (file: string) => JSON.stringify(join(root, file))

/** The project's configuration, with one short specification and 20 other files in place of its tests. */
const files = {
  "vitest.config.mjs": `import config from ${pathOf("properties/vitest.config.ts")}
    const project = (name, include) => ({ test: { name, include, dir: import.meta.dirname, globals: true } })
    config.test.projects = [project("specifications", ["register.test.mjs"]), project("unit", ["unit/*.test.mjs"])]
    export default config`,
  "register.test.mjs": `import { holds } from ${pathOf("src/index.ts")}
    import { oneNode } from ${pathOf("demos/register.ts")}
    test("every invariant holds", () => holds(oneNode, { numRuns: 20 }))
    test.skip("it is skipped")`,
  ...Object.fromEntries(
    Array.from({ length: 20 }, (_, nth) => [`unit/${nth}.test.mjs`, 'test("it passes", () => {})']),
  ),
}

it("logs its progress, and the runs and limits of a search below its title, without colour codes", () => {
  const folder = awkwardFolder("log")
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFiles(folder, files)
  const script: string = JSON.parse(readFileSync(join(root, "package.json"), "utf8")).scripts.test
  const options = script.replace(/.*&& vitest /, "").split(" ")
  const config = options.with(options.indexOf("properties/vitest.config.ts"), join(folder, "vitest.config.mjs"))
  const command = ["node_modules/vitest/vitest.mjs", ...config, "--maxWorkers=1"]
  const env = { PATH: process.env.PATH, TERM: "xterm" }
  const { status, stdout } = spawnSync(process.execPath, command, { cwd: root, env, encoding: "utf8" })

  expect(status, stdout).toBe(0)
  expect(stdout).toMatch(/^20 of \d+ test files have run\.$/m)
  expect(stdout).toMatch(/✓ .*every invariant holds\n +\d+ runs\. .*outage/)
  expect(stdout).toContain("↓")
  expect(stdout).not.toContain("stdout |")
  expect(stdout).not.toContain("\u001b[")
})
