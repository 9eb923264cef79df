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
