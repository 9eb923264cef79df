/** The watchdog ends a run that hangs in a file or after the last test, and names the file or the process. */
import { spawnSync } from "node:child_process"
import { rmSync } from "node:fs"
import { fileURLToPath } from "node:url"
import { expect, it, onTestFinished } from "vitest"
import { awkwardFolder, writeFiles } from "../support/folders.ts"

const vitest = fileURLToPath(new URL("../../node_modules/vitest/vitest.mjs", import.meta.url))

/** `setup` is code that defines `plugins` and `reporters`. */
const configWith = (setup: string) => `${setup}
export default { plugins, test: { globals: true, maxWorkers: 2, testTimeout: 0, teardownTimeout: 500, reporters } }`

const runVitest = (setup: string, files: Readonly<Record<string, string>>) => {
  const cwd = awkwardFolder("watchdog")
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  writeFiles(cwd, { "vitest.config.mjs": configWith(setup), ...files })
  return spawnSync(process.execPath, [vitest, "run"], { cwd, encoding: "utf8" })
}

it("names each file and child process that hangs, and ends the run", () => {
  // The interval reports progress until both files hang, however long they take to start.
  const setup = `import { existsSync } from "node:fs"
    import { Watchdog } from "${new URL("../support/watchdog.ts", import.meta.url)}"
    const watchdog = new Watchdog(500)
    const [plugins, reporters] = [[], [watchdog]]
    setInterval(() => ["import", "child"].every(existsSync) || watchdog.onTestModuleEnd({}), 10).unref()`
  const { status, stderr } = runVitest(setup, {
    "import.test.mjs": `import { writeFileSync } from "node:fs"
      await new Promise(() => writeFileSync("import", ""))`,
    "child.test.mjs": `import { spawnSync } from "node:child_process"
      it("waits", () => spawnSync("sh", ["-c", ": > child; sleep 1234"]))`,
  })
  expect(stderr).toContain("import.test.mjs is stuck in or after its import.")
  expect(stderr).toContain("child.test.mjs is stuck in or after")
  expect(stderr).toContain("sleep 1234")
  expect(status).toBe(1)
})

it.each([0, 1])("names a process that outlives its worker, and keeps the exit code %i of the tests", (code) => {
  // The project's own configuration adds the watchdog to any reporters.
  const setup = `import project from "${new URL("../vitest.config.ts", import.meta.url)}"
    const [plugins, reporters] = [project.plugins, ["dot"]]`
  // The loop ends when its output has no reader any more.
  const { status, stderr } = runVitest(setup, {
    "orphan.test.mjs": `import { spawn } from "node:child_process"
      it("leaves a process", () => {
        spawn("sh", ["-c", "while echo; do sleep 1; done"], { stdio: "inherit" })
        expect(${code}).toBe(0)
      })`,
  })
  expect(stderr).toContain("The tests ended 1.5 s ago, but a process delays the exit.")
  expect(stderr).toContain("sh -c while echo")
  expect(status).toBe(code)
})
