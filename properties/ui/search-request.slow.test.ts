/** Which scenario the key `s` searches. A scenario is written for its own flaw, and may never reach another. */
import { expect, it } from "vitest"
import { checkRange } from "#search"
import { type Design, declarationOf, isCorrect } from "#simulator/kit"
import { type Input, resolveSetup, type Scenario } from "#simulator/run"
import { scenarioNamed, scenarios } from "#systems"
import { defaultSearch } from "../../src/cli/watched-search.ts"
import { Playback } from "../../src/ui/search/playback.ts"
import { searchOf } from "../../src/ui/search/request.ts"
import { Session } from "../../src/ui/session/session.ts"

const searchIn = (session: Session, chosen: Design) => {
  const search = searchOf(session, scenarios, chosen)
  return search._tag === "Success" ? search.success : expect.fail(search.failure)
}

const open = (name: string, size: Input["size"] = {}) => {
  const scenario = scenarioNamed(name)
  return new Session(scenario, { input: { ...scenario.script(1), size } })
}

const valuesOf = ({ system }: Scenario): readonly Design[] =>
  Object.entries(system.designs).flatMap(([choice, { values }]) =>
    Object.keys(values).map((value) => ({ [choice]: value })),
  )

it.for<readonly [Design, boolean]>([
  [{ order: "next-only", extract: "dual-write" }, true],
  [{ order: "next-only", report: "operational" }, true],
  [{}, true],
  [{ order: "next-only" }, false],
])("the search of projection/counts-twice with %j finds a violation: %s", ([chosen, isFlawed]) => {
  const { scenario, seed, design } = searchIn(open("projection/counts-twice"), chosen)
  expect(checkRange(scenario, { seed, design }, 0, isFlawed ? 60 : 5).findings.length > 0).toBe(isFlawed)
})

it.for<readonly [string, Design]>([
  ["replication/failover", { change: "before-commit" }],
  ["replication/storm", { ack: "two" }],
  ["ring/three-to-four", { placement: "bounded" }],
])("in %s, the rare flaw %j is found by a known counterexample, before any random run", ([name, chosen]) => {
  const playback = new Playback(searchIn(open(name), chosen))
  const { batch, sum } = defaultSearch(playback, [])
  expect(checkRange(playback.search.scenario, batch, sum.next, 0).findings).toMatchObject([{ _tag: "violation" }])
})

it.for([
  "cluster/phantom-order",
  "replication/lost-write",
  "ring/hot-key",
  "dynamo/stale-read",
  "queue/poison-message",
  "projection/rebuild-live",
  "geodns/flapping",
])("in %s, any other flawed value is searched in the storm, and a correct one in the scenario", (name) => {
  const session = open(name)
  const { scenario } = session
  for (const chosen of valuesOf(scenario)) {
    const isOwn = Object.entries(chosen).every(([choice, value]) => scenario.design[choice] === value)
    const staysHere = isOwn || isCorrect(declarationOf(scenario.system, chosen))
    const search = searchIn(session, chosen)
    expect(search.scenario.name, JSON.stringify(chosen)).toBe(staysHere ? name : `${scenario.system.name}/storm`)
    expect(resolveSetup(search.scenario, search).design).toEqual(resolveSetup(scenario, { design: chosen }).design)
  }
})

it("the storm of another flaw keeps the user's parameters", () => {
  const { scenario } = searchIn(open("replication/failover", { nodes: 5 }), { read: "any" })
  expect(scenario).toMatchObject({ name: "replication/storm", fixed: { nodes: 5 } })
})

it("values that fail only together are a flaw too", () => {
  const session = new Session({ ...scenarioNamed("web/retry-storm"), design: {} })
  const [pair = expect.fail()] = session.scenario.system.pairs ?? []
  expect(searchIn(session, pair.values).scenario.name).toBe("web/storm")
})
