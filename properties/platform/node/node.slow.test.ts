/** The slow counterpart of node.test.ts. */
import { execFileSync } from "node:child_process"
import { once } from "node:events"
import { connect } from "node:net"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { defineNodeSystem } from "#platform/node"
import { holds } from "#search/testing"
import { atMostOnce } from "#simulator/kit"
import { idle, simulate, systemOf } from "./node.fixtures.ts"

describe("the module loader", () => {
  const main = "../../support/fixtures/node/modules/main.ts"

  it("loads ES modules, CommonJS and JSON as Node does, also by computed paths", async () => {
    const printed = execFileSync(process.execPath, [join(import.meta.dirname, main)], { env: { PRINT: "yes" } })
    const { defect, responses } = await simulate(systemOf(idle, main), [""])
    expect({ defect, responses }).toEqual({ defect: undefined, responses: [JSON.parse(String(printed))] })
  })
})

describe("a system without calls", () => {
  it("has no clients, and is searched and shrunk", async () => {
    const system = defineNodeSystem({
      name: "test",
      description: "A test.",
      nodes: { worker: ({ record }) => record("starts", "worker") },
      invariants: ({ facts }) => ({ once: atMostOnce("It starts once.", facts("starts").map(String)) }),
    })
    await expect(holds(system)).rejects.toThrow(/starts worker is recorded twice.*0 operations.*① .* worker/s)
  })
})

describe("the definition", () => {
  it("names the error if no call succeeds", async () => {
    const system = systemOf(idle, () => ({ call: () => once(connect(3001, "server"), "connect") }))
    await expect(holds(system, { numRuns: 3 })).rejects.toThrow(/no client call succeeded.*ECONNREFUSED\s+server:3001/s)
  })
})
