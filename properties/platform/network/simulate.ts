/** Runs one client call against plain Node servers, under scripted faults. */
import * as fc from "fast-check"
import { defineNodeSystem, type NodeSystemSpec } from "#platform/node"
import { Kind, outsidePromises } from "#simulator/kernel"
import type { System } from "#simulator/kit"
import { defineScenario, run } from "#simulator/run"

type Spec = NodeSystemSpec<never, Record<never, never>, string, { call: null }>

/**
 * Starts a call on the client `c1` at 0.1 s. Returns the result of the run, and what the call returned or why it failed.
 * A final check that fails is repeated up to `until`, in milliseconds.
 */
export const callOnce = async (
  system: System,
  name: string,
  input: unknown,
  faults = "",
  seed = 1,
  until = 1_000_000,
) => {
  const calls = [{ at: 100, client: 1, call: { _tag: name, input } }]
  const script = { calls, ...(faults && { faults }), calmAt: 20_000, until }
  const scenario = defineScenario({ system, name: "test/script", script })
  const result = await outsidePromises(() => run(scenario, scenario.script(seed)))
  const returned = [...result.trace].find(({ kind }) => kind === Kind.return)?.value
  const { outcome } = (returned ?? {}) as { outcome?: { value?: unknown; reason?: string } }
  return { ...result, response: result.defect ?? outcome?.reason ?? outcome?.value }
}

/** Like `callOnce`, for a client that is one function. */
export const simulate = (nodes: Spec["nodes"], call: () => unknown, faults = "", seed = 1) => {
  const system = defineNodeSystem<string, { call: null }>({
    name: "test",
    description: "A test.",
    nodes,
    client: () => ({ call }),
    calls: { call: fc.constant(null) },
    invariants: () => ({}),
  })
  return callOnce(system, "call", null, faults, seed)
}

export const sleep = (millis: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, millis))
