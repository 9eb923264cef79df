/** The token of a scenario that no other process can look up has its setup, and replays with the built-in systems alone. */
import * as Result from "effect/Result"
import { expect, it } from "vitest"
import { decodeToken, defineScenario, run, type Scenario, scenarioOfInput, tokenOfRun, withSetup } from "#simulator/run"
import { scenarios } from "#systems"
import { replication } from "#systems/replication"

const own = defineScenario({
  name: "own/x",
  system: replication,
  design: { ack: "local" },
  parameters: { nodes: 5 },
  topology: { sync: [2, 3] },
  script: { calls: [{ at: 300, client: 1, call: { _tag: "write", key: 0 } }], calmAt: 1000, until: 5000 },
})

/** The same run, with its setup under an empty key. */
const olderToken =
  "sg1.fVPBCoMwDP0VeefA4lQEbzvtE8YoHmQrbjBbsQUn0n8faZm4y5pLSV4CL3lP4STvUp_L7prt3AaCnc3hDULlslx2wyDMUvjDPU7f3TQzZWYqEMdA-qxAs8ItzushctuuAcJdu2dvBPCrV4zd1A3a68lJ8SuUQPB2tC_bL5JO6EYVzFQzt7Kq5BKVMzMdOSY3GSmIz4VYcpCxk3-IK9xibmiU4KmQphBC-wEbxla"

it("a new token and an older one rebuild the scenario, and give the same run", () => {
  const original = run(own, own.script(1))
  for (const token of [tokenOfRun(original) ?? "", olderToken]) {
    const { input } = Result.getOrThrow(decodeToken(token))
    const rebuilt = Result.getOrThrow(scenarioOfInput(input, scenarios))
    expect(run(rebuilt, input).digest).toBe(original.digest)
  }
})

it("a copy of a built-in scenario needs a setup only if its system, design, parameters or topology is another", () => {
  const builtIn = scenarios.find(({ name }) => name === "replication/failover") ?? expect.fail()
  const setupOf = (change: Partial<Scenario>) => withSetup({ ...builtIn, ...change }, builtIn.script(1)).setup
  expect(setupOf({ fixed: { nodes: 5 } })).toBeUndefined()
  for (const key of ["system", "design", "parameters", "topology"] as const)
    expect(setupOf({ [key]: { ...builtIn[key] } }), key).toBeDefined()
})
