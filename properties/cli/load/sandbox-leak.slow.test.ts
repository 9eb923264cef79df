/** The first run of a process that awaits a promise is refused and repeated, so each case needs a new process. */
import { spawnSync } from "node:child_process"
import { mkdtempSync, readdirSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { expect, it, onTestFinished } from "vitest"

const url = (path: string) => new URL(path, import.meta.url)
const command = fileURLToPath(url("../../../src/bin/snowglobe"))
const load = ["leak/storm", "--load", fileURLToPath(url("../../support/fixtures/leak.ts"))]
const assertion = `
  const { holds } = await import("${url("../../../dist/index.js")}")
  const { leak } = await import("${url("../../support/fixtures/leak.ts")}")
  await holds(leak)`

it.each([
  ["run", [command, "run", ...load]],
  ["shake", [command, "shake", ...load, "--jobs", "1"]],
  ["shake in 2 processes", [command, "shake", ...load, "--jobs", "2"]],
  ["holds", ["--input-type=module", "--eval", assertion]],
])("%s refuses a write to the real disk after an await, and leaves no file", (_, args) => {
  const cwd = mkdtempSync(join(tmpdir(), "snowglobe-leak-"))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: "utf8" })
  expect(stdout + stderr).toMatch(/writeFileSync of node:fs at .+leak\.ts:\d+/)
  expect(stdout).not.toMatch(/\bholds\b/)
  expect(status).not.toBe(0)
  expect(readdirSync(cwd)).toEqual([])
})
