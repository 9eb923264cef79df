/** Tests of the card's view as the picture of a run: when it is shown, how it grows, and that it survives faults and designs. */
import { expect, it } from "vitest"
import { viewsInSteps } from "#search/report"
import { successes } from "#simulator/kit"
import { collect, run } from "#simulator/run"
import { finish } from "#simulator/util"
import { Site } from "../../../src/systems/patterns/cache-eviction/nodes.ts"
import { openScenario, press, select, settle, startScenario, textOf, wait } from "../scenes.ts"

const name = "row-locks/hot-counter"

it("a scenario plays with its view if its system has no board, or if it asks for that", () => {
  const pages = [name, "replication/compare-and-set", "replication/split-brain", "web/storm"].map(
    (each) => openScenario(each).scene().page,
  )
  expect(pages).toEqual(["view", "view", "board", "board"])
})

it("tab goes through the pages, and a view grows and shrinks with the displayed time", () => {
  const controller = press(openScenario("replication/split-brain"), "tab")
  expect(textOf(controller)).toContain("the role that each node believes it has")
  expect(textOf(controller)).not.toContain("epoch 2")
  expect(textOf(settle(press(settle(press(controller, "space")), "space")))).toContain("primary, epoch 2")
  controller.session.seek(1_000_000)
  expect(textOf(controller)).not.toContain("epoch 2")
  expect([1, 2, 3].map(() => press(controller, "tab").scene().page)).toEqual(["trace", "invariants", "board"])
})

it("the view stays after a fault, with the same axes and the data of the new run", () => {
  const controller = openScenario(name)
  const [before] = controller.scene().views
  const server = controller.node.id
  wait(press(controller, "z"), 200)
  const [after] = controller.scene().views
  expect(textOf(controller, 80, 24)).toContain(`${server} paused`)
  expect(after).toMatchObject({ kind: "chart", title: before?.kind === "chart" && before.title })
  expect(after?.kind === "chart" && after.layers).not.toEqual(before?.kind === "chart" && before.layers)
})

it.each(["lru", "fifo", "random", "lfu", "tinylfu"])("with evict=%s, the view shows the hits of the run", (evict) => {
  const { scenario } = openScenario("cache-eviction/lru-thrashing").session
  const input = { ...scenario.script(1), design: { evict } }
  const [, view] = finish(viewsInSteps(scenario, input))?.views ?? []
  const results = view?.kind === "logs" ? view.rows.find(({ name }) => name === "result")?.entries : []
  const [, second] = collect(successes(Site, "scan"), run(scenario, input))
  expect(results?.length).toBeGreaterThan(0)
  // The view starts with the second pass, whose first keys random eviction mostly keeps.
  expect(results?.some((each) => each?.label === "hit")).toBe((second?.response.hits ?? 0) > 0)
})

it("a fault of the user does not get the label of a scripted one", () => {
  const controller = wait(press(select(openScenario("geodns/anycast-black-hole"), "eu-west"), "z"), 20)
  const bands = controller
    .scene()
    .views.flatMap((view) => ("bands" in view ? view.bands.map(({ label }) => label) : []))
  expect(new Set(bands)).toEqual(new Set(["us-east is down", "pause eu-west"]))
})

it("the view gives way to the board when the run continues after its script", () => {
  const controller = startScenario("replication/compare-and-set", {
    design: openScenario("replication/compare-and-set").narrator.change ?? {},
  })
  expect(settle(controller).scene().page).toBe("view")
  expect(wait(press(controller, "space"), controller.session.scriptEnd / 1000).scene().page).toBe("board")
})

it.each([
  [["x"], "✗ n3 down"],
  [["c"], "! n3 isolated"],
  [["z"], "‖ n3 paused"],
  [["f", "p"], "! n3 partitioned"],
  [["f", "s"], "! n3 slow"],
])("the servers above a view show the fault of the keys %j", (keys, shown) => {
  const controller = wait(press(select(openScenario("replication/compare-and-set"), "n3"), ...keys), 20)
  expect(textOf(controller)).toContain(shown)
})

it.each([
  ["replication/disruptive-follower", 1, /n3's epoch [^\n]*3.*reaches epoch 3/s],
  ["replication/expired-lease", 2, /new value, on n2.*saves the client's write/s],
])("%s pauses at step %i only once all of its caption has happened", (scenario, step, shown) => {
  const controller = openScenario(scenario)
  for (let nth = 0; nth < step; nth++) settle(press(controller, "space"))
  expect(textOf(controller, 80, 24)).toMatch(shown)
})
