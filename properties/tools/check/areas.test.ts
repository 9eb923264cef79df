/** The table from a changed file to its areas. */
import { expect, it } from "vitest"
import { filesMatching } from "../../support/glob.ts"
import { allAreas, areasFor, root, table } from "./areas.ts"

it("names every area, and only areas", () => {
  expect([...new Set(table.flatMap(([, areas]) => areas))].toSorted()).toEqual(allAreas)
})

it("has no row without a file", () => {
  expect(table.filter(([glob]) => filesMatching(glob, root).length === 0)).toEqual([])
})

it.each([
  ["src/web/deleted.ts", ["web"]],
  ["src/systems/queue/README.md", ["project"]],
  ["src/systems/patterns/cache/scenarios.ts", ["patterns", "systems"]],
  ["properties/systems/patterns/web/web.slow.test.ts", ["patterns"]],
  ["properties/lessons/hints.ts", ["lessons", "ui", "web"]],
  ["src/simulator/world/world.ts", allAreas],
  ["a new folder/file.txt", allAreas],
])("a change to %s needs %j", (path, areas) => {
  expect([...areasFor([path]).keys()]).toEqual(areas)
})
