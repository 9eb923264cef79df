/** The page that shows the source code of the design values that a card compares, as `snowglobe explain` prints it. */
import { formatDesign, type ListingLine, type ListingStyle, loadSource } from "#lessons/explain"
import { parseDesign } from "#simulator/kit"
import type { Card, Scenario } from "#simulator/run"
import { systems } from "#systems"
import type { DetailPage } from "../controls/menus/overlays.ts"
import type { PageLine } from "../scene.ts"
import type { ColourRole } from "../terminal/theme.ts"

const looks: Readonly<Record<ListingStyle, ColourRole>> = {
  plain: "plain",
  heading: "strong",
  faint: "dim",
  comment: "accent",
  keyword: "info",
  literal: "warn",
  added: "ok",
  removed: "bad",
}

export const pageLineOf = (line: ListingLine): PageLine => line.map(([style, text]) => ({ text, look: looks[style] }))

/** Returns the values of a card that differ from the default design, because only those have code of their own. */
const variantsOf = ({ system }: Scenario, { problem, fix }: Card) =>
  [problem.setting, fix?.setting ?? ""].flatMap((setting) => {
    const design = parseDesign(setting)
    return Object.entries(system.designs).flatMap(([choice, { values, default: usual }]) => {
      const value = design[choice] ?? usual
      return value !== usual && Object.hasOwn(values, value) ? [{ system, choice, value }] : []
    })
  })

/** The page opens at the heading of its first listing. */
export const sourcePage = async (
  scenario: Scenario,
  card: Card,
  scenarios: readonly Scenario[],
  width: number,
): Promise<DetailPage> => {
  const lines: ListingLine[] = []
  for (const { system, choice, value } of variantsOf(scenario, card)) {
    const { original = system } = system
    const source = systems.includes(original) ? await loadSource(original.name) : undefined
    const listing = formatDesign({ system, scenarios, source, load: [] }, choice, value, width)
    if (lines.length > 0) lines.push([], [])
    lines.push(...listing)
  }
  if (lines.length === 0) return { title: "source", lines: ["The card names no design other than the default."] }
  const has = (wanted: ListingStyle) => (line: ListingLine) => line.some(([style]) => style === wanted)
  const code = Math.max(0, lines.findIndex(has("keyword")))
  return {
    title: "source",
    lines: lines.map(pageLineOf),
    scroll: Math.max(0, lines.slice(0, code).findLastIndex(has("heading"))),
  }
}
