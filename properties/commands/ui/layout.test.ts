/** Tests of the panel layout: at any size, panels neither overlap nor leave gaps, and the focused panel is visible. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { type LayoutState, layoutOf, minSize } from "../../../src/ui/layout.ts"

const state = (main: LayoutState["main"], list?: "trace" | "invariants", zoomed = false): LayoutState => ({
  main,
  focus: list ?? main,
  zoomed,
})

const shown = (width: number, height: number, each: LayoutState): readonly string[] =>
  Object.entries(layoutOf(width, height, each)?.places ?? {})
    .sort(([, a], [, b]) => a.y - b.y)
    .map(([name]) => name)

describe("the layout", () => {
  it("gives every row to exactly one rectangle, and the focused panel a readable size", async () => {
    const states = fc
      .tuple(fc.constantFrom("stage", "view"), fc.constantFrom(undefined, "trace", "invariants"), fc.boolean())
      .map(([main, list, zoomed]) => state(main, list, zoomed))
    const [columns, rows] = [fc.integer({ min: minSize.columns, max: 260 }), fc.integer({ min: minSize.rows, max: 90 })]
    await fc.assert(
      fc.property(columns, rows, states, (width, height, each) => {
        const layout = layoutOf(width, height, each)
        if (layout === undefined) throw new Error("The terminal is large enough.")
        const rects = [layout.header, layout.headline, layout.footer, ...Object.values(layout.places)]
        let end = 0
        for (const rect of rects.toSorted((a, b) => a.y - b.y)) {
          expect([rect.x, rect.y, rect.width]).toEqual([0, end, width])
          end += rect.height
        }
        expect(end).toBe(height)
        expect(layout.places[each.focus]?.height).toBeGreaterThanOrEqual(9)
      }),
    )
  })

  it("has the view below the cluster, or else the list that is open", () => {
    expect(shown(120, 40, state("stage"))).toEqual(["stage", "rule", "view", "timeline"])
    expect(shown(120, 40, state("stage", "trace"))).toEqual(["stage", "trace", "timeline"])
    expect(shown(120, 40, state("stage", "trace", true))).toEqual(["trace", "timeline"])
  })

  it("folds the cluster above an enlarged view", () => {
    expect(shown(120, 40, state("view"))).toEqual(["folded", "view", "timeline"])
    expect(shown(120, 40, state("view", "invariants"))).toEqual(["folded", "view", "invariants", "timeline"])
  })

  it("shows one panel at a time on a small terminal", () => {
    expect(shown(80, 24, state("stage"))).toEqual(["stage", "timeline"])
    expect(shown(80, 24, state("view"))).toEqual(["folded", "view", "timeline"])
    expect(shown(80, 24, state("stage", "trace"))).toEqual(["trace", "timeline"])
  })

  it("is undefined below the minimum size", () => {
    expect(layoutOf(79, 24, state("stage"))).toBeUndefined()
    expect(layoutOf(80, 23, state("stage"))).toBeUndefined()
  })
})
