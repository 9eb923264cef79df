/** The option `save` of `holds`. */
import { execFileSync } from "node:child_process"
import { readdirSync, readFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import * as Effect from "effect/Effect"
import { defineSystem, holds } from "snowglobe"
import { expect, it, onTestFinished } from "vitest"
import { flawed } from "../../support/fixtures/created/flawed.ts"
import { correct, hidden, settings } from "../../support/fixtures/created/gauge.ts"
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

const pagesIn = (folder: string) => readdirSync(folder).filter((name) => name.endsWith(".html"))

it("saves the page of the failing system, if a function of another module has created it", async () => {
  const save = temporaryFolder()
  await expect(holds(flawed, { seed: 1, save })).rejects.toThrow(/^page /m)
  const page = readFileSync(join(save, pagesIn(save)[0] ?? ""), "utf8")
  expect(page).toContain("The level is 4711.")
})

it("saves no page if the module exports only another system of the same name", async () => {
  const save = temporaryFolder()
  await expect(holds(hidden.flawed, { seed: 1, save })).rejects.toThrow(/^no page: .*cannot find the module/m)
  expect(pagesIn(save)).toEqual([])
})

it("saves no page if only the test's own change makes the system fail", async () => {
  const save = temporaryFolder()
  settings.offset = 20
  onTestFinished(() => {
    settings.offset = 0
  })
  await expect(holds(correct, { seed: 1, save })).rejects.toThrow(/^no page: the run differs in a new process/m)
  expect(pagesIn(save)).toEqual([])
})
