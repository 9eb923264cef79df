/** Regression tests: runs in which a correct design stalled although it had the nodes that it needs. */
import { expect, it } from "vitest"
import type { System } from "#simulator/kit"
import { defineScenario, every, run, type Script } from "#simulator/run"
import { Kind } from "#simulator/world"
import { geodns } from "#systems/geodns"
import { partitionedLog } from "#systems/patterns/partitioned-log"
import { queue } from "#systems/queue"
import { replication } from "#systems/replication"
import { ring } from "#systems/ring"

const call = (at: number, _tag: string, fields = {}, client = 1) => ({ at, client, call: { _tag, ...fields } })

/** Runs a script for 20 s, and expects that every call succeeds and that no invariant is violated. */
// biome-ignore lint/suspicious/noExplicitAny: the calls of any system
const expectServed = (system: System<any, any>, faults: string, calls: Script["calls"], parameters = {}) => {
  const scenario = defineScenario({ system, parameters, script: { calls, faults, calmAt: 20_000, until: 80_000 } })
  const result = run(scenario, scenario.script(1))
  expect(result.invariants.flatMap(({ violation }) => violation?.because ?? [])).toEqual([])
  expect(result.calls.succeeded).toEqual(result.calls.started)
  return result
}

it.each([
  ["is deposed", "partition:b1|b2+b3@1s"],
  ["receives no replies", "cut:b2->b1@1s,cut:b3->b1@1s"],
])("the queue accepts and processes messages while its first leader %s", (_, faults) => {
  const publish = (at: number) => call(at, "publish", { poison: false, delay: 0 })
  const { trace } = expectServed(queue, faults, [every(1000, 5, publish, 4000)])
  const seconds = Array.from({ length: trace.length }, (_, nth) => trace.entry(nth))
    .filter(({ kind, value }) => kind === Kind.fact && (value as { _tag: string })._tag === "AttemptStarted")
    .map(({ at }) => Math.floor(at / 1e6))
  expect(seconds).toEqual([4, 5, 6, 7, 8])
})

it("a region serves a session whose last change has left the document as it was", () => {
  const cart = { what: "cart", nth: 0 }
  const calls = [
    call(1000, "change", { ...cart, slot: 0, undo: false }),
    call(3000, "change", { ...cart, slot: 1, undo: true }),
    call(3500, "change", { ...cart, slot: 0, undo: false }, 2),
    call(10_000, "look", { ...cart, via: 1 }),
  ]
  expectServed(geodns, "cut:us-east->us-west@2950+200", calls, { users: 0, regions: 3 })
})

it.each([
  ["a donor", "s2"],
  ["the recipient", "s4"],
])("all keys stay readable during a resize while the coordinator cannot reach %s", (_, shard) => {
  const calls = [
    every(20, 24, (at, key) => call(at, "put", { key }), 200),
    call(1100, "resize", { shards: 4 }, 2),
    every(100, 48, (at, nth) => call(at, "get", { key: nth % 24 }), 4000),
  ]
  expectServed(ring, `cut:m1->${shard}@1s`, calls, { keys: 24 })
})

it("a client finds the new primary although the old one and its replica are still reachable", () => {
  expectServed(replication, "partition:n1+n2|n3+n4+n5@1s", [call(4000, "write", { key: 0 })], { nodes: 5 })
})

it.each([1, 2, 3])("consumers leave broker%i when it is cut off from the controller", (nth) => {
  const appends = every(500, 4, (at, key) => call(at, "append", { key: key % 2 }), 4000)
  expectServed(partitionedLog, `partition:broker${nth}|controller@1s`, [appends])
})
