/** The names that the header gives the designs of a session. */
import { expect, it } from "vitest"
import { press, startScenario, wait } from "../scenes.ts"

it.for([
  ["ack=all", ["ack=all", "guard=none", "promote=latest"]],
  ["promote=fenced", ["guard=none", "promote=fenced"]],
] as const)("a single run is named by all of its flawed choices, after a comparison with %s", ([design, choices]) => {
  const controller = press(wait(startScenario("replication/split-brain"), 300), "d", "/", ...design, "enter")
  const labels = () => controller.scene().designRuns.map(({ label }) => label)
  expect(labels().at(-1)).toBe(design)
  press(wait(controller, 300), "left", "c")
  expect(labels()).toEqual([choices.join(" ")])
})
