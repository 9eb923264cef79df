/** In a clone, npx installs nothing, so an interruption cannot leave a partial installation. */
import { execFileSync } from "node:child_process"
import { mkdtempSync, readdirSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"

it("starts the command of a clone without installing anything", () => {
  const cache = mkdtempSync(join(tmpdir(), "snowglobe-npx-"))
  onTestFinished(() => rmSync(cache, { recursive: true }))
  const out = execFileSync("npx", ["--offline", "--cache", cache, "snowglobe", "list"], {
    cwd: new URL("../..", import.meta.url),
    encoding: "utf8",
  })
  expect(out).toContain("replication/lost-write")
  expect(readdirSync(cache)).not.toContain("_npx")
})
