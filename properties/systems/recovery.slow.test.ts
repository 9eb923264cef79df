/** The invariants that show whether a system has come back after its faults. */

import { describe, expect, it } from "vitest"
import { addFaults, type Input, type RunResult, resizeInput, type Scenario } from "#simulator/run"
import { scenarios } from "#systems"
import { runValid } from "../support/run-valid.ts"
import { search, searchFor } from "../tools/flaws/mutant.ts"
import { mutantsOf } from "../tools/flaws/mutants.ts"
import { faults, violated } from "./play.ts"

/** Runs the calls of a scenario's script under other faults. */
const under = (name: string, text: string, more: Partial<Input> = {}): RunResult => {
  const scenario = scenarios.find((each) => each.name === name) as Scenario
  return runValid(
    scenario,
    addFaults({ ...resizeInput(scenario, scenario.script(1), more.size ?? {}), ...more, faults: [] }, faults(text)),
    { keep: "nothing" },
  )
}

const resultOf = ({ invariants }: RunResult, name: string) => invariants.find((each) => each.name === name)

describe.each([
  { name: "replication/by-hand", group: ["n1", "n2"], size: {} },
  { name: "ring/by-hand", group: ["s1a", "s1b"], size: { replicas: 3 } },
  { name: "queue/by-hand", group: ["b1", "b2"], size: {} },
  { name: "cluster/shard-joins", group: ["m1", "m2", "m3"], size: {} },
])("in $name", ({ name, group, size }) => {
  const wipes = group.map((node) => `wipe:${node}@6s+100`)

  it("a replica that loses its disk is rebuilt", () => {
    expect(resultOf(under(name, `${wipes[0]}`, { size }), "replicas-are-rebuilt")?.verdict).toBe("holds")
  })

  it("a majority that loses its disks is not, and exceeds what the design tolerates", () => {
    expect(resultOf(under(name, wipes.join(), { size }), "replicas-are-rebuilt")).toMatchObject({
      verdict: "violated",
      untolerated: group.map((target) => ({ target })),
    })
  })
})

describe("a rebuilt replica", () => {
  const outage = "power:us-east@1500+10s"
  const verdictUnder = (text: string, design = {}) =>
    resultOf(under("cluster/region-lost", text, { design }), "service-survives-a-region")?.verdict

  it.each(["s1b", "b2", "m3"])("%s lets the cluster promise again to survive a region", (node) => {
    expect(verdictUnder(`wipe:${node}@200+100,${outage}`)).toBe("holds")
    expect(verdictUnder(`wipe:${node}@200+100,${outage}`, { health: "none" })).toBe("violated")
  })

  it("does not count before its rebuild has ended", () => {
    expect(verdictUnder(`wipe:s1b@1450+100,${outage}`)).toBe("unknown")
  })

  const lateWrite = {
    design: { ack: "all" },
    operations: [{ id: "w1", at: 8_000_000, client: "c1", call: { _tag: "write", key: 0 } }],
    calmAt: 12_000_000,
  }

  it("is part of the majority that `available` relies on", () => {
    expect(violated(under("replication/by-hand", "wipe:n3@500+100,crash:n2@1500+10s", lateWrite))).toEqual([
      "available",
    ])
  })

  it("is not, if its disk is corrupted during the rebuild", () => {
    expect(violated(under("replication/by-hand", "wipe:n3@500+100,rot:n3@610,crash:n2@1500+10s", lateWrite))).toEqual(
      [],
    )
  })
})

it("counts an attempt whose lease expires towards the queue's limit", () => {
  const crashes = [600, 1600, 2600].flatMap((at) => [`crash:w1@${at}+50`, `crash:w2@${at}+50`]).join()
  const operations = [{ id: "p1", at: 100_000, client: "c1", call: { _tag: "publish", poison: false, delay: 0 } }]
  const violatedWith = (retry: string) =>
    violated(under("queue/by-hand", crashes, { design: { retry }, size: { tries: 2, work: 1000 }, operations }))
  expect(violatedWith("dead-letter")).toEqual([])
  expect(violatedWith("forever")).toEqual(["poison-is-dead-lettered"])
})

/** A part of each mutant's description, and the run that finds it, counted from 0. */
const endless = {
  cluster: { "partial batch": 100, "stays in the outbox": 0, "sees no healthy region": 5 },
  replication: {
    "rebuild of a replica": 1,
    "never votes again": 1,
    "compare-and-sets from a snapshot": 1,
    "never writes again": 87,
  },
  queue: { "never polls again": 64, "repeats each ack": 2 },
  geodns: { "more than the last region": 0, "failed lookup for 5 s": 3, "retries an order forever": 3 },
}

it("finds the mutants that never come back, or whose work never ends, within 200 runs", async () => {
  const wanted = Object.entries(endless).flatMap(([system, knownRuns]) =>
    Object.entries(knownRuns).map(([text, knownRun]) => {
      const mutant = mutantsOf(system).find(({ description }) => description.includes(text)) ?? expect.fail(text)
      return { ...searchFor(system, mutant, 1, 200), knownRun }
    }),
  )
  const results = await search(wanted)
  expect(wanted.filter((_, nth) => results[nth]?.found === undefined)).toEqual([])
})
