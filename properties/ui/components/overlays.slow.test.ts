/** Tests of menus and pages. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { OverlayBody } from "../../../src/ui/components/overlay.tsx"
import type { MenuItem } from "../../../src/ui/scene.ts"
import type { Canvas } from "../../../src/ui/terminal/canvas.ts"
import { canvasOf } from "../../tools/ink-frame.ts"
import { press, scenes, textOf } from "../scenes.ts"
import { rowsOf, tokenOfText } from "./paint.ts"

const room = { scene: scenes["the opening"]().scene(), width: 80, height: 20 }

const item = (nth: number, more: Partial<MenuItem> = {}): MenuItem => ({
  key: "abcdefghijklmnopqrstuvwxyz"[nth % 26] as string,
  label: `fault${nth}`,
  description: `does thing ${nth}`,
  note: `n1=${nth}%`,
  ...more,
})

const menuOf = (items: readonly MenuItem[], chosen: number, within = room): Canvas =>
  canvasOf(OverlayBody, {
    ...within,
    overlay: { _tag: "menu", title: "faults for n1", items, chosen, isLong: true, hint: "" },
  })

describe("a menu", () => {
  it("shows each item's key, label, description and note", () => {
    const canvas = menuOf([item(0), item(1), item(2)], 1)
    expect(canvas.toString()).toMatch(/╭ faults for n1 ─+╮/)
    expect(canvas.toString()).toMatch(/│ {3}a fault0 {2}does thing 0 +n1=0% │/)
    expect(canvas.toString()).toMatch(/│ ▸ b fault1 {2}does thing 1 +n1=1% │/)
    expect(tokenOfText(canvas, "a fault0")).toBe("mark")
    expect([tokenOfText(canvas, "fault0"), tokenOfText(canvas, "fault1")]).toEqual(["strong", "focus"])
  })

  it("keeps the selected item visible, and shows its position in a long list", async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 60 }),
        fc.nat(),
        fc.integer({ min: 7, max: 21 }),
        (count, which, height) => {
          const items = Array.from({ length: count }, (_, nth) => item(nth))
          const chosen = which % count
          const frame = menuOf(items, chosen, { ...room, height }).toString()
          expect(frame).toMatch(new RegExp(`▸ . fault${chosen} `))
          expect(frame.includes(` ${chosen + 1}/${count} `)).toBe(count > height - 2)
          expect(frame.match(/fault\d/g)?.length).toBe(Math.min(count, height - 2))
        },
      ),
      { numRuns: 20 },
    )
  })

  it("does not count its headings as items", () => {
    const items = Array.from({ length: 40 }, (_, nth) => item(nth, { isHeading: nth % 4 === 0 }))
    expect(menuOf(items, 1).toString()).toContain(" 1/30 ")
    expect(menuOf(items, 39).toString()).toContain(" 30/30 ")
  })

  it("truncates the description before the label or the note", () => {
    const frame = menuOf([item(0, { description: "x ".repeat(80), note: "unsound" })], 0).toString()
    expect(frame).toMatch(/▸ a fault0 {2}(x )+x?… {2}unsound │/)
  })

  it("never cuts the description of the selected item", async () => {
    await fc.assert(
      fc.property(fc.lorem({ maxCount: 60, size: "max" }), fc.nat(40), (description, others) => {
        const items = [item(0, { description }), ...Array.from({ length: others }, (_, nth) => item(nth + 1))]
        expect(rowsOf(menuOf(items, 0)).join("").replace(/[│ ]+/g, " ")).toContain(description)
      }),
      { numRuns: 20 },
    )
  })

  it.each([
    ["f", true],
    ["d", true],
    [":", false],
  ])("of the key %s leaves the nodes visible: %s", (key, isVisible) => {
    const controller = press(scenes["the opening"](), key)
    for (const text of [textOf(controller, 80, 24), textOf(controller, 120, 40)]) {
      const above = text.slice(0, text.indexOf(`╭ ${controller.scene().overlay?.title}`))
      expect(["n1", "n2", "n3"].every((node) => above.includes(node))).toBe(isVisible)
    }
  })

  it("omits empty key and note columns", () => {
    const bare = { label: "plain", description: "does it" }
    expect(menuOf([bare], 0).toString()).toMatch(/│ ▸ plain {2}does it/)
  })
})

describe("a page", () => {
  const lines = Array.from({ length: 40 }, (_, nth) => `line ${nth}`)
  const pageOf = (scroll: number, of = lines): string =>
    canvasOf(OverlayBody, { ...room, overlay: { _tag: "page", title: "keys", lines: of, scroll, hint: "" } }).toString()

  it("scrolls, but not beyond its end", () => {
    expect(pageOf(0).match(/line \d+/g)).toEqual(lines.slice(0, 18))
    expect(pageOf(5).match(/line \d+/g)).toEqual(lines.slice(5, 23))
    expect(pageOf(39).match(/line \d+/g)).toEqual(lines.slice(22))
    expect(pageOf(5)).toContain(" 23/40 ")
  })

  it("shrinks to fit its contents", () => {
    const rows = pageOf(0, ["short"])
      .split("\n")
      .filter((row) => row !== "")
    expect(rows).toHaveLength(3)
    expect(rows[0]?.trim()).toMatch(/^╭ keys ─{2}╮$/)
    expect(pageOf(0, ["short"])).not.toMatch(/\d\/\d/)
  })
})
