/** Which search tests the system and the design of a run. */
import type { Design } from "#simulator/kit"
import { findByName, resolveSetup, type Scenario } from "#simulator/run"
import type { SearchInfo } from "./playback.ts"

/** The scenario that searches the system of `scenario`: its storm, unless that has another system or other parameters. */
export const stormOf = (scenario: Scenario, scenarios: readonly Scenario[]): Scenario => {
  const storm = findByName(scenarios, scenario.name.replace(/\/.*/, "/storm"))
  return storm && !scenario.fixed && storm.system.name === scenario.system.name ? storm : scenario
}

/** A search of `scenario` with the design that a run of `from` has. It names only the choices that differ from the scenario's own. */
export const searchOf = (scenario: Scenario, from: Scenario, seed: number, chosen: Design): SearchInfo => {
  const current = resolveSetup(from, { design: chosen }).design
  const own = resolveSetup(scenario, { design: {} }).design
  const design = Object.fromEntries(Object.entries(current).filter(([choice, value]) => own[choice] !== value))
  return { scenario, seed, design, first: 0 }
}
