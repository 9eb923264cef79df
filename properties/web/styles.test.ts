/** Biome checks each style sheet alone. These tests check that the sheets fit the variables that TypeScript sets. */
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { Canvas } from "../../src/ui/terminal/canvas.ts"
import { renderCardSvg } from "../../src/web/diagrams/card.ts"
import { renderDocument } from "../../src/web/page/shell.ts"
import { filesMatching } from "../support/glob.ts"
import { renderSvg } from "../tools/screenshots/terminal.ts"
import { cardWith, views } from "../ui/diagrams/models.ts"

const root = new URL("../../", import.meta.url)

/** A document with every sheet that a page or the site can add. The upright card is only for images. */
const fullDocument = (): string => {
  const files = filesMatching("{src/web/styles,properties/tools/site}/*.css", root)
  const added = files.filter((file) => !file.endsWith("/card-upright.css"))
  expect(added.length).toBeGreaterThan(10)
  const rules = added.map((file) => readFileSync(new URL(file, root), "utf8")).join("")
  return renderDocument({ title: "", description: "", rules, main: "" })
}

it.each([
  ["a page", fullDocument],
  ["a card as SVG", () => renderCardSvg(cardWith(views.sequence, views.chart))],
  ["a screenshot", () => renderSvg([{ canvas: new Canvas(8, 1), millis: 0 }], "snowglobe")],
])("%s sets every CSS variable that it uses", (_, render) => {
  const text = render()
  const used = new Set(text.match(/(?<=var\()--[\w-]+/g))
  const declared = new Set(text.match(/--[\w-]+(?=:)/g))
  expect(used).toContain("--ground")
  expect([...used].filter((name) => !declared.has(name))).toEqual([])
})
