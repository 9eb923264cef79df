/** The built-in systems and their scenarios. */
import { wrapPlatform } from "#simulator/kernel"

// Wrap Node's functions now, because a module that is loaded later may save a reference to `setTimeout` or to a
// function of `fs`.
wrapPlatform()

export type { System } from "#simulator/kit"
export { scenarioNamed, scenarios, systems } from "#systems"
