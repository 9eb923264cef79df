/** A tool answers an unknown option with one line. */
import { spawnSync } from "node:child_process"
import { join } from "node:path"
import { expect, it } from "vitest"

it.each(["bench/index.ts", "counterexamples.ts", "flaws/index.ts", "real/index.ts"])("%s lists its options", (tool) => {
  const args = ["--conditions=snowglobe-source", join(import.meta.dirname, tool), "--help"]
  const { status, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" })
  expect([status, stderr]).toEqual([3, expect.stringMatching(/^Unknown option '--help'; the options are --.*\n$/)])
})
