/** Tests the timer heap against a sorted list as a model. Timers are pooled, so a stale handle must not affect a reused timer. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { Timeline, type Timer, type TimerCallback } from "#simulator/kernel"

/** A timer in the model. */
interface Planned {
  readonly at: number
  readonly nth: number
  /** Negative for a priority timer (`setWithPriority`). */
  readonly rank: number
  readonly owner: { alive: boolean } | undefined
  readonly timer: Timer
  readonly seq: number
  over: boolean
}

const action = fc.oneof(
  { weight: 5, arbitrary: fc.record({ do: fc.constant("set" as const), at: fc.nat(20), which: fc.nat(4) }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant("ahead" as const), at: fc.nat(20), which: fc.nat(4) }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant("cancel" as const), at: fc.nat(), which: fc.nat() }) },
  { weight: 4, arbitrary: fc.record({ do: fc.constant("pop" as const), at: fc.nat(), which: fc.nat() }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant("kill" as const), at: fc.nat(), which: fc.nat(3) }) },
)

const noop: TimerCallback = { run: () => {} }

/** The next timer to fire: by time, then by rank, then by insertion order. */
const first = (planned: readonly Planned[]): Planned | undefined =>
  planned
    .filter(({ over, owner }) => !over && owner?.alive !== false)
    .sort((a, b) => a.at - b.at || a.rank - b.rank || a.nth - b.nth)
    .at(0)

describe("the timeline", () => {
  it("matches a sorted list under any sequence of set, cancel, pop and kill", async () => {
    await fc.assert(
      fc.property(fc.array(action, { maxLength: 120 }), (actions) => {
        const timeline = new Timeline()
        const owners = Array.from({ length: 4 }, () => ({ alive: true }))
        const planned: Planned[] = []
        const fireNext = () => {
          const expected = first(planned)
          expect(timeline.peek()?.payload).toBe(expected?.nth)
          if (expected === undefined) return false
          const timer = timeline.pop()
          expect([timer.at, timer.payload]).toEqual([expected.at, expected.nth])
          timeline.release(timer)
          expected.over = true
          return true
        }
        for (const { do: what, at, which } of actions) {
          if (what === "set") {
            const owner = owners[which]
            const nth = planned.length
            const timer = timeline.set(at, owner, noop, nth)
            planned.push({ at, nth, rank: 0, owner, timer, seq: timer.seq, over: false })
          } else if (what === "ahead") {
            const nth = planned.length
            const rank = which * 1000 + nth
            const timer = timeline.setWithPriority(at, rank, noop, nth)
            planned.push({ at, nth, rank: rank - 10_000, owner: undefined, timer, seq: timer.seq, over: false })
          } else if (what === "pop") fireNext()
          else if (what === "kill") (owners[which] as { alive: boolean }).alive = false
          else if (planned.length > 0) {
            // The timer may have fired or been cancelled long ago, and its object may have been reused.
            const old = planned[which % planned.length] as Planned
            timeline.cancel(old.timer, old.seq)
            old.over = true
          }
        }
        while (fireNext());
        expect(timeline.size).toBe(0)
      }),
      { numRuns: 500 },
    )
  })

  it("fires timers with the same time in insertion order", () => {
    const timeline = new Timeline()
    for (let nth = 0; nth < 1000; nth++) timeline.set(nth % 3, undefined, noop, nth)
    const fired: unknown[] = []
    while (timeline.peek() !== undefined) {
      const timer = timeline.pop()
      fired.push(timer.payload)
      timeline.release(timer)
    }
    const order = Array.from({ length: 1000 }, (_, nth) => nth)
    expect(fired).toEqual([0, 1, 2].flatMap((at) => order.filter((nth) => nth % 3 === at)))
  })

  it("ignores a cancellation with a stale sequence number", () => {
    const timeline = new Timeline()
    const old = timeline.set(1, undefined, noop, "old")
    const stale = old.seq
    timeline.release(timeline.pop())
    const next = timeline.set(2, undefined, noop, "next")
    expect(next).toBe(old)
    timeline.cancel(old, stale)
    expect(timeline.peek()?.payload).toBe("next")
  })

  it("skips a timer whose owner has died since it was set", () => {
    const timeline = new Timeline()
    const owner = { alive: true }
    timeline.set(1, owner, noop, "for the dead")
    timeline.set(2, undefined, noop, "for anybody")
    expect(timeline.peek()?.payload).toBe("for the dead")
    owner.alive = false
    expect(timeline.peek()?.payload).toBe("for anybody")
  })
})
