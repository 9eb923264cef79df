/** `holds` must not wait for the import of the module of a system while the top level of that module awaits it. */
import { spawnSync } from "node:child_process"
import { expect, it } from "vitest"

const fixture = new URL("../../support/fixtures/top-level-test.ts", import.meta.url).href

it.each(["directly", "through a callback"])("reports a violation to an imported module that awaits it %s", (how) => {
  const args = ["--conditions=snowglobe-source", "--input-type=module", "--eval", `import ${JSON.stringify(fixture)}`]
  const { status, stderr } = spawnSync(process.execPath, args, { encoding: "utf8", env: { ...process.env, HOW: how } })
  expect([status, stderr]).toEqual([1, expect.stringContaining("it is broken")])
})
