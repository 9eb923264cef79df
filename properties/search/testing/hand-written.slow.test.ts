/** The slow counterpart of hand-written.test.ts. */
import { execFileSync, spawnSync } from "node:child_process"
import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import * as fc from "fast-check"
import { expect, it, onTestFinished } from "vitest"
import { runs } from "../../support/thorough/scale.ts"
import { replaysWith } from "./hand-written.fixtures.ts"

const root = join(import.meta.dirname, "../../..")

it("so it does in a new process", () =>
  fc.assert(
    replaysWith(async (args) => `${spawnSync(process.execPath, [join(root, "src/bin/snowglobe"), ...args]).stdout}`),
    { numRuns: runs(2), endOnFailure: true },
  ))

it("the demo runs under tsx, and is refused in a clone whose sources are newer than its build", () => {
  const args = ["node_modules/tsx/dist/cli.mjs", "demos/lose-a-region.ts"]
  expect(`${execFileSync(process.execPath, args, { cwd: root })}`).toMatch(/hits us-east.*calls succeed.*holds: /s)
  const cwd = mkdtempSync(join(tmpdir(), "snowglobe-"))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  for (const name of ["dist", "src/setup", "package.json", "package-lock.json", "demos/lose-a-region.ts"])
    cpSync(join(root, name), join(cwd, name), { recursive: true })
  symlinkSync(join(root, "node_modules"), join(cwd, "node_modules"), "junction")
  writeFileSync(join(cwd, "src/new.ts"), "")
  expect(spawnSync(process.execPath, args, { cwd, encoding: "utf8" })).toMatchObject({
    status: 3,
    stderr: expect.stringMatching(/^.*run npm run prepare.*\n$/),
  })
})
