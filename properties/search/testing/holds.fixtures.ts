/** Fixtures for holds.test.ts and holds.slow.test.ts. */
import { type HoldsOptions, holds } from "#search/testing"
import { type Scenario, scenarioOf } from "#simulator/run"
import { oneNode } from "../../../demos/register.ts"

export const register = scenarioOf(oneNode)

/** The error that `holds` rejects with. */
export const rejection = async (options: HoldsOptions, scenario: Scenario = register): Promise<Error> => {
  try {
    await holds(scenario, options)
  } catch (error) {
    return error as Error
  }
  throw new Error("It held.")
}

export const written = { write: "in-memory" }
