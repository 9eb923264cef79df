/** The catalog is complete: a system that is missing from it would silently skip every test over all systems. */
import { readdirSync } from "node:fs"
import { expect, it } from "vitest"
import { scenarioNamed, systems, topics } from "#scenarios"

const root = new URL("../../../src/systems/", import.meta.url)

it("the catalog has each folder of src/systems once, under the name of its system", () => {
  const folders = readdirSync(root, { withFileTypes: true }).flatMap((each) => (each.isDirectory() ? each.name : []))
  expect(systems.map(({ name }) => name).toSorted()).toEqual(folders.toSorted())
})

it.each(topics.flatMap(({ entries }) => entries))("$system.name is listed with its own scenarios", async (entry) => {
  const own = await import(new URL(`${entry.system.name}/scenarios.ts`, root).href)
  expect(entry.scenarios).toBe(own.scenarios)
})

it("finds a scenario by its name, and suggests a name for a misspelled one", () => {
  expect(scenarioNamed("queue/storm").name).toBe("queue/storm")
  expect(() => scenarioNamed("queue/strom")).toThrow("unknown scenario 'queue/strom'; did you mean queue/storm?")
})
