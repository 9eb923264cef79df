/** Unit tests of the lock manager and the sharded counters. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { Counters, LockManager } from "../../../../src/systems/patterns/row-locks/row-locks.ts"

describe("row locks", () => {
  const acquire = (locks: LockManager, transaction: string, row: string) =>
    Effect.runFork(locks.acquire(transaction, row))

  it("are granted in FIFO order", async () => {
    const waited: string[] = []
    const locks = new LockManager(false, (_, fields) => void waited.push(Object.values(fields).join(" ")))
    acquire(locks, "t1", "a")
    const [second, third] = ["t2", "t3"].map((transaction) => acquire(locks, transaction, "a"))
    expect(waited).toEqual(["t2 a t1", "t3 a t1"])
    locks.releaseAll("t1")
    expect(second?.pollUnsafe()).toBeDefined()
    expect(third?.pollUnsafe()).toBeUndefined()
    locks.releaseAll("t2")
    expect(third?.pollUnsafe()).toBeDefined()
    expect(waited.slice(2)).toEqual(["t2 a", "t3 a"])
  })

  it("abort only the youngest transaction of a cycle, whichever request closes it", async () => {
    const orders = fc
      .integer({ min: 2, max: 6 })
      .chain((length) => fc.shuffledSubarray([...Array(length).keys()], { minLength: length }))
    await fc.assert(
      fc.property(orders, (order) => {
        const locks = new LockManager(true, () => {})
        for (const nth of order.keys()) acquire(locks, `t${nth}`, `row ${nth}`)
        const requests = order.map((nth) => ({
          nth,
          fiber: acquire(locks, `t${nth}`, `row ${(nth + 1) % order.length}`),
        }))
        const outcomes = () =>
          Object.fromEntries(
            requests
              .filter(({ fiber }) => fiber.pollUnsafe())
              .map(({ nth, fiber }) => [nth, Effect.runSync(Fiber.join(fiber))]),
          )
        const youngest = order.length - 1
        expect(outcomes()).toEqual({ [youngest]: false })
        locks.releaseAll(`t${youngest}`)
        expect(outcomes()).toEqual({ [youngest]: false, [youngest - 1]: true })
      }),
    )
  })
})

describe("a sharded counter", () => {
  it("is the sum of its rows, plus 1 for each appended action", () => {
    const counters = new Counters()
    const slot = (name: string, value: number) => ({ counter: "day", slot: name, value })
    counters.apply({ id: "a", counters: ["day"], rows: [slot("0", 1)] })
    counters.apply({ id: "b", counters: ["day"], rows: [slot("1", 1)] })
    counters.apply({ id: "c", counters: ["day"], rows: [slot("1", 2)] })
    expect(counters.sum("day")).toBe(3)
    counters.apply({ id: "d", counters: ["day", "user"], rows: [] })
    expect([counters.sum("day"), counters.sum("user"), counters.sum("nothing")]).toEqual([4, 1, 0])
  })
})
