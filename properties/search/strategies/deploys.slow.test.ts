/** The search deploys a server while it serves a request, although a request takes only 2 ms of a run. */
import { createServer, type Server } from "node:http"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { checkRange } from "#search"
import { outsidePromises } from "#simulator/kernel"
import { always } from "#simulator/kit"
import { defineScenario } from "#simulator/run"
import { runs } from "../../support/thorough/scale.ts"

const shutdowns = {
  drains: (server: Server) => server.close(),
  exits: () => process.exit(0),
  "destroys its connections": (server: Server) => server.close().closeAllConnections(),
}

const findingsOf = (shutdown: keyof typeof shutdowns, kind: "stop" | "upgrade", seed: number, numRuns: number) => {
  const system = defineNodeSystem({
    name: "orders",
    description: "A server stores an order, and responds 2 ms later.",
    faults: { include: [kind] },
    nodes: {
      api: ({ record }) => {
        const server = createServer((request, response) => {
          record("stored", request.url?.slice(1))
          setTimeout(() => response.end(), 2)
        }).listen(80)
        process.on("SIGTERM", () => shutdowns[shutdown](server))
      },
    },
    calls: { order: fc.constant(null) },
    client: () => ({ order: async (_, id) => (await fetch(`http://api/${id}`)).text() }),
    invariants: ({ facts, successes, failures }) => ({
      drains: always("No stored order fails.", ({ on, check }) => {
        const stored = new Set<unknown>()
        on(facts("stored"), (id) => void stored.add(id))
        on(successes("order"), () => check(true))
        on(failures("order"), ({ id }) => check(!stored.has(id), `${id} is stored, but has failed`))
      }),
    }),
  })
  return outsidePromises(() => checkRange(defineScenario({ system }), { seed }, 0, numRuns).findings)
}

it.each([
  ["exits", "stop"],
  ["destroys its connections", "stop"],
  ["destroys its connections", "upgrade"],
] as const)("finds within 10 runs that a server %s at a %s", async (shutdown, kind) => {
  for (const seed of [1, 2, 3])
    expect(await findingsOf(shutdown, kind, seed, 10)).toMatchObject([{ invariant: "drains" }])
})

it("passes a server that finishes its requests", async () => {
  expect(await findingsOf("drains", "stop", 1, runs(15))).toEqual([])
})
