/** Tests of the trace panel: row order, the causal chain and the filter badge. */
import { describe, expect, it } from "vitest"
import { Trace } from "../../../src/ui/components/trace.tsx"
import type { Scene, TraceRow } from "../../../src/ui/scene.ts"
import { type SceneName, scenes } from "../scenes.ts"
import { find, paint, rowsOf, tokenAt, tokenOfText } from "./paint.ts"

const sceneOf = (name: SceneName): Scene => scenes[name]().scene()
const opening = sceneOf("the opening")

const linesOf = (scene: Scene, width = 80, height = 8): readonly string[] =>
  rowsOf(paint(Trace, scene, width, height)).slice(1, -1)

describe("the trace", () => {
  it("has its latest row at the bottom, and marks it", () => {
    const lines = linesOf(opening)
    const times = lines.map((line) => Number(/\d+\.\d+/.exec(line)?.[0]))
    expect(times).toEqual(times.toSorted((a, b) => a - b))
    expect(lines.map((line) => line[1])).toEqual([" ", " ", " ", " ", " ", "▸"])
    expect(lines.at(-1)).toContain("1.900 c1     w16: write b")
  })

  it("marks the last row and shows the offset when scrolled back", () => {
    const canvas = paint(Trace, { ...opening, scroll: 12 }, 80, 8)
    expect(canvas.toString()).toMatch(/▸.*│\n╰/)
    expect(rowsOf(canvas)[0]).toContain("↑12  / filter: key events")
  })

  it("starts at the top when it has few rows", () => {
    const rows = opening.rows(2)
    const lines = linesOf({ ...opening, rows: () => rows })
    expect(lines[1]).toContain("▸ 1.900")
    expect(lines[2]).toMatch(/^│ +│$/)
  })

  it("highlights the causal chain of a violation", () => {
    const canvas = paint(Trace, sceneOf("just broken"), 80, 60)
    const lit = rowsOf(canvas).filter((line) => line.startsWith("│◆"))
    expect(lit.length).toBeGreaterThan(3)
    expect(lit.join("\n")).toContain("w13: saved as entry 14")
    expect(tokenOfText(canvas, "w13: saved")).toBe("strong")
    expect(tokenOfText(canvas, "crash n1")).toBe("bad")
  })

  it("colours the sender and the receiver of a message", () => {
    const row: TraceRow = {
      entry: { ...opening.rows(1)[0]?.entry, at: 7 } as TraceRow["entry"],
      who: "n2→n3",
      text: "x",
      tone: "warn",
      isHighlighted: false,
    }
    const canvas = paint(Trace, { ...opening, rows: () => [row] }, 80, 8)
    const { x, y } = find(canvas, "n2→n3")
    expect([0, 2, 3].map((by) => tokenAt(canvas, x + by, y))).toEqual(["hue2", "dim", "hue3"])
    expect(tokenOfText(canvas, "x")).toBe("warn")
  })

  it("shows the filter, the number of matches and the text cursor", () => {
    const border = (scene: Scene) => rowsOf(paint(Trace, scene, 80, 8))[0]
    expect(border(opening)).toContain("/ filter: key events ╮")
    expect(border({ ...opening, showsAll: true })).toContain("/ filter: all ╮")
    expect(border({ ...opening, filter: "append", matches: 1284 })).toContain("/ filter: append  1,284 found ╮")
    expect(border({ ...opening, filter: "append", matches: 3, typing: true })).toContain("/ filter: append█  3 found ╮")
    expect(border({ ...opening, filter: "x".repeat(70), matches: 0, typing: true })).toMatch(
      /^╭ trace …x+█ {2}0 found ╮$/,
    )
  })

  it("shows a placeholder when it is empty", () => {
    expect(linesOf({ ...opening, rows: () => [] }).join("")).toContain("no events yet")
    expect(linesOf({ ...opening, rows: () => [], filter: "x" }).join("")).toContain("no events match the filter")
  })
})
