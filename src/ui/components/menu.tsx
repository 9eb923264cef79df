/** A menu has a row for each item: key, label, description and note. It renders only the visible rows, because Ink also pays for clipped ones. */
import { Spacer } from "ink"
import { wrapHard } from "#simulator/text"
import { widest } from "../diagrams/sheet.ts"
import { firstVisible, truncateAmong } from "../format.ts"
import type { MenuItem, MenuOverlay } from "../scene.ts"
import { columnsOf, type Size } from "../terminal/canvas.ts"
import { glyphs } from "../terminal/glyphs.ts"
import { Panel } from "./panel.tsx"
import { Cell, Lines, Row, Span } from "./text.tsx"

/** Measures the columns, and the descriptions that they cut. Below the list, there is room to repeat the longest of those. */
const measure = ({ items }: MenuOverlay, width: number) => {
  const choices = items.filter(({ isHeading }) => isHeading !== true)
  const key = widest(choices.map((item) => (item.key === undefined ? "" : `${item.key} `)))
  const note = Math.min(width >> 1, widest(choices.map((item) => (item.note ? `  ${item.note}` : ""))))
  const room = width - 6 - key - note
  const label = Math.min(room, widest(choices.map((item) => item.label)) + 2)
  const cut = choices.filter(({ description }) => columnsOf(description) > room - label)
  const details = new Map(cut.map((item) => [item, wrapHard(item.description, width - 4)]))
  const detailRows = Math.max(0, ...Array.from(details.values(), ({ length }) => length))
  return { choices, details, detailRows, columns: { key, label, note, description: room - label } }
}

/** The rows in which a menu shows `count` of its items at a time. */
export const menuHeight = (menu: MenuOverlay, width: number, count = menu.items.length): number =>
  Math.min(count, menu.items.length) + measure(menu, width).detailRows + 2

interface ChoiceProps {
  readonly item: MenuItem
  readonly isSelected: boolean
  /** The descriptions of all items. */
  readonly descriptions: readonly string[]
  readonly columns: ReturnType<typeof measure>["columns"]
}

const Choice = ({ item, isSelected, descriptions, columns }: ChoiceProps) => (
  <Row>
    <Cell width={2} tone="focus">
      {isSelected && glyphs.cursor}
    </Cell>
    <Cell width={columns.key} tone="mark">
      {item.key}
    </Cell>
    <Cell width={columns.label} tone={isSelected ? "focus" : "strong"} bold>
      {item.label}
    </Cell>
    <Cell width={columns.description} tone={isSelected ? "plain" : "dim"}>
      {columns.description > 1 && truncateAmong(item.description, descriptions, columns.description)}
    </Cell>
    <Spacer />
    <Span tone="dim">{item.note}</Span>
  </Row>
)

export const Menu = ({ menu, width, height }: Size & { readonly menu: MenuOverlay }) => {
  const { title, badge, items, chosen } = menu
  const { choices, details, detailRows, columns } = measure(menu, width)
  const rows = Math.max(1, height - 2 - detailRows)
  const first = firstVisible(items.length, chosen, rows)
  const descriptions = choices.map(({ description }) => description)
  const selected = items[chosen]
  const position = selected && items.length > rows ? `${choices.indexOf(selected) + 1}/${choices.length}` : undefined
  return (
    <Panel title={title} badge={badge ?? position} height={height}>
      {items.slice(first, first + rows).map((item, nth) =>
        item.isHeading === true ? (
          <Row key={nth} gap={2}>
            <Cell tone="mark">{item.label}</Cell>
            <Span tone="dim">{item.description}</Span>
          </Row>
        ) : (
          <Choice key={nth} item={item} isSelected={item === selected} descriptions={descriptions} columns={columns} />
        ),
      )}
      <Spacer />
      <Lines lines={(selected && details.get(selected)?.slice(0, height - 2 - rows)) ?? []} tone="accent" />
    </Panel>
  )
}
