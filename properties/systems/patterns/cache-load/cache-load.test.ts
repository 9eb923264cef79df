/** Caches under load: the effects of losing a cache. */
import { describe, expect, it } from "vitest"
import { figure, playing, violated, withoutStacks } from "../../play.ts"

const { play } = playing("cache-load")
withoutStacks()

describe("a cache that restarts empty", () => {
  /** The time from the restart until all requests succeed again, in seconds. */
  const recoverySeconds = (design: Readonly<Record<string, string>>) =>
    figure(play("cold-restart", { design }), "late until") - 10

  it("is warm after 5 s with load shedding, and after 12 s if late results are cached", () => {
    expect(recoverySeconds({ overload: "shed" })).toBeLessThan(6)
    const late = recoverySeconds({ late: "store" })
    expect(late).toBeGreaterThan(9)
    expect(late).toBeLessThan(15)
  })

  it("causes no outage if it restores a snapshot", () => {
    const warm = play("cold-restart", { design: { restart: "warm" } })
    expect(violated(warm)).toEqual([])
    expect(figure(warm, "hits until 12 s")).toBeGreaterThan(75)
  })
})
