// @module-tag slow
/** A test run that hangs fails with the name of the file, wherever it hangs. */
import { spawnSync } from "node:child_process"
import { rmSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { expect, it, onTestFinished } from "vitest"
import { awkwardFolder, writeFiles } from "../support/folders.ts"

const vitest = fileURLToPath(new URL("../../node_modules/vitest/vitest.mjs", import.meta.url))

const config = `import { Watchdog } from "${new URL("../support/watchdog.ts", import.meta.url)}"
export default { test: { globals: true, maxWorkers: 2, testTimeout: 2000, hookTimeout: 2000, reporters: [new Watchdog()] } }`

it("names each file and child process that hangs, and ends the run", () => {
  const cwd = awkwardFolder("watchdog")
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  writeFiles(cwd, {
    "vitest.config.mjs": config,
    "import.test.mjs": "await new Promise(() => {})",
    "child.test.mjs": `import { spawnSync } from "node:child_process"
      it("waits", () => spawnSync("sleep", ["1234"]))`,
  })
  const { status, stderr } = spawnSync(process.execPath, [vitest, "run"], { cwd, encoding: "utf8", timeout: 120_000 })
  expect(stderr).toContain("import.test.mjs is stuck in or after its import.")
  expect(stderr).toContain("child.test.mjs is stuck in or after")
  expect(stderr).toContain("sleep 1234")
  expect(status).toBe(1)
})
