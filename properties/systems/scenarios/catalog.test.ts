/** The catalog is complete: a system that is missing from it would silently skip every test over all systems. */
import { readdirSync } from "node:fs"
import { expect, it } from "vitest"
import { folderOf, scenarioNamed, systems, topics } from "#systems"

const root = new URL("../../../src/systems/", import.meta.url)

it("the catalog has each folder of src/systems once, under the name of its system", () => {
  const foldersIn = (parent: string) =>
    readdirSync(new URL(parent, root), { withFileTypes: true }).flatMap((each) =>
      each.isDirectory() ? parent + each.name : [],
    )
  const listed = ["patterns", ...systems.map(({ name }) => folderOf(name))]
  expect(listed.toSorted()).toEqual([...foldersIn(""), ...foldersIn("patterns/")].toSorted())
})

it.each(topics.flatMap(({ entries }) => entries))(
  "$system.name is listed with its own scenarios, whose names start with its own",
  async (entry) => {
    const own = await import(new URL(`${folderOf(entry.system.name)}/scenarios.ts`, root).href)
    expect(entry.scenarios).toBe(own.scenarios)
    expect(entry.scenarios.map(({ name }) => name).filter((name) => !name.startsWith(`${entry.system.name}/`))).toEqual(
      [],
    )
  },
)

it("finds a scenario by its name, and suggests a name for a misspelled one", () => {
  expect(scenarioNamed("queue/storm").name).toBe("queue/storm")
  expect(() => scenarioNamed("queue/strom")).toThrow("unknown scenario 'queue/strom'; did you mean queue/storm?")
})
