/** Fixtures for hand-written.test.ts and hand-written.slow.test.ts. */
import * as fc from "fast-check"
import { defineScenario, faultSchedule, run, type ScriptFault } from "snowglobe"
import { expect } from "vitest"
import { portableCommand } from "#search"
import { replication } from "#systems/replication"

export const times = { calmAt: 1000, until: 3000 }
export const simulate = (faults: readonly ScriptFault[], options = {}) => {
  const calls = [{ at: 100, client: 1, call: { _tag: "write", key: 0 } }] as const
  const scenario = defineScenario({ system: replication, ...options, script: { calls, faults, ...times } })
  return run(scenario, scenario.script(1))
}

const generatedRun = fc.tuple(
  faultSchedule(replication, { until: 1000 }),
  fc.record({
    name: fc.constantFrom("replication/storm", "replication/lost-write", "my/own"),
    design: fc.record({ read: fc.constantFrom("any", "confirmed") }),
    parameters: fc.record({ nodes: fc.integer({ min: 3, max: 5 }), lag: fc.nat(50) }),
    topology: fc.record({ sync: fc.nat(20).map((max) => [0, max]) }),
  }),
)

export const replaysWith = (invoke: (args: string[]) => Promise<string>) =>
  fc.asyncProperty(generatedRun, async (given) => {
    const result = simulate(...given)
    const args = portableCommand(result)?.split(" ").slice(2) ?? []
    expect(JSON.parse(await invoke([...args, "--json"]))).toMatchObject({
      recorded: result.digest.slice(0, 8),
      changed: false,
    })
  })
