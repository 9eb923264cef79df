/** What `npm test` writes to a file or a pipe. */
import { spawnSync } from "node:child_process"
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"

const root = join(import.meta.dirname, "../..")

it("logs its progress, and the runs and limits of a search below its title, without colour codes", () => {
  const [, ...options] = JSON.parse(readFileSync(join(root, "package.json"), "utf8")).scripts.test.split(" ")
  // Of more than 20 files, only the search of one specification runs. The other tests are skipped.
  const files = ["leaderless-quorums", "simulator/kernel/", "simulator/run/"]
  const command = ["node_modules/vitest/vitest.mjs", ...options, "--maxWorkers=1", ...files, "-t", "every other"]
  const env = { PATH: process.env.PATH, TERM: "xterm" }
  const { status, stdout } = spawnSync(process.execPath, command, { cwd: root, env, encoding: "utf8" })

  expect(status, stdout).toBe(0)
  expect(stdout).toMatch(/^20 of \d+ test files have run\.$/m)
  expect(stdout).toMatch(/✓ .*every other invariant holds\n +\d+ runs\. .*outage/)
  expect(stdout).toContain("↓")
  expect(stdout).not.toContain("stdout |")
  expect(stdout).not.toContain("\u001b[")
})
