/** Tests of the cluster view: its layout, messages in flight and partitions. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import type { Scenario } from "#run"
import { scenarios } from "#scenarios"
import { endsOf, runDry } from "../../../src/ui/stage/dry-run.ts"
import { layOutStage } from "../../../src/ui/stage/layout.ts"
import type { Rect } from "../../../src/ui/terminal/canvas.ts"
import { tokenAt } from "./panels/paint.ts"
import { frameOf, startScenario } from "./scenes.ts"

const names = [
  "replication/lost-write",
  "ring/join-under-load",
  "queue/uploads",
  "row-locks/deadlock",
  "cache/storm",
  "fleet/restart",
  "shop/end-to-end",
]
const dryRuns = names.map((name) => {
  const scenario = scenarios.find((each) => each.name === name) as Scenario
  return runDry(scenario, scenario.script(1))
})

const overlap = (a: Rect, b: Rect): boolean =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height

describe("the layout of the cluster view", () => {
  it("gives every active node a box that is within bounds and overlaps no other", async () => {
    const size = [fc.integer({ min: 78, max: 200 }), fc.integer({ min: 18, max: 70 })] as const
    await fc.assert(
      fc.property(fc.constantFrom(...dryRuns), ...size, (dryRun, width, height) => {
        const { boxes, boxOf, others } = layOutStage(dryRun, width, height)
        for (const [nth, { rect }] of boxes.entries()) {
          expect(rect.x >= 0 && rect.y >= 0 && rect.x + rect.width <= width && rect.y + rect.height <= height).toBe(
            true,
          )
          expect(boxes.slice(nth + 1).filter((other) => overlap(rect, other.rect))).toEqual([])
        }
        for (const [from, to] of [...dryRun.links.keys()].map(endsOf))
          expect([boxOf.has(from), boxOf.has(to)]).toEqual([true, true])
        expect(others.filter((node) => boxOf.has(node))).toEqual([])
      }),
    )
  })
})

describe("a message", () => {
  it("is visible from sending until delivery", { tags: "slow" }, () => {
    const controller = startScenario("replication/lost-write")
    const { session, stage } = controller
    const seen = new Set<string>()
    for (let frames = 0; frames < 500; frames++) {
      controller.frame(0.3)
      const frame = frameOf(controller, 120, 40).toString()
      for (const flight of session.view.flights) {
        const label = stage.tokens.of(flight)?.label
        if (label === undefined) continue
        seen.add(label)
        expect(frame).toContain(label)
      }
    }
    // The labels include both writes and responses.
    expect([...seen].filter((label) => /^w\d+$/.test(label)).length).toBeGreaterThan(2)
    expect([...seen].some((label) => !/^w\d+$/.test(label))).toBe(true)
  })
})

describe("a partition", () => {
  it("is drawn as a line between its sides", () => {
    const controller = startScenario("replication/expired-lease")
    while (controller.session.view.activeFaults.length === 0) controller.frame(10)
    const canvas = frameOf(controller, 120, 40)
    const row = canvas
      .toString()
      .split("\n")
      .findIndex((line) => line.includes("n1 ─"))
    const torn = Array.from({ length: canvas.width }, (_, x) => tokenAt(canvas, x, row + 3)).indexOf("bad")
    const line = canvas.toString().split("\n")[row + 3] ?? ""
    expect(torn).toBeGreaterThan(line.lastIndexOf("┃"))
  })
})
