/** The checkout system: the transactional outbox, and the cost of treating a timeout as a failure. */
import { describe, expect, it } from "vitest"
import { figure, playing, violated, withoutStacks } from "../../play.ts"

const { play } = playing("checkout")
withoutStacks()

it("loses an order between its database and the queue, unless there is an outbox", () => {
  expect(violated(play("outbox"))).toEqual(["row-and-event-agree"])
  expect(violated(play("outbox", { design: { outbox: "relay" } }))).toEqual([])
})

describe("a payment", () => {
  it("is charged twice if its response is late, but not with a slightly longer timeout", () => {
    const late = play("charged-twice")
    expect(violated(late)).toEqual(["charged-at-most-once"])
    expect(figure(late, "charges")).toBe(figure(late, "payers") + 1)
    const longerTimeout = play("charged-twice", { size: { timeout: 1100 } })
    expect(figure(longerTimeout, "charges")).toBe(figure(longerTimeout, "payers"))
  })
})
