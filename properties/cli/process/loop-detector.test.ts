// @module-tag slow
/** The endless-loop watcher raises no false alarm. */
import { execFile } from "node:child_process"
import { fileURLToPath } from "node:url"
import { promisify } from "node:util"
import { expect, it } from "vitest"

it("does not take many runs that are slow in the same event for one endless loop", async () => {
  const program = fileURLToPath(new URL("../../fixtures/slow-runs.ts", import.meta.url))
  const { stdout } = await promisify(execFile)(process.execPath, ["--conditions=snowglobe-source", program])
  expect(stdout).toBe("holds\n")
})
