/** Tests that what a report claims about stalls, crashes, repeats and names is true of its run. */
import { Effect, Schema } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { formatReport, invariantToExplain, reportOf } from "#search/report"
import {
  always,
  client,
  defineSystem,
  durable,
  eventually,
  facts,
  leadsTo,
  notify,
  record,
  type System,
  serve,
  successes,
} from "#simulator/kit"
import { defineScenario, operationNamesOf, run } from "#simulator/run"
import { runs } from "../../support/thorough/scale.ts"

const { Int } = Schema
const Calls = RpcGroup.make(Rpc.make("put", { payload: { value: Int } }))
const Got = Schema.TaggedStruct("Got", { value: Int })
const got = facts(Got).map(({ value }) => value)
const common = {
  name: "claims",
  description: "A source passes values on.",
  calls: Calls,
  client: client(Calls, "source"),
}
const sink = serve(Calls, { put: ({ value }) => record(Got, { value }) })
const forward = serve(Calls, { put: ({ value }) => notify(Calls, "sink").put({ value }) })

/** The report of a script that puts each value at its time. */
const reportOn = (system: System, puts: readonly (readonly [at: number, value: number])[], faults?: string) => {
  const calls = puts.map(([at, value]) => ({ at, client: 1, call: { _tag: "put", value } }))
  const script = { calls, ...(faults && { faults }), calmAt: 4000, until: 12_000 }
  const scenario = defineScenario({ system, name: "claims/script", script })
  const result = run(scenario, scenario.script(1))
  const invariant = invariantToExplain(result) ?? expect.fail("The run holds.")
  const report = reportOf({ ...result, result, invariant }, { alone: true })
  const steps = report.card.problem.lines.flatMap(({ step, text }) => (step ? text : []))
  return { steps, rows: report.diagram.rows, text: formatReport(report, { width: 160 }).join("\n") }
}

const values = fc.integer({ min: 1, max: 99 })
const forAll = <A>(arbitrary: fc.Arbitrary<A>, check: (value: A) => void) =>
  fc.assert(fc.property(arbitrary, check), { numRuns: runs(3) })

describe("a liveness violation", () => {
  const nodes = { source: forward, sink }
  const accepted = successes(Calls, "put").map(({ call }) => call.value)

  it("names the last request of the sender, and says nothing of a node that only receives", () =>
    forAll(values, (value) => {
      const system = defineSystem({ ...common, nodes, invariants: { sent: leadsTo("It arrives.", accepted, got) } })
      const puts = [[100, 0] as const, [1000, value] as const]
      const { steps } = reportOn(system, puts, "cut:source->sink@900+500")
      expect(steps).toHaveLength(2)
      expect(steps).toContain(`“put ${value}” to sink never arrives, and source sends no further request.`)
      expect(steps.join()).toMatch(new RegExp(`The value ${value} begins at c1 at 100\\d ms, and never completes`))
    }))

  it("is no stall if the last request has taken effect, and names the message that was overtaken", () =>
    forAll(values, (value) => {
      const latest = eventually("The last value wins.", got, ({ on }) => {
        let last = 0
        on(got, (each) => {
          last = each
        })
        return () => (last === 0 ? undefined : "the old value is back")
      })
      const system = defineSystem({ ...common, nodes, invariants: { latest } })
      const puts = [[100, value] as const, [400, 0] as const]
      const { steps } = reportOn(system, puts, "bounce:source@10,latency:source->sink=1s@50+200")
      expect(steps).toEqual([
        `“put ${value}” takes effect at sink after the later “put 0”.`,
        expect.stringMatching(/^[A-Z].* the old value is back\.$/),
      ])
    }))
})

const neverZero = (because: string) => ({
  positive: always("No value is 0.", ({ on, check }) => on(got, (value) => check(value > 0, because))),
})

it("a crash during a write of Storage names the value, and does not suggest a missing sync", () =>
  forAll(fc.constantFrom("offset", "data/offset"), (name) => {
    const source = serve(
      Calls,
      Effect.gen(function* () {
        const saved = yield* durable(`/${name}`, Int, 0)
        if (saved.value === 1) yield* record(Got, { value: 0 })
        return { put: ({ value }) => saved.set(value) }
      }),
    )
    const system = defineSystem({ ...common, nodes: { source }, disk: "ext4", invariants: neverZero("it is old") })
    const puts = [[100, 1] as const, [500, 2] as const]
    const { steps, text } = reportOn(system, puts, "slow:source=100x@400+600,crash:source@510+2000")
    expect(steps[0]).toBe(`source crashes while it writes ${name}, before that write is durable.`)
    expect(text).toMatch(new RegExp(`begins to write ${name}.*down during a disk write`, "s"))
    expect(text).not.toMatch(/\.seg|unsynced (change|write)|DISK/)
  }))

describe("a count", () => {
  it("stands only for equal events, and includes no event that has a row of its own", () =>
    forAll(fc.integer({ min: 15, max: 40 }), (count) => {
      const Tick = Schema.TaggedStruct("Tick", { value: Int })
      const reportOnTicks = (toValue: (nth: number) => number) => {
        const ticks = Array.from({ length: count }, (_, nth) => Effect.delay(record(Tick, { value: toValue(nth) }), 10))
        const source = Effect.andThen(Effect.all(ticks), record(Got, { value: 0 }))
        const system = defineSystem({ ...common, nodes: { source }, invariants: neverZero("it is 0") })
        return reportOn(system, []).rows.filter(({ text }) => text.startsWith("tick"))
      }
      const [equal, different] = [reportOnTicks(() => 7), reportOnTicks((nth) => nth)]
      expect(equal.reduce((sum, { more = 0 }) => sum + 1 + more, 0)).toBe(count)
      expect(different.filter(({ more }) => more !== undefined)).toEqual([])
      expect(different.map(({ text }) => text).join()).toContain(`, and ${count - different.length} more`)
    }))

  it("does not join the responses to different calls", () => {
    const system = defineSystem({ ...common, nodes: { source: forward, sink }, invariants: neverZero("it is 0") })
    const puts = [5, 4, 3, 2, 1, 0].map((value, nth) => [100 * (nth + 1), value] as const)
    expect(reportOn(system, puts).text).not.toMatch(/×\d/)
  })
})

it("a response to a node that has restarted is not called late", () => {
  const source = serve(Calls, { put: ({ value }) => Effect.orDie(client(Calls, "sink").put({ value })) })
  const slow = serve(Calls, { put: ({ value }) => Effect.delay(record(Got, { value }), value === 0 ? 0 : 50) })
  const system = defineSystem({ ...common, nodes: { source, sink: slow }, invariants: neverZero("it is 0") })
  const { text } = reportOn(system, [[100, 1] as const, [3000, 0] as const], "bounce:source@120")
  expect(text).toContain("caller restarted")
})

it.each([
  ["the sum is 0", "The sum is 0."],
  ["a sum is 0", "A sum is 0."],
  ["x is 0", "x is 0."],
  ["sink has 0", "sink has 0."],
])("a step starts with a capital, unless it starts with a name: %s", (because, step) => {
  const system = defineSystem({ ...common, nodes: { source: forward, sink }, invariants: neverZero(because) })
  const { steps, text } = reportOn(system, [[100, 0]])
  expect(steps).toEqual([step])
  expect(text.toLowerCase().split(because)).toHaveLength(2)
})

it("a node that the violation names has a lane, even if no message has reached it", () => {
  const source = serve(Calls, {
    put: ({ value }) =>
      Effect.andThen(
        Effect.forkDetach(notify(Calls, "sink").put({ value: 1 })),
        Effect.delay(record(Got, { value }), 20),
      ),
  })
  const idle = serve(Calls, { put: () => Effect.void })
  const system = defineSystem({ ...common, nodes: { source, sink: idle }, invariants: neverZero("sink is behind") })
  expect(reportOn(system, [[100, 0]], "latency:source->sink=50ms@0").text).toMatch(/t \(ms\) +source +sink/)
})

it("the calls that shrinking leaves of a random scenario's script are numbered from 1", () => {
  const namesOf = (scenario: string, key: string, ...ids: readonly string[]) =>
    operationNamesOf({
      scenario,
      operations: ids.map((id, at) => ({ id, at, client: "c1", call: { _tag: "put", key } })),
    })
  expect(namesOf("x/storm", "a", "p2", "p10")).toEqual({ p2: "#1", p10: "#2" })
  expect(namesOf("x/storm", "a", "p1", "p2"), "the whole script").toEqual({})
  expect(namesOf("x/failover", "a", "p2", "p10"), "a card may mention them").toEqual({})
  expect(namesOf("x/storm", "p10", "p10"), "a key has the same name").toEqual({})
})
