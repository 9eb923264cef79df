/** Tests Effect's linter, which `npm run lint` fetches from the npm registry. */
import { spawnSync } from "node:child_process"
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { writeFiles } from "../support/folders.ts"

const root = join(import.meta.dirname, "../..")
const read = (file: string) => JSON.parse(readFileSync(join(root, file), "utf8"))

it("the Effect diagnostics reject a node that reads the real clock, and accept a harmless file", () => {
  const cwd = mkdtempSync(join(tmpdir(), "snowglobe-guards-"))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  const compilerOptions = { ...read("tsconfig.json").compilerOptions, types: [] }
  writeFiles(cwd, {
    "package.json": JSON.stringify({ type: "module" }),
    "tsconfig.json": JSON.stringify({ compilerOptions, include: ["src"] }),
    "src/systems/planted/harmless.ts": "export const now = (): number => 0\n",
    "src/systems/planted/roles.ts": "export const now = (): number => Date.now()\n",
  })
  mkdirSync(join(cwd, "node_modules"))
  symlinkSync(join(root, "node_modules/effect"), join(cwd, "node_modules/effect"), "junction")

  const pinned = /npx [^&]* @effect\/tsgo@\d+\.\d+\.\d+ [^&]*/
  const [command] = pinned.exec(read("package.json").scripts.lint) ?? expect.fail("The linter is not pinned.")
  const { status, stdout, stderr } = spawnSync(command, { cwd, shell: true, encoding: "utf8" })
  expect(stdout + stderr).toContain("globalDate")
  expect(stdout + stderr).not.toContain("harmless")
  expect(status).not.toBe(0)
})
