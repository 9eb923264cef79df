// @module-tag slow
/** Tests of the paint cache: a frame never shows stale cells, whatever happened since the previous frame. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import type { Controller } from "../../../src/ui/controls/controller.ts"
import { deepEqual, memoized } from "../../../src/ui/deep-equal.ts"
import { paintScreen } from "../../../src/ui/screen.ts"
import { Canvas } from "../../../src/ui/terminal/canvas.ts"
import { runs, sample } from "../../support/thorough/scale.ts"
import { press, scenes, startScenario, wait } from "./scenes.ts"

const sizes = [
  [80, 24],
  [120, 40],
  [200, 60],
] as const

const keys = [
  // Favour healing, because it changes existing rows: a healed fault's description gains its duration.
  ..."xxxxhhczdr,.a-+",
  ...["space", "left", "right", "tab", "tab", "tab", "up", "down", "enter", "escape"],
]

/** Presses a key, or waits for a number of virtual milliseconds. */
const perform = (controller: Controller, action: string | number): Controller =>
  typeof action === "number" ? wait(controller, action) : press(controller, action)

const another = scenes["a shop of three systems"]().scene()

/** Paints a frame on a new canvas, after painting another scene to evict memoized values. */
const paintCold = (controller: Controller, { width, height }: Canvas): Canvas => {
  paintScreen(new Canvas(width, height), another)
  const canvas = new Canvas(width, height)
  paintScreen(canvas, controller.scene())
  return canvas
}

const expectSame = (canvas: Canvas, other: Canvas): void => {
  expect(canvas.toString()).toBe(other.toString())
  expect(canvas.styles).toEqual(other.styles)
}

const names = ["shop/small", "replication/storm", "ring/storm", "queue/storm", "projection/storm", "row-locks/deadlock"]

describe("a frame painted with a warm cache", () => {
  it.each(sample(names, 3))("equals one painted with a cold cache, in %s", async (name) => {
    const action = fc.oneof(fc.constantFrom(...keys), fc.integer({ min: 10, max: 400 }))
    const actions = fc.array(action, { minLength: 5, maxLength: 15 })
    await fc.assert(
      fc.property(actions, fc.constantFrom(...sizes), (actions, [width, height]) => {
        const [watched, glanced] = [startScenario(name), startScenario(name)]
        const canvas = new Canvas(width, height)
        for (const each of actions) {
          canvas.clear()
          paintScreen(canvas, perform(watched, each).scene())
          expectSame(canvas, paintCold(watched, canvas))
          // The views that were last read stay on screen while new ones are computed, and keys act on what is on screen.
          if (perform(glanced, each).page === "view") void glanced.narrator.views
        }
        expectSame(canvas, paintCold(glanced, canvas))
      }),
      { numRuns: runs(2) },
    )
  })
})

describe("deepEqual", () => {
  it("holds exactly for values with equal contents", async () => {
    const value = fc.jsonValue({ maxDepth: 2 })
    await fc.assert(fc.property(value, (one) => deepEqual(one, structuredClone(one))))
    await fc.assert(
      fc.property(
        value,
        value,
        (one, other) => deepEqual(one, other) === (JSON.stringify(one) === JSON.stringify(other)),
      ),
    )
  })

  it.each([
    [{ a: undefined }, { b: 2 }],
    [{ a: 1 }, { a: 1, b: undefined }],
    [[1], { 0: 1 }],
    [new Map(), new Map()],
    [() => 1, () => 1],
  ])("rejects different fields, and distinct values that are not plain: %o %o", (one, other) => {
    expect([deepEqual(one, other), deepEqual(other, one), deepEqual(one, one)]).toEqual([false, false, true])
  })

  it("lets memoized reuse its last result for an equal argument", () => {
    let made = 0
    const count = memoized(({ of }: { readonly of: readonly number[] }) => `${of} ${++made}`)
    expect([[1, 2], [1, 2], [2], [1, 2]].map((of) => count({ of }))).toEqual(["1,2 1", "1,2 1", "2 2", "1,2 3"])
  })
})
