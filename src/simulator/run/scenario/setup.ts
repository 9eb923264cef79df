/**
 * Another process can look up a scenario by its name only if it is built in or was loaded from a file. The input of any other scenario,
 * such as one that a test defines, is saved with a `setup`, so that a replay needs only its systems.
 */

import { equals } from "effect/Equal"
import { map as mapValues } from "effect/Record"
import * as Result from "effect/Result"
import { quote } from "#simulator/text"
import type { Input } from "../input/input.ts"
import { validateDesignAndSize } from "../resolve.ts"
import { findByName, type Scenario } from "./scenario.ts"
import { storm } from "./storm-arbitrary.ts"

/** It holds the parts, because a copy of a scenario with other limits or fixed parameters shares them. */
const named = new WeakSet<Scenario["parts"]>()

export const markKnownByName = ({ parts }: Scenario): void => void named.add(parts)
export const isKnownByName = ({ parts }: Scenario): boolean => named.has(parts)

const setupOf = ({ parts }: Scenario) => mapValues(parts, (part) => ({ ...part, system: part.system.name }))

/** An input with all that another process needs to find or rebuild its scenario. */
export const withSetup = (scenario: Scenario, input: Input): Input =>
  isKnownByName(scenario) ? input : { ...input, setup: setupOf(scenario) }

/** Rebuilds the scenario of an input with a `setup`, from the systems of the known scenarios. Fails with a one-line error. */
export const scenarioOfSetup = (input: Input, known: readonly Scenario[]): Result.Result<Scenario, string> => {
  const { scenario: name, setup = {} } = input
  const namesake = findByName(known, name)
  if (namesake !== undefined && equals(setupOf(namesake), setup)) return Result.succeed(namesake)
  const systems = known.flatMap(({ parts }) => Object.values(parts).map(({ system }) => system))
  const parts: Record<string, Scenario["parts"][string]> = {}
  for (const [as, part] of Object.entries(setup)) {
    const system = systems.findLast((each) => each.name === part.system)
    if (system === undefined) return Result.fail(`unknown system ${quote(part.system)}; load your own with --load FILE`)
    parts[as] = { ...part, system }
    const alone = { parts: { "": parts[as] } }
    const wrong = validateDesignAndSize(alone, { ...input, design: part.design, size: part.parameters })
    if (wrong !== undefined) return Result.fail(wrong)
  }
  const [first] = Object.values(parts)
  if (first === undefined) return Result.fail("the input names no system")
  return Result.succeed({
    name,
    summary: first.system.description,
    file: first.system.file,
    parts,
    expects: "holds",
    about: [],
    script: (seed, calmAt = input.calmAt) => ({ ...input, seed, calmAt, until: calmAt + input.until - input.calmAt }),
    inputs: storm({ name, parts }),
  })
}
