/** A process calls one operation at a time, so its operations keep their order even if their times are equal. */
import { describe, expect, it } from "vitest"
import { type Model as AnyModel, checkLinearizable } from "#simulator/consistency"
import { Model } from "../../../../src/index.ts"

describe.each([
  ["a register", Model.register(), { _tag: "write", value: 7 }, { _tag: "read" }, null, 7],
  ["a queue", Model.queue(), { _tag: "enqueue", value: 7 }, { _tag: "dequeue" }, Model.empty, 7],
])("%s", (_, model, write, read, stale, fresh) => {
  describe.each([
    [0, 1, 2],
    [1, 1, 2],
    [0, 1, 1],
    [1, 1, 1],
  ])("with a write from %i to %i, and a read from then to %i", (from, at, to) => {
    const verdictOf = (process: string, response: unknown) =>
      checkLinearizable(model as AnyModel, [
        { id: "w", process: "c1", calledAt: from, returnedAt: at, input: write, outcome: Model.ok(null) },
        { id: "r", process, calledAt: at, returnedAt: to, input: read, outcome: Model.ok(response) },
      ]).verdict

    it("shows a process its own write", () => {
      expect([verdictOf("c1", stale), verdictOf("c1", fresh)]).toEqual(["violated", "holds"])
    })

    it("lets another process miss it", () => {
      expect(verdictOf("c2", stale)).toBe("holds")
    })
  })
})

it("decides the history of a queue whose clock is so coarse that most times are equal", () => {
  // A fixed sequence of pseudo-random numbers, from 0 to 1.
  let state = 5
  const random = () => {
    state = (state * 48_271) % 2_147_483_647
    return state / 2_147_483_647
  }
  const clocks = [0, 0, 0, 0]
  const calls = Array.from({ length: 100 }, (_, nth) => {
    const from = clocks[nth % 4] as number
    const at = from + 3 * random()
    clocks[nth % 4] = at + 3 * random()
    const [calledAt, returnedAt] = [Math.floor(from / 20), Math.floor((clocks[nth % 4] as number) / 20)]
    return { at, id: `o${nth}`, process: `c${nth % 4}`, calledAt, returnedAt }
  })
  const queue: number[] = []
  const history = calls
    .toSorted((a, b) => a.at - b.at)
    .map(({ at: _, ...call }, value) => {
      if (random() < 0.5)
        return { ...call, input: { _tag: "dequeue" }, outcome: Model.ok(queue.shift() ?? Model.empty) }
      queue.push(value)
      return { ...call, input: { _tag: "enqueue", value }, outcome: Model.ok(null) }
    })
  expect(checkLinearizable(Model.queue() as AnyModel, history).verdict).toBe("holds")
})
