import { execFileSync } from "node:child_process"
import { fileURLToPath } from "node:url"
import { expect, it } from "vitest"

it("no simulation runs after the installation of the sandbox has failed", () => {
  const fixture = fileURLToPath(new URL("../../../support/fixtures/unwrappable.ts", import.meta.url))
  const out = execFileSync(process.execPath, ["--conditions=snowglobe-source", fixture], { encoding: "utf8" })
  const refusal = `Snowglobe cannot install its sandbox on Node ${process.version}: TypeError: Invalid key\n`
  expect(out).toBe(refusal.repeat(2))
})
