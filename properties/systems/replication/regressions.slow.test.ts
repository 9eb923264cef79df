/** Former bugs of the correct design that need a heavy load, or one of many schedules. */
import * as fc from "fast-check"
import { expect, test } from "vitest"
import { returns } from "#simulator/kit"
import { collect, defineScenario, every, type RunResult, run, type ScriptCall } from "#simulator/run"
import { AllCalls } from "../../../src/systems/replication/algorithm/messages.ts"
import { replication } from "../../../src/systems/replication/index.ts"
import { runs } from "../../support/thorough/scale.ts"
import { violated } from "../play.ts"

const write = (at: number, client: number, key: number | string = 0): ScriptCall => ({
  at,
  client,
  call: { _tag: "write", key },
})

const change = (at: number, client: number, learners: readonly number[]): ScriptCall => ({
  at,
  client,
  call: { _tag: "change-members", learners },
})

const outcomesOf = (client: string, result: RunResult) =>
  collect(
    returns(AllCalls).map(({ outcome }, { node }) => (node === client ? outcome._tag : undefined)),
    result,
  )

const quickly = { digest: false, metrics: false }

test("a primary that is deposed while a write is preempted does not acknowledge that write", () => {
  // n1 is replaced, and is paused while it stores the new epoch. The second write arrives during that pause.
  const faults =
    "slow:n1=10x@400+600,cut:n1->n2@500+500,cut:n1->n3@500+500,cut:n2->n1@500+220,cut:n3->n1@500+220,pause:n1@827+15"
  const script = { calls: [write(100, 1), write(828, 1)], faults, calmAt: 1000, until: 1500 }
  const scenario = defineScenario({ system: replication, parameters: { lag: 50 }, script })
  const input = scenario.script(3)
  // The id of a call keys the preemptions of its handler, so each id gives another schedule.
  for (let nth = 0; nth < 30; nth++) {
    const operations = input.operations.map((each, index) => (index === 1 ? { ...each, id: `x${nth}` } : each))
    const result = run(scenario, { ...input, operations, strategy: "yield/8" }, quickly)
    expect(violated(result)).not.toContain("acknowledged-writes-survive")
  }
})

test("a replica notices a misdirected write that is torn after its header, and no acknowledged write is lost", () => {
  // n2 has entry 3 alone in a segment. Entry 4 is misdirected onto it, and n2 loses power before the sync.
  const calls = [write(100, 1), write(200, 1), write(300, 1, "tea")]
  const faults = "partition:n1|n3@190+200,slow:n2=20x@250+70,misdirect:n2@290+30,crash:n2=torn@310+10,crash:n1@311+5s"
  const script = { calls, faults, calmAt: 5400, until: 5500 }
  const scenario = defineScenario({ system: replication, parameters: { snapshot: 2 }, script })
  for (let seed = 1; seed <= 15; seed++)
    expect(violated(run(scenario, scenario.script(seed), quickly))).not.toContain("acknowledged-writes-survive")
})

test.for(["wipe:n2@1449+100", "crash:n2@1449+25s"])("a learner with the newest log campaigns after %s", (failure) => {
  // Only n1 has the entry that adds n4. n2 is elected, its no-op reaches only n4, and n2 fails. n1 then needs n4's vote.
  const calls = [change(100, 1, [3]), change(1010, 1, []), every(3000, 5, (at) => write(at, 2), 10_000)]
  const faults = `partition:n1|n2+n3+n4@1000+4s,cut:n2->n3@1428+100,${failure}`
  const script = { calls, faults, calmAt: 28_000, until: 40_000 }
  const scenario = defineScenario({ system: replication, parameters: { nodes: 4 }, script })
  const result = run(scenario, scenario.script(1), quickly)
  expect(outcomesOf("c2", result)).toEqual(["ok", "ok", "ok", "ok", "ok"])
  expect(violated(result)).toEqual([])
})

test("a read succeeds if its client reaches the primary of 5 nodes, whichever replicas it reaches too", () => {
  const unreachable = fc.subarray(["n2", "n3", "n4", "n5"], { minLength: 1 })
  const property = fc.property(unreachable, fc.constantFrom("session", "confirmed", "lease"), (nodes, mode) => {
    const read = (at: number, replica: number) => ({ at, client: 1, call: { _tag: "read", key: 0, replica } })
    const calls = [write(100, 1), every(3000, 5, read, 3000)]
    const script = { calls, faults: `partition:c1|${nodes.join("+")}@500+18s`, calmAt: 18_500, until: 22_000 }
    const scenario = defineScenario({ system: replication, design: { read: mode }, parameters: { nodes: 5 }, script })
    const result = run(scenario, scenario.script(1), quickly)
    expect(outcomesOf("c1", result)).toEqual(["ok", "ok", "ok", "ok", "ok", "ok"])
    expect(violated(result)).toEqual([])
  })
  return fc.assert(property, { numRuns: runs(6), examples: [[["n2", "n3", "n4", "n5"], "session"]] })
})

test.for([
  { kind: "write", first: write(1200, 4, 1) },
  { kind: "change of members", first: change(1200, 4, []) },
])("the late acknowledgement of a $kind does not count as a new token", ({ first }) => {
  // The acknowledgement is 2.1 s late. The next write follows it within 2 s, when the log has forgotten the first call.
  const load = [1, 2, 3].map((client) => every(2, 560, (at) => write(at, client), 300))
  const script = {
    calls: [...load, first, write(5200, 4, 1)],
    faults: "cut:n1->c4@1190+2000",
    calmAt: 6000,
    until: 9000,
  }
  const scenario = defineScenario({ system: replication, parameters: { clients: 4 }, script })
  expect(outcomesOf("c4", run(scenario, scenario.script(1), quickly))).toEqual(["ok", "ok"])
})
