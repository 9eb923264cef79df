/** Fixtures for node.test.ts and node.slow.test.ts. */
import * as fc from "fast-check"
import { defineNodeSystem, type NodeSystemSpec } from "#platform/node"
import { Kind, outsidePromises } from "#simulator/kernel"
import { defineScenario, run } from "#simulator/run"

type Spec = NodeSystemSpec<never, Record<never, never>, string, { call: string }>

export const systemOf = (nodes: Spec["nodes"], client: NonNullable<Spec["client"]>) =>
  defineNodeSystem<string, { call: string }>({
    name: "test",
    description: "A test.",
    nodes,
    client,
    calls: { call: fc.string() },
    invariants: () => ({}),
  })

/** Makes one call every 2 s, starting at 0.1 s. Returns the result of the run, and the response or the error of each call. */
export const simulate = async (system: ReturnType<typeof systemOf>, inputs: readonly string[], faults = "") => {
  const calls = inputs.map((input, nth) => ({ at: 100 + 2000 * nth, client: 1, call: { _tag: "call", input } }))
  const script = { calls, ...(faults && { faults }), calmAt: 2000 * inputs.length, until: 30_000 }
  const scenario = defineScenario({ system, name: "test/script", summary: "A test.", script })
  const result = await outsidePromises(() => run(scenario, scenario.script(1)))
  const responses = [...result.trace].flatMap(({ kind, value }) => {
    if (kind !== Kind.return) return []
    const { outcome } = value as { outcome: { _tag: string; value?: unknown } }
    return [outcome._tag === "ok" ? outcome.value : outcome._tag]
  })
  return { ...result, responses }
}

export const idle = { server: () => {} }
