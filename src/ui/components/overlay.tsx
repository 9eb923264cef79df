/** The body of a screen while a menu or a page of text is open. */

import { Box } from "ink"
import { clamp } from "#simulator/util"
import { widest } from "../diagrams/sheet.ts"
import type { Overlay, PageLine, SceneProps } from "../scene.ts"
import type { Size } from "../terminal/canvas.ts"
import { Board } from "./board.tsx"
import { Menu, menuHeight } from "./menu.tsx"
import { Panel } from "./panel.tsx"
import { Lines } from "./text.tsx"

const textOf = (line: PageLine): string => {
  if (typeof line === "string") return line
  return "text" in line ? line.text : line.map(textOf).join("")
}

/** Scrollable text in the middle of the screen, such as the help. */
const TextPage = ({ title, lines, scroll, width, height }: Extract<Overlay, { readonly _tag: "page" }> & Size) => {
  const rows = Math.min(lines.length, height - 2)
  const first = clamp(scroll, 0, lines.length - rows)
  const badge = lines.length > rows ? `${first + rows}/${lines.length}` : ""
  const columns = Math.min(width, widest([`${title}  ${badge}`, ...lines.map(textOf)]) + 4)
  // Ink rounds boxes and text differently at half a cell, so the margins are whole numbers.
  return (
    <Box paddingLeft={(width - columns) >> 1} paddingTop={(height - rows - 2) >> 1}>
      <Panel title={title} badge={badge} width={columns}>
        <Lines lines={lines.slice(first, first + rows)} />
      </Panel>
    </Box>
  )
}

/** Above a short menu, the board keeps this share of the rows, unless the menu would then show fewer than `minItems`. */
const [boardShare, minItems] = [0.6, 4]

export const OverlayBody = ({ overlay, scene, width, height }: SceneProps & { readonly overlay: Overlay }) => {
  if (overlay._tag === "page") return <TextPage {...overlay} width={width} height={height} />
  const spare = height - Math.round(height * boardShare)
  const rows = clamp(spare, menuHeight(overlay, width, minItems), menuHeight(overlay, width))
  if (overlay.isLong || rows >= height) return <Menu menu={overlay} width={width} height={height} />
  const options = { ...scene.board, hasCaptions: false }
  return (
    <>
      <Board board={scene.view.board} options={options} width={width} height={height - rows} />
      <Menu menu={overlay} width={width} height={rows} />
    </>
  )
}
