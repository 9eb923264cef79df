// @module-tag slow
/** The replicated log as three processes, with real disks and sockets, of which `kill -9` strikes one after the other. */
import { spawnSync } from "node:child_process"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"
import { isThorough } from "../thorough.ts"

const script = fileURLToPath(new URL("../../src/dev/tools/real/index.ts", import.meta.url))
const play = (seconds: number, ...more: readonly string[]) => {
  const { status, stdout } = spawnSync(process.execPath, [script, "--seconds", String(seconds), ...more], {
    encoding: "utf8",
  })
  return { status, stdout }
}

it("answers as one log that nothing is missing from", () => {
  const { status, stdout } = play(isThorough ? 30 : 1)
  expect(stdout).toMatch(/^[1-9]\d* operations answered, [1-9]\d* times kill -9$/m)
  expect(stdout).toMatch(/^LINEARIZABLE$/m)
  expect(status).toBe(0)
})

it.runIf(isThorough)("shows old values on real hardware too where any node may be read", () => {
  const { status, stdout } = play(30, "--design", "read=any")
  expect(stdout).toContain("stale read")
  expect(status).toBe(1)
})
