/** The option `save` of `holds`. */
import { execFileSync } from "node:child_process"
import { readdirSync, readFileSync, rmSync } from "node:fs"
import * as Effect from "effect/Effect"
import { defineSystem, holds } from "snowglobe"
import { expect, it, onTestFinished } from "vitest"
import { awkwardFolder } from "../../support/folders.ts"

const temporaryFolder = (): string => {
  const folder = awkwardFolder("save")
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

// Tests import the sources. A new process imports the compiled package, whose files are in other places.
it("writes the page that the report names, in the compiled package", () => {
  const program = `
    import { holds } from "snowglobe"
    import { scenarioNamed } from "snowglobe/systems"
    const options = { seed: 1, shrink: 0, save: process.argv[1] }
    await holds(scenarioNamed("list/trim-race"), options).catch(({ message }) => console.log(message))`
  const args = ["--input-type=module", "--eval", program, temporaryFolder()]
  const report = execFileSync(process.execPath, args, { cwd: import.meta.dirname, encoding: "utf8" })
  const [, page] = /^page +(.*)$/m.exec(report) ?? expect.fail(report)
  expect(readFileSync(page as string, "utf8")).toContain("list/trim-race")
})

it("says why there is no page for a system that no module exports", async () => {
  const nodes = { server: Effect.die("it is broken") }
  const system = defineSystem({ name: "local", description: "A test.", nodes, invariants: {} })
  const save = temporaryFolder()
  await expect(holds(system, { seed: 1, shrink: 0, save })).rejects.toThrow(/^no page: .*local/m)
  expect(readdirSync(save).filter((name) => name.endsWith(".html"))).toEqual([])
})
