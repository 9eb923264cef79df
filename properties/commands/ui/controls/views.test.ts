/** Tests of the views while a scenario runs: which one is shown, how it grows, and the keys and the timeline around it. */
import { describe, expect, it } from "vitest"
import type { Controller } from "../../../../src/ui/controls/controller.ts"
import { finishRerun, frameOf, openScenario, press, startScenario, wait } from "../scenes.ts"

const text = (controller: Controller, columns = 120, rows = 40): string => frameOf(controller, columns, rows).toString()

const timelineOf = (controller: Controller): string => text(controller).split("\n").at(-2) ?? ""

describe("the scenario's view", () => {
  it("grows below the cluster, and shrinks again when the user rewinds", { tags: "slow" }, () => {
    const controller = openScenario("replication/split-brain")
    expect(text(controller)).toMatch(/▸ n1 ─.*the role that each node believes it has/s)
    expect(text(controller)).not.toContain("epoch 2")
    press(wait(press(controller, "space"), 10_000), "escape")
    expect(text(controller)).toContain("primary, epoch 2")
    expect(text(press(controller, "["))).not.toContain("epoch 2")
  })

  it("is enlarged by tab, where a node of the folded cluster can be selected and crashed", () => {
    const controller = press(openScenario("replication/split-brain"), "tab", "right", "x")
    for (const size of [[120, 40] as const, [80, 24] as const])
      expect(text(controller, ...size)).toMatch(/● n1 ▸✗ n2 {2}● n3 .*which node leads/s)
    expect(text(press(controller, "tab"), 80, 24)).not.toContain("which node leads")
  })

  it("is also drawn if the options repeat the script, as those of the command line do", () => {
    const { scenario } = openScenario("replication/split-brain").session
    const { design, faults } = scenario.script(1)
    const controller = startScenario(scenario.name, { design, faults }, { now: () => 0 })
    expect(controller.session.followsScript).toBe(true)
    expect(text(controller)).toContain("believes it has")
    expect(text(startScenario(scenario.name, { faults: [] }, { now: () => 0 }))).toContain("which node leads")
  })

  it("is drawn for another design too", () => {
    const controller = finishRerun(press(openScenario("replication/split-brain"), "d", "enter"))
    while (controller.scene().views().length === 0) controller.frame(0)
    expect(text(wait(controller, 1200))).toMatch(/believes it has.*candidate/s)
  })

  it("opens enlarged if it is a ring, which changes when the shard joins", { tags: "slow" }, () => {
    const controller = openScenario("ring/join-under-load")
    expect(text(controller)).toMatch(/▸● s5 .*before the change.*400 points/s)
    expect(text(wait(press(controller, "space"), 60_000))).toMatch(/after s5 has joined.*500 points/s)
  })

  it("has a timeline in the time of the run, even if its axis starts at an event", () => {
    const controller = openScenario("cdn/cold-edge")
    const [view] = controller.scene().views()
    const { origin = 0, to = 0 } = view?.kind === "lanes" ? view : {}
    expect(origin).toBeGreaterThan(to)
    wait(press(controller, "space"), 1000 * (origin + to / 2) - controller.session.at / 1000)
    expect(Math.abs(timelineOf(controller).indexOf("┃") - 67)).toBeLessThan(8)
  })
})

describe("a run without a view of its own", () => {
  it("shows the leader and the faults, with their marks on the same time axis", () => {
    const controller = wait(press(openScenario("replication/lost-write"), "x"), 500)
    const rows = text(press(controller, "space")).split("\n")
    expect(rows.join("\n")).toMatch(/ n1 +─* leader, epoch 1 +down/)
    const axis = rows.at(-3) ?? ""
    // The crash is at 1.9 s, and the run has got to 2.4 s.
    expect(axis.indexOf(" 2 s") + 2 - timelineOf(controller).indexOf("▲")).toBe(2)
    expect(axis.indexOf("2.5 s") + 2 - timelineOf(controller).indexOf("┃")).toBeLessThanOrEqual(3)
    expect(text(press(controller, "tab"))).toMatch(/which node leads.*calls per second \(p50/s)
  })
})

describe("the trace and the invariants", () => {
  it("open and close on their keys", () => {
    const controller = openScenario("replication/lost-write")
    expect(text(controller)).not.toMatch(/─2 trace|─3 invariants/)
    expect(text(press(controller, "2"))).toContain("─2 trace")
    expect(text(press(controller, "3"))).toContain("─3 invariants")
    expect(text(press(controller, "3"))).toContain("which node leads")
    expect(text(press(controller, "2", "escape"))).toContain("which node leads")
  })

  it("r draws the request of the selected event", () => {
    const controller = press(openScenario("replication/lost-write"), "/", ..."w15: saved", "enter", "r")
    expect(text(controller)).toMatch(/ c1 +n1\n.*w15: write a.*├─.*▸.*◂─.*saved as entry 16/s)
    expect(text(press(controller, "escape"))).toContain("─2 trace")
  })
})
