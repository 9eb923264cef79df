/** The option `save` of `holds`. */
import { readdirSync, readFileSync, rmSync } from "node:fs"
import * as Effect from "effect/Effect"
import { defineSystem, holds } from "snowglobe"
import { scenarioNamed } from "snowglobe/systems"
import { expect, it, onTestFinished } from "vitest"
import { awkwardFolder } from "../../support/folders.ts"

const saved = async (subject: Parameters<typeof holds>[0]) => {
  const save = awkwardFolder("save")
  onTestFinished(() => rmSync(save, { recursive: true }))
  const report = String(await holds(subject, { seed: 1, shrink: 0, save }).catch(String))
  return { report, pages: readdirSync(save).filter((name) => name.endsWith(".html")) }
}

it("writes the page that the report names", async () => {
  const { report } = await saved(scenarioNamed("list/trim-race"))
  const [, page] = /^page +(.*)$/m.exec(report) ?? expect.fail(report)
  expect(readFileSync(page as string, "utf8")).toContain("list/trim-race")
})

it("says why there is no page for a system that no module exports", async () => {
  const nodes = { server: Effect.die("it is broken") }
  const { report, pages } = await saved(defineSystem({ name: "local", description: "A test.", nodes, invariants: {} }))
  expect(pages).toEqual([])
  expect(report).toMatch(/^no page: .*local/m)
})
