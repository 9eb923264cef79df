/** Lengths that a reader compares share one scale, and a short arc still has its name. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { type BoardRow, hueOf, repeatCell } from "#simulator/kit"
import { drawBoxes } from "../../../src/ui/board/draw/boxes.ts"
import { drawDial } from "../../../src/ui/board/draw/hash-ring.ts"
import { type Mark, MarkSheet } from "../../../src/ui/board/draw/marks.ts"
import { LiveCluster } from "../../../src/ui/board/observe/cluster.ts"
import { initialState } from "../../../src/ui/board/observe/cluster-state.ts"

const between = (min: number, max: number) => fc.integer({ min, max })
const some = <A>(item: fc.Arbitrary<A>) => fc.array(item, { minLength: 2, maxLength: 4 })
const sizes = fc.record({ width: between(16, 40), height: between(8, 30) })

/** A column with one box for each row. */
const columnOf = (rows: readonly BoardRow[], size: { width: number; height: number }): readonly Mark[] => {
  const [sheet, cluster] = [new MarkSheet(), new LiveCluster(new Map(), initialState(), undefined, new Set())]
  const boxes = rows.map((row, nth) => ({ id: `box${nth}`, rows: [row] }))
  drawBoxes({ sheet, cluster, selected: undefined }, boxes, { x: 0, y: 0, ...size }, [])
  return sheet.marks
}

const textsOf = (marks: readonly Mark[], text: string) =>
  marks.flatMap((mark) => (mark.kind === "text" && mark.text === text ? mark : []))

it("the piles of a column have one spacing, and lengths in proportion to their counts", () => {
  const pile = fc.record({
    count: fc.oneof(between(0, 20), between(0, 300)),
    lines: between(1, 6),
    isListed: fc.boolean(),
  })
  return fc.assert(
    fc.property(some(pile), sizes, (piles, size) => {
      const rows = piles.map(({ count, lines, isListed }, nth): BoardRow => {
        const row = { cells: repeatCell(count, `${nth}`, "ok"), lines, isPile: true }
        return isListed ? { list: [row], lines: 3 } : row
      })
      const marks = columnOf(rows, size)
      const drawn = piles.map(({ count }, nth) => ({ count, dots: textsOf(marks, `${nth}`) }))
      const steps = drawn.flatMap(({ dots: [first, second] }) => (first && second ? second.x - first.x : []))
      expect(new Set(steps).size).toBeLessThanOrEqual(1)
      for (const larger of drawn)
        for (const { count, dots } of drawn.filter((each) => each.count < larger.count)) {
          expect(dots.length > 0).toBe(count > 0)
          expect(dots.length).toBeLessThanOrEqual(larger.dots.length)
          expect(Math.abs(dots.length - (larger.dots.length * count) / larger.count)).toBeLessThanOrEqual(1)
        }
    }),
  )
})

it("a pile that shrinks keeps its only failure", () =>
  fc.assert(
    fc.property(between(0, 299), sizes, (index, size) => {
      const cells = repeatCell(300, "●", "ok").with(index, { glyph: "✗", colour: "bad" })
      expect(textsOf(columnOf([{ cells, isPile: true }], size), "✗")).toHaveLength(1)
    }),
  ))

it("the meters of a column are equally wide beside any text", () =>
  fc.assert(
    fc.property(some(between(0, 8)), sizes, (lengths, size) => {
      const rows = lengths.map((length): BoardRow => ({ left: [["x".repeat(length)]], meter: [[0.5, "ok"]] }))
      const widths = columnOf(rows, size).flatMap((mark) => (mark.kind === "meter" ? mark.width : []))
      expect(widths).toEqual(lengths.map(() => widths[0]))
    }),
  ))

it("a ring names a shard that joins with one arc, however short that is", () =>
  fc.assert(
    fc.property(some(between(30, 90)), between(1, 30), between(0, 60), between(10, 30), (old, joined, turn, height) => {
      const all = [...old, joined].flatMap((length, nth) =>
        repeatCell(length, "●", hueOf(nth)).map((cell) => ({ ...cell, label: `s${nth}` })),
      )
      const [sheet, ranges] = [new MarkSheet(), [...all.slice(turn), ...all.slice(0, turn)]]
      drawDial(sheet, { ranges, dots: [], centre: [], legend: [] }, { x: 0, y: 0, width: 40, height })
      expect(textsOf(sheet.marks, `s${old.length}`)).toHaveLength(1)
    }),
  ))
