/** What a module of somebody's own brings: scenarios, and systems, each as its storm; one by one or in lists. */
import type { System } from "#kit"
import { scenarioOf } from "./define.ts"
import type { Scenario } from "./scenario.ts"

const isScenario = (value: unknown): value is Scenario => {
  const each = value as Partial<Scenario> | null
  return (
    typeof each === "object" &&
    typeof each?.name === "string" &&
    typeof each.story === "function" &&
    typeof each.parts === "object" &&
    each.inputs !== undefined
  )
}

const isSystem = (value: unknown): value is System => {
  const each = value as Partial<System> | null
  return typeof each === "object" && typeof each?.name === "string" && typeof each.boot === "function"
}

export const scenariosIn = (module: object): readonly Scenario[] => {
  const exported = Object.values(module).flat()
  const found = exported.filter(isScenario)
  // Of a system whose storm is there already, that one counts.
  const storms = exported.filter(isSystem).map(scenarioOf)
  return [...found, ...storms.filter(({ name }) => found.every((each) => each.name !== name))]
}
