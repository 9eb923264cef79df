/** Regression tests: runs in which a correct design stalled although it had the nodes that it needs. */
import { expect, it } from "vitest"
import type { System } from "#kit"
import { defineScenario, every, run, type Script } from "#run"
import { geodns } from "#systems/geodns"
import { queue } from "#systems/queue"
import { Kind } from "#world"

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
