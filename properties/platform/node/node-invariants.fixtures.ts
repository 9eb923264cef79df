/** Fixtures for node-invariants.test.ts and node-invariants.slow.test.ts. */
import { closeSync, existsSync, fsyncSync, openSync } from "node:fs"
import { createServer } from "node:http"
import * as fc from "fast-check"
import { defineNodeSystem, type NodeSystemSpec } from "#platform/node"
import { outsidePromises } from "#simulator/kernel"
import { run, scenarioOf } from "#simulator/run"

export type Inputs = { write: number; read: null }
export type Invariants = NodeSystemSpec<never, Record<never, never>, string, Inputs>["invariants"]
/** What the server does after a restart, or for `stalls` with its third request. It always forgets its value. */
type Flaw = "none" | "fails" | "hangs" | "exits" | "stalls"

export const send = async (path: string): Promise<unknown> => {
  const response = await fetch(`http://server:3000/${path}`)
  if (!response.ok) throw new Error(`status ${response.status}`)
  return response.json()
}

export const systemOf = (flaw: Flaw, invariants: Invariants) =>
  defineNodeSystem<string, Inputs>({
    name: "cell",
    description: "A server keeps a number in memory.",
    nodes: {
      server: ({ record }) => {
        record("started")
        const active = existsSync("/tmp/pid") ? flaw : "none"
        const file = openSync("/tmp/pid", "w")
        fsyncSync(file)
        closeSync(file)
        if (active === "exits") process.exit(1)
        let value = "null"
        let requests = 0
        createServer(({ url = "" }, response) => {
          value = url.slice(1) || value
          if (active === "hangs" || (flaw === "stalls" && ++requests === 3)) return
          response.writeHead(active === "fails" ? 500 : 200).end(value)
        }).listen(3000)
      },
    },
    calls: { write: fc.integer({ min: 1, max: 9 }), read: fc.constant(null) },
    client: () => ({ write: (value) => send(`${value}`), read: () => send("") }),
    invariants,
  })

/** Writes 7 and reads it twice, with a restart before the reads unless `restarts` is false. Returns the result of the first invariant. */
export const resultOf = async (flaw: Flaw, invariants: Invariants, restarts = true) => {
  const scenario = scenarioOf(systemOf(flaw, invariants))
  const operations = [
    { id: "a", client: "c1", at: 100_000, call: { _tag: "write", input: 7 } },
    { id: "b", client: "c2", at: 1_000_000, call: { _tag: "read", input: null } },
    { id: "c", client: "c2", at: 1_500_000, call: { _tag: "read", input: null } },
  ]
  const faults = restarts ? ([{ id: "f", kind: "crash", target: "server", at: 500_000, for: 10_000 }] as const) : []
  const { invariants: results } = await outsidePromises(() =>
    run(scenario, { ...scenario.script(1), operations, faults }),
  )
  const [{ verdict, violation, undecided } = { verdict: "missing" }] = results
  return violation?.because ?? undecided ?? verdict
}
