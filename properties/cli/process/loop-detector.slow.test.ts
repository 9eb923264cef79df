/** The loop detector raises no false alarm. */
import { execFile } from "node:child_process"
import { fileURLToPath } from "node:url"
import { promisify } from "node:util"
import { expect, it } from "vitest"

it("does not mistake many runs that are slow in the same event for an infinite loop", async () => {
  const program = fileURLToPath(new URL("../../support/fixtures/slow-runs.ts", import.meta.url))
  const { stdout } = await promisify(execFile)(process.execPath, ["--conditions=snowglobe-source", program])
  expect(stdout).toBe("holds\n")
})
