/** A power loss with the mode `unsent`, which comes between two sends of one step. */
import * as Effect from "effect/Effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { Facts, type Fault, Network, type Program, type Topology } from "#simulator/world"
import { eventBudget, fault, listener, messages, millis, second, testWorld } from "./test-world.ts"

type Action = "send" | "record" | "log"

const stepAt = 5 * millis

/** A node that performs all actions in one step. It sends to `b` and `c` in turn. */
const acting =
  (actions: readonly Action[]): Program =>
  (isFirstStart) =>
    Effect.gen(function* () {
      const [network, facts] = [yield* Network, yield* Facts]
      yield* Effect.sleep(stepAt / millis)
      for (const [nth, action] of isFirstStart ? actions.entries() : []) {
        if (action === "send") yield* network.send(nth % 2 === 0 ? "b" : "c", nth)
        else if (action === "record") facts.record({ nth })
        else yield* Effect.log(nth)
      }
      return yield* Effect.never
    })

const crashAfter = (micros: number): Fault => fault("bounce", "a", stepAt + micros, { mode: "unsent" })

/** The messages of `a`. The node `d` takes the same step at the same time, and must lose nothing. */
const sentUnder = (actions: readonly Action[], crash: Fault, seed: number, topology: Partial<Topology> = {}) => {
  const nodes = { a: acting(actions), b: listener, c: listener, d: acting(actions) }
  const world = testWorld(nodes, { seed, faults: [crash], topology })
  world.advance(second, eventBudget)
  const all = messages(world)
  expect(all.filter(({ from, delivered }) => from === "d" && delivered.length !== 1)).toEqual([])
  return all.filter(({ from }) => from === "a")
}

const anyActions = fc.array(fc.constantFrom<Action>("send", "send", "record", "log"), { maxLength: 8 })

it("loses the last messages of the step, at least one, and none that a fact has followed", () =>
  fc.assert(
    fc.property(anyActions, fc.integer({ min: 1, max: 10 }), fc.nat(), (actions, micros, seed) => {
      const sent = sentUnder(actions, crashAfter(micros), seed)
      const lost = sent.filter(({ delivered }) => delivered.length === 0)
      const lastFact = actions.lastIndexOf("record")
      expect(lost).toEqual(sent.slice(sent.length - lost.length))
      expect(lost.length > 0).toBe(actions.lastIndexOf("send") > lastFact)
      for (const { message, dropped } of lost) {
        expect(message).toBeGreaterThan(lastFact)
        expect(dropped).toEqual([{ at: stepAt + micros, reason: "unsent", where: "a" }])
      }
    }),
  ))

it("comes after any number of the sends, depending on the seed", () => {
  const arrived = (seed: number) =>
    sentUnder(["send", "send", "send"], crashAfter(2), seed).filter(({ delivered }) => delivered.length > 0).length
  expect(new Set(Array.from({ length: 30 }, (_, seed) => arrived(seed)))).toEqual(new Set([0, 1, 2]))
})

it("loses no message that was sent before one that has already arrived", () =>
  fc.assert(
    fc.property(fc.nat(), (seed) => {
      const sent = sentUnder(["send", "send", "send", "send"], crashAfter(5), seed, { local: [1, 10] })
      const arrived = sent.map(({ delivered }) => delivered.length)
      expect(arrived).toEqual(arrived.toSorted().toReversed())
    }),
  ))

it.each([
  ["more than 10 µs after the step", crashAfter(11)],
  ["without the mode", fault("bounce", "a", stepAt + 2)],
])("a crash %s loses no message", (_, crash) => {
  expect(sentUnder(["send", "send"], crash, 1).map(({ delivered }) => delivered.length)).toEqual([1, 1])
})
