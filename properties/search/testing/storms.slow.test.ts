/** An assertion that is given a system uses the storm that the commands use for its name. */

import { execFileSync } from "node:child_process"
import { Effect } from "effect"
import { defineScenario, defineSystem, holds, scenarioOf } from "snowglobe"
import { scenarioNamed, systems } from "snowglobe/systems"
import { geodns } from "snowglobe/systems/geodns"
import { projection } from "snowglobe/systems/projection"
import { describe, expect, it } from "vitest"
import { storm } from "../../support/fixtures/stuck.ts"
import { nodeFlags } from "../../support/node-flags.ts"
import { sample } from "../../support/thorough/scale.ts"

/** Runs a module in a new process, with the built package. */
const outputOf = (code: string): string => {
  const args = [...nodeFlags.filter((flag) => !flag.startsWith("--conditions")), "--input-type=module", "--eval", code]
  return execFileSync(process.execPath, args, { cwd: import.meta.dirname, encoding: "utf8", stdio: "pipe" })
}

describe.for(sample(["replication", "cluster", "dynamo", "geodns", "projection", "ring", "queue"], 3))(
  "the exported %s",
  (name) => {
    it("holds with its storm, also in a process that has not loaded the catalog", () => {
      const code = `
      import { holds, scenarioOf } from "snowglobe"
      import { ${name} as system } from "snowglobe/systems/${name}"
      const storm = scenarioOf(system)
      await holds(system, { seed: 2, numRuns: 40 })
      console.log(storm === (await import("snowglobe/systems")).scenarioNamed("${name}/storm"))`
      expect(outputOf(code)).toMatch(/holds in 40 runs.*\ntrue\n$/)
    })
  },
)

it.for(systems)("$name in the catalog has the storm of its name", (system) =>
  expect(scenarioOf(system)).toBe(scenarioNamed(`${system.name}/storm`)),
)

it("a system's own module replaces its default storm, but a test does not", () => {
  expect(scenarioOf(storm.system)).toBe(storm)
  const system = defineSystem({
    name: "idle",
    description: "It idles.",
    nodes: { server: Effect.void },
    invariants: {},
  })
  expect(defineScenario({ system })).not.toBe(scenarioOf(system))
})

it.for(["scenarioOf(system)", 'withInvariants(system, { rule: always("It holds.", () => {}) })'])(
  "a module cannot define its storm after %s has used the default one",
  (use) => {
    const code = `
      import { Effect } from "effect"
      import { always, defineScenario, defineSystem, scenarioOf, withInvariants } from "snowglobe"
      const system = defineSystem({ name: "idle", description: "It idles.", nodes: { server: Effect.void }, invariants: {} })
      ${use}
      defineScenario({ system })`
    expect(() => outputOf(code)).toThrow("the default idle/storm is already in use")
  },
)

it("a user's scenario of a built-in system keeps its parameters, and gets no call that they switch off", () =>
  holds(defineScenario({ system: projection, parameters: { views: 2 } }), { numRuns: 20, invariant: "available" }))

it("a user's scenario gives a slow built-in system the time to recover", () =>
  holds(defineScenario({ system: geodns }), { numRuns: 5, invariant: "traffic-follows-the-policy" }))
