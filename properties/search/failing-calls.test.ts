/** A pass says if one kind of call has never succeeded, because the invariants then see only the other kinds. */
import { Effect } from "effect"
import { Rpc, RpcGroup } from "effect/rpc"
import { expect, it } from "vitest"
import { addTallies, checkRange, emptyTally, shake, warningsOf } from "#search"
import { defineSystem, Unknown } from "#simulator/kit"
import { scenarioOf } from "#simulator/run"
import { shakeJson } from "../../src/cli/output/json.ts"

const Calls = RpcGroup.make(Rpc.make("read"), Rpc.make("write"))

const scenarioWith = (write: (id: string) => Effect.Effect<void, unknown>) =>
  scenarioOf(
    defineSystem({
      name: "register",
      description: "Every read succeeds.",
      nodes: { server: Effect.never },
      calls: Calls,
      client: { read: () => Effect.void, write: (_, id) => write(id) },
      invariants: {},
    }),
  )

const warningsFor = (write: Parameters<typeof scenarioWith>[0], numRuns = 5) => {
  const scenario = scenarioWith(write)
  return warningsOf(scenario, shake(scenario, { seed: 1, numRuns }), {})
}

const wrongPort = () => Effect.fail(new Unknown({ reason: "connect ECONNREFUSED server:3001" }))

it("names the call, and quotes its error with the numbers", () =>
  expect(warningsFor(wrongPort)).toEqual([
    'No "write" call succeeded in any run. A typical error is “connect ECONNREFUSED server:3001”.',
  ]))

it("also names a call that never returns", () =>
  expect(warningsFor(() => Effect.sleep("1 day"), 10)).toContain(
    'No "write" call succeeded in any run. A typical error is “the call does not return”.',
  ))

it("has no warning if some calls of the kind succeed", () =>
  expect(warningsFor((id) => (id.endsWith("1") ? Effect.void : wrongPort()), 10)).toEqual([]))

it("has the call in its JSON", () => {
  const scenario = scenarioWith(wrongPort)
  const { failingCalls } = shakeJson(scenario, 1, shake(scenario, { seed: 1, numRuns: 3 }), [])
  expect(failingCalls).toEqual([{ name: "write", runs: expect.any(Number), error: "connect ECONNREFUSED server:3001" }])
})

it("quotes the same error in whatever order the runs are added up", () => {
  const scenario = scenarioWith((id) => Effect.fail(new Unknown({ reason: `order ${id.charCodeAt(1)} is unknown` })))
  const tallies = [1, 2, 3, 4].map((run) => checkRange(scenario, { seed: 1 }, run, run + 1).tally)
  const [forwards, backwards] = [tallies, tallies.toReversed()].map((all) => all.reduce(addTallies, emptyTally))
  expect(forwards?.failures).toEqual(backwards?.failures)
})

it("adds up each count of two tallies", () => {
  const names = Object.entries(emptyTally).flatMap(([name, value]) => (value === 0 ? name : []))
  const times = (factor: number) => Object.fromEntries(names.map((name, nth) => [name, factor * (nth + 1)]))
  expect(names).toContain("unreturned")
  expect(addTallies({ ...emptyTally, ...times(1) }, { ...emptyTally, ...times(2) })).toMatchObject(times(3))
})
