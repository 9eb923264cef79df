/** The search gives a service more clients than a pool has, and its pass says how mild its runs were. */
import { createServer } from "node:http"
import { setTimeout as sleep } from "node:timers/promises"
import * as fc from "fast-check"
import { describe, expect, it, onTestFinished, vi } from "vitest"
import { defineNodeSystem, type NodeSystemSpec } from "#platform/node"
import { postgres } from "#platform/postgres"
import { addTallies, checkOneRun, checkRange } from "#search"
import { formatPass } from "#search/report"
import { holds } from "#search/testing"
import { outsidePromises } from "#simulator/kernel"
import { defineScenario, type Scenario } from "#simulator/run"
import { findPostgres } from "../../../src/platform/postgres/supervisor.ts"

type Spec = NodeSystemSpec<never, Record<never, never>, string, Record<string, null>>

const names = ["a", "b", "c", "d", "e"]

const service = (nodes: Spec["nodes"], more: Pick<Spec, "clients"> = {}) => {
  const call = (name: string) => async () =>
    (await fetch(`http://app/${name}`, { signal: AbortSignal.timeout(2000) })).text()
  return defineNodeSystem<string, Record<string, null>>({
    name: "service",
    description: "A test.",
    nodes,
    ...more,
    calls: Object.fromEntries(names.map((name) => [name, fc.constant(null)])),
    client: () => Object.fromEntries(names.map((name) => [name, call(name)])),
    invariants: ({ available }) => ({ available: available("Calls succeed.") }),
  })
}

/** A server whose requests for one path hold a connection of a pool while they wait for a second one. */
const pooled = (size: number, nested: string) => () => {
  let free = size
  const acquire = async () => {
    while (free === 0) await sleep(50)
    free--
    await sleep(5)
  }
  createServer(async ({ url }, response) => {
    const needs = url === `/${nested}` ? 2 : 1
    for (let held = 0; held < needs; held++) await acquire()
    free += needs
    response.end()
  }).listen(80)
}

const idle = () => void createServer((_, response) => response.end()).listen(80)

/** The text of the LIMITS section after one run for each list of faults. */
const limitsAfter = async (system: ReturnType<typeof service>, ...faults: readonly string[]) => {
  const calls = [1, 2].map((client) => ({ at: 100, client, call: { _tag: "a", input: null } }))
  const scenarios: Scenario[] = faults.map((each) =>
    defineScenario({ system, script: { calls, faults: each, calmAt: 30_000, until: 90_000 } }),
  )
  const tally = await outsidePromises(() =>
    scenarios.map((each) => checkOneRun(each, { input: each.script(1) }, 0, undefined).tally).reduce(addTallies),
  )
  const lines = formatPass(
    { ...tally, scenario: scenarios[0] as Scenario, seed: 1, verdict: "holds", design: {} },
    { brief: true },
  )
  return / LIMITS (.*) Add --verbose/.exec(lines.join(" ").replace(/\s+/g, " "))?.[1]
}

describe("the search", () => {
  it("exhausts a pool of 10 in its first runs, whichever type of call is at fault", () =>
    fc.assert(
      fc.asyncProperty(fc.constantFrom(...names), fc.nat(1000), async (nested, seed) => {
        const scenario = defineScenario({
          system: service({ app: pooled(10, nested) }),
          storm: { operations: 30, faults: 0 },
        })
        const { findings } = await outsidePromises(() => checkRange(scenario, { seed }, 0, 3))
        expect(findings).toMatchObject([{ invariant: "available" }])
      }),
      { numRuns: 3, endOnFailure: true },
    ))

  it("keeps to the number of clients that a system sets, and `holds` prints that limit", async () => {
    const info = vi.spyOn(console, "info").mockImplementation(() => {})
    onTestFinished(() => info.mockRestore())
    const scenario = defineScenario({
      system: service({ app: pooled(5, "a") }, { clients: 3 }),
      storm: { operations: 30, faults: 0 },
    })
    await holds(scenario, { seed: 1, numRuns: 4 })
    expect(info.mock.calls).toEqual([
      ["snowglobe: service/storm holds in 4 runs. At most 3 calls ran at once. No run had an outage."],
    ])
  })
})

describe("the pass of a service", () => {
  it("gives the longest outage of any run, which may be a stall of a link", async () => {
    expect(await limitsAfter(service({ app: idle }), "crash:app@1s+3s,clog:c1->app@0+20s", "isolate:app@1s+7s")).toBe(
      "At most 2 calls ran at once. The longest outage lasted 20 s.",
    )
  })

  it("counts the processes that were killed after their grace period", async () => {
    const stubborn = () => {
      idle()
      process.on("SIGTERM", () => {})
    }
    const system = service({ app: stubborn, worker: () => {} })
    expect(await limitsAfter(system, "stop:app@1s+12s,stop:worker@1s+12s", "stop:app@1s+12s")).toContain(
      "SIGKILL ended app 2 times after the grace period.",
    )
  })

  it.skipIf(findPostgres() === undefined)("says where Postgres is kinder than a real server", async () => {
    expect(await limitsAfter(service({ app: idle, db: postgres() }), "")).toMatch(
      /statements do not interleave\. .* locks of a lost client .* 2 hours\.$/,
    )
  })
})
