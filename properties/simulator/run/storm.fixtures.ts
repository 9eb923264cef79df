/** Fixtures for storm.test.ts and storm.slow.test.ts. */
import { isDeepStrictEqual } from "node:util"
import * as Schema from "effect/Schema"
import * as fc from "fast-check"
import { expect } from "vitest"
import {
  checkFault,
  faultsOverBudget,
  Input,
  resolveSetup,
  type Scenario,
  targetsOf,
  validateDesignAndSize,
} from "#simulator/run"
import { scenarios } from "#systems"
import { checked } from "../../support/checked.ts"

export const [correct] = scenarios.filter(({ name }) => name === "replication/storm") as [Scenario]
export const decode = Schema.decodeUnknownSync(Input)
const isCall = Schema.is(correct.system.call)

export const classesBeyond = (input: Input): ReadonlySet<string> =>
  new Set(faultsOverBudget(resolveSetup(correct, input), input.faults, input.calmAt).keys())

export const ids = (all: readonly { readonly id: string }[]) => all.map(({ id }) => id)

export const expectMajority = (input: Input): void => {
  const { nodes } = targetsOf(correct, input)
  expect(nodes.filter((id) => input.core.includes(id)).length).toBeGreaterThan(nodes.length / 2)
}

/** Asserts that a generated or shrunk input is valid. */
export const expectRunnable = (input: Input): void => {
  const plain: unknown = JSON.parse(JSON.stringify(input))
  expect(isDeepStrictEqual(decode(plain), plain)).toBe(true)
  expect(validateDesignAndSize(correct, input)).toBeUndefined()
  const targets = targetsOf(correct, input)
  expect(input.faults.filter((fault) => checkFault(fault, targets) !== undefined || fault.at >= input.calmAt)).toEqual(
    [],
  )
  expect(input.operations.filter(({ client, call }) => !targets.clients.includes(client) || !isCall(call))).toEqual([])
  const named = [...ids(input.operations), ...ids(input.faults)]
  expect(new Set(named).size).toBe(named.length)
  expectMajority(input)
  const beyond = classesBeyond(input)
  expect(beyond).not.toContain("damage")
  expect(beyond).not.toContain("time")
}

/** The candidates that fast-check tries while shrinking under a predicate, starting with the generated input. */
export const shrunk = async (
  inputs: fc.Arbitrary<Input>,
  seed: number,
  passes: (input: Input) => boolean,
  max = 100,
): Promise<Input[]> => {
  const tried: Input[] = []
  await checked(
    fc.property(inputs, (input) => {
      tried.push(input)
      return tried.length > max || (tried.length > 1 && passes(input))
    }),
    { seed, numRuns: 1 },
  )
  return tried
}
