/** A node's traffic to itself meets no fault of the network. */
import http from "node:http"
import { expect, it } from "vitest"
import { defineNodeSystem, type ProgramContext } from "#platform/node"
import { inputOfBatch } from "#search"
import { outsidePromises } from "#simulator/kernel"
import { never } from "#simulator/kit"
import { formatFaults, run, scenarioOf } from "#simulator/run"
import { faultGroups, linksOf } from "#simulator/world"
import { runs } from "../../support/thorough/scale.ts"

it.each(faultGroups.network)("no target of %s selects a node's link to itself", (kind) => {
  const node = { id: "a", region: "east" }
  const targets = ["*->*", "a->*", "*->a", "a->a", "a->a#1f", "a", "*", "a+b", "a|b", "east"]
  expect(targets.filter((target) => linksOf({ id: "f", kind, target, at: 0 })(node, node))).toEqual([])
})

const listen = () => void http.createServer((_, response) => response.end()).listen(80)

const poll = ({ record }: ProgramContext) =>
  void setInterval(async () => {
    const response = await fetch("http://localhost", { signal: AbortSignal.timeout(100) }).catch(() => undefined)
    record("succeeded", response?.ok === true)
  }, 1000)

const sidecar = scenarioOf(
  defineNodeSystem({
    name: "sidecar",
    description: "A process calls another on its own node.",
    nodes: { other: listen, server: [listen, poll] },
    faults: { exclude: ["node", "disk", "clock"] },
    invariants: ({ facts }) => ({
      local: never("Local calls succeed.", facts("succeeded"), (isOk) => !isOk && "it fails"),
    }),
  }),
)

it("lets no run of a search disturb a call to localhost, or spend a fault on it", async () => {
  for (let nth = 1; nth <= runs(20); nth++) {
    const { input, invariants } = await outsidePromises(() => run(sidecar, inputOfBatch(sidecar, { seed: 1 }, nth)))
    expect(invariants.find(({ name }) => name === "local")?.verdict, formatFaults(input.faults)).toBe("holds")
    expect(input.faults.filter(({ target }) => target.startsWith("server->server"))).toEqual([])
  }
})
