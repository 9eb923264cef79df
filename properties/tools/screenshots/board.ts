/** Renders a board as a picture for the documentation. */
import type { PageLayout } from "#ui/board"
import { escapeXml, renderBoard } from "#web"
import { boardRules } from "../../../src/web/svg/board.ts"
import { cellHeight, cellWidth } from "../../../src/web/svg/glyphs.ts"
import { colours, svgRules } from "../../../src/web/svg/theme.ts"

/** A board as an SVG file of its own. */
export const renderBoardSvg = (layout: PageLayout, title: string): string => {
  const [width, height] = [(layout.width + 2) * cellWidth, (layout.height + 1) * cellHeight]
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img">
<title>${escapeXml(title)}</title>
<style>${colours}${svgRules}${boardRules}</style>
<rect class="border" width="${width}" height="${height}" rx="10" fill="var(--ground)" stroke="currentColor"/>
<g class="board" transform="translate(${cellWidth} ${cellHeight / 2})">${renderBoard(layout.marks)}</g>
</svg>
`
}
