/** Tests the systems in demos/protocols: correct designs pass under random faults, and flawed ones violate what they declare. */

import { describe, expect, it } from "vitest"
import { shake } from "#search"
import { breaks, holds, matrix } from "#search/testing"
import { Kind } from "#simulator/kernel"
import { defineScenario, drawValues, run, scenarioOf } from "#simulator/run"
import { election } from "../../../demos/guide/tutorial/election.ts"
import { busy } from "../../../demos/protocols/busy.ts"
import { cacheAside } from "../../../demos/protocols/cache-aside.ts"
import { chat } from "../../../demos/protocols/chat.ts"
import { cron } from "../../../demos/protocols/cron.ts"
import { lease } from "../../../demos/protocols/lease.ts"
import { paxos } from "../../../demos/protocols/paxos.ts"
import { quorum } from "../../../demos/protocols/quorum.ts"
import { rateLimiter } from "../../../demos/protocols/rate-limiter.ts"
import { tickets } from "../../../demos/protocols/tickets.ts"
import { twoPhaseCommit } from "../../../demos/protocols/two-phase-commit.ts"
import { oneNode } from "../../../demos/register.ts"
import { findingWithin } from "../../support/known-violation.ts"
import { runs, sample } from "../../support/thorough/scale.ts"

const systems = [oneNode, quorum, lease, cacheAside, twoPhaseCommit, cron, chat, rateLimiter, tickets, busy, election]

describe("a user-defined system", () => {
  it.each(sample(systems, 9).map((system) => [system.name, system] as const))(
    "%s behaves as its designs declare",
    async (_, system) => {
      await matrix(system, { numRuns: 100 })
    },
  )

  it("shares no objects between nodes: copying messages does not change the digest", () => {
    for (const scenario of systems.map((system) => scenarioOf(system))) {
      for (const input of drawValues(scenario.inputs, { seed: 3, numRuns: 4 })) {
        expect(run(scenario, input, { check: true }).digest, scenario.name).toBe(run(scenario, input).digest)
      }
    }
  })

  it("fails an assertion if an expected violation is not found or the design is unknown", async () => {
    await breaks(oneNode, { design: { write: "in-memory" }, invariant: "linearizable" })
    await expect(
      breaks(oneNode, { design: { write: "durable" }, invariant: "linearizable", numRuns: 20 }),
    ).rejects.toThrow("register/storm: expected a violation, but linearizable holds in 20 runs")
    // @ts-expect-error: an unknown design value is an error at compile time and at run time.
    await expect(holds(oneNode, { design: { write: "nowhere" } })).rejects.toThrow(/nowhere.*in-memory/)
  })
})

describe("the quorum register", () => {
  it("orders two writes of one client, although the first reaches only one replica and times out", () => {
    const calls = [
      { at: 100, client: 1, call: { _tag: "write", value: 1 } },
      { at: 3000, client: 1, call: { _tag: "write", value: 2 } },
      ...[4000, 5000].map((at) => ({ at, client: 2, call: { _tag: "read" } })),
    ]
    const faults = [
      // The first write reads from a majority, and then reaches only replica1. The second write misses that replica.
      "latency:replica2->c1=50ms@50+100,latency:replica3->c1=50ms@50+100",
      "cut:c1->replica2@130+2500,cut:c1->replica3@130+2500,cut:c1->replica1@2900+900",
      // The first read gets a response from replica1 before any other, and the second read gets none from it.
      "cut:c2->replica3@3900+500,latency:replica2->c2=20ms@3900+500,cut:c2->replica1@4900+500",
    ].join()
    const scenario = defineScenario({ system: quorum, script: { calls, faults, calmAt: 7000, until: 9000 } })
    expect(run(scenario, scenario.script(1)).verdict).toBe("holds")
  })
})

describe("Paxos", () => {
  it("chooses one value", () => holds(paxos, { seed: 1, numRuns: runs(100) }))

  it.each([
    ["no-raise", 242],
    ["old-promise", 0],
    ["first-vote", 0],
  ])("chooses two with the bug %s", (bug, knownRun) => {
    const batch = { seed: 1, design: { bug }, invariant: "agreement" }
    expect(findingWithin(scenarioOf(paxos), batch, { numRuns: 1000, knownRun })?._tag).toBe("violation")
  })
})

describe("cache-aside with plain fills", () => {
  it.each([1, 2, 3])("has a stale fill within 100 random runs, and shrinks to that race (seed %i)", (seed) => {
    const { violation } = shake(scenarioOf(cacheAside), { seed, numRuns: 100, design: { fill: "plain" } })
    const { input, trace } = violation?.result ?? {}
    expect(input?.faults).toEqual([])
    expect(input?.operations).toHaveLength(2)
    // The race: read the old row, write the new row and invalidate the cache, then fill the cache with the old row.
    const arrived = [...(trace ?? [])].flatMap(({ kind, value }) =>
      kind === Kind.deliver ? [(value as { readonly _tag?: string } | null)?._tag] : [],
    )
    expect(arrived.filter((tag) => tag === "fetch" || tag === "delete" || tag === "fill")).toEqual([
      "fetch",
      "delete",
      "fill",
    ])
  })
})
