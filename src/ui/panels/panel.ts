/** The `Panel` type, a pure function that paints a scene on a canvas, and helpers for borders and scrolling. */
import { focusKeyOf, type PanelName, type Scene } from "../scene.ts"
import { type Canvas, columnsOf } from "../terminal/canvas.ts"
import type { Style } from "../terminal/theme.ts"
import { firstThatFits } from "./format.ts"

export type Panel = (canvas: Canvas, scene: Scene) => void

/** The data that a border shows. */
interface Border {
  readonly name: PanelName
  readonly systemPanels: Scene["systemPanels"]
  readonly title: string
  readonly badges: readonly string[]
  readonly badgeStyle: Style
  readonly focused: boolean
}

const paintBorder = (canvas: Canvas, { name, systemPanels, title, badges, badgeStyle, focused }: Border): void => {
  const { width, height } = canvas
  const badge = firstThatFits(badges, width - columnsOf(title) - borderColumns)
  canvas.box({ x: 0, y: 0, width, height }, { key: focusKeyOf(name, systemPanels), title, badge, badgeStyle, focused })
}

/** The columns that a border needs for its corners, spaces and focus key. */
const borderColumns = 8

/** Paints a panel's border with its focus key, its title and the first badge that fits. Returns the inner canvas. */
export const framed = (
  canvas: Canvas,
  scene: Scene,
  name: PanelName,
  badges: readonly string[],
  badgeStyle: Style = "dim",
  title: string = name,
): Canvas => {
  canvas.paintCached(paintBorder, {
    name,
    systemPanels: scene.systemPanels,
    title,
    badges,
    badgeStyle,
    focused: scene.focus === name,
  })
  return canvas.within({ x: 1, y: 1, width: canvas.width - 2, height: canvas.height - 2 })
}

/** Returns the first visible row of a scrolling list, so that the selected row is centred where possible. */
export const firstVisible = (rows: number, chosen: number, height: number): number =>
  Math.max(0, Math.min(rows - height, chosen - Math.floor(height / 2)))
