/** What the screen shows after a speaker has crashed (x), paused (z) or isolated (c) a leader. */
import { describe, expect, it } from "vitest"
import { openScenario, press, select, textOf, turnTo, wait } from "../scenes.ts"

const byHand = (name: string, design = {}) => openScenario(name, { isQuiet: true, design })
const withTraffic = (name: string, design = {}) => wait(press(byHand(name, design), "t"), 1000)

describe.each(["x", "z", "c"])("after the key %s", (key) => {
  it.each([
    ["replication/by-hand", "n1", /n[23] becomes primary/],
    ["ring/by-hand", "m1", /m[23] becomes the leader/],
  ])("an idle %s reports the successor of %s", (name, leader, caption) => {
    expect(textOf(wait(press(select(byHand(name), leader), key), 2000))).toMatch(caption)
  })

  it("only a crashed broker has lost its memory", () => {
    const controller = select(withTraffic("queue/by-hand", { durability: "memory" }), "b1")
    for (const target of ["w1", "w2"]) controller.session.inject({ kind: "pause", target })
    const { model } = wait(press(wait(controller, 1000), key), 10).session.view.board
    const box = JSON.stringify(model.columns[1]?.boxes?.[0])
    expect([box.includes("holds"), box.includes("●")]).toEqual([key !== "x", key !== "x"])
  })

  it("only a crashed region is dead", () => {
    const text = textOf(wait(press(wait(withTraffic("geodns/by-hand"), 3000), key), 2500))
    expect(text).toMatch(key === "x" ? /[1-9] sent to a dead/ : /[1-9] sent to an unreachable/)
  })

  it("the timeline is not green while every call fails", () => {
    const controller = press(byHand("replication/by-hand"), key)
    wait(press(select(controller, "n2"), key), 100)
    const { moods } = wait(press(select(controller, "c1"), "w"), 10_000).scene()
    expect(textOf(controller)).toContain("1 failed")
    expect(moods.map(({ tone }) => tone)).toEqual(["ok", "warn"])
  })
})

describe("during the outage of a region", () => {
  const outage = () => wait(press(byHand("cluster/storm"), "x"), 1500)

  it("its broker has no role", () => {
    expect(textOf(outage()).match(/replica/g)).toHaveLength(1)
  })

  it("an order does not turn the timeline green", () => {
    const { moods } = wait(press(outage(), "w"), 2000).scene()
    expect(moods.map(({ tone }) => tone)).toEqual(["ok", "warn"])
  })

  it("dropped heartbeats are no key events", () => {
    const text = textOf(turnTo(outage(), "trace"))
    expect(text).toContain("region outage us-east begins")
    expect(text).not.toContain("receiver down")
  })
})
