/** Fixtures for files.test.ts and files.slow.test.ts. */
import * as fc from "fast-check"
import { defineNodeSystem, type NodeSystemSpec } from "#platform/node"
import { Kind, outsidePromises } from "#simulator/kernel"
import type { RunResult } from "#simulator/run"
import { runScript } from "../../simulator/kit/helpers.ts"

export type Spec = NodeSystemSpec<never, Record<never, never>, "server", { call: string }>

export const systemOf = (spec: Partial<Spec>) =>
  defineNodeSystem<"server", { call: string }>({
    name: "files",
    description: "A test.",
    nodes: { server: () => {} },
    calls: { call: fc.string() },
    client: () => ({ call: () => {} }),
    invariants: () => ({}),
    ...spec,
  })

export const callOnce = (system: ReturnType<typeof systemOf>, input = "") =>
  outsidePromises(() => runScript(system, { calls: [[0, { _tag: "call", input }]] }))

export const responseOf = (result: RunResult): unknown => {
  const returned = [...result.trace].find(({ kind }) => kind === Kind.return)
  return (returned?.value as { outcome: { value?: unknown } } | undefined)?.outcome.value
}
