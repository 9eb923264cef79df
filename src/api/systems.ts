/** The built-in systems and their scenarios. */
import { wrapPlatform } from "#sim"

// Wrap Node's functions now, because a module that is loaded later may save a reference to `setTimeout` or to a
// function of `fs`.
wrapPlatform()

export type { System } from "#kit"
export { scenarioNamed, scenarios, systems } from "#scenarios"
