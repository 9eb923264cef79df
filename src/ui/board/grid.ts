/** The layout of a grid: a column for each tier, a row for each region, the wire of one request, and a panel with that request's timeline. */
import { assert, type Board, type BoardRow, type Box } from "#simulator/kit"
import { clamp } from "#simulator/util"
import { addTarget, type BoxContext } from "./context.ts"
import type { RunBoard } from "./fold.ts"
import { drawJourneys, journeyRows, priceOf } from "./journeys.ts"
import { cellsAlong, type MarkSheet, type Point, type Rect } from "./marks.ts"
import type { LayoutOptions } from "./options.ts"
import { regionsBySide } from "./partitions.ts"
import { drawHeading } from "./region-heading.ts"
import { drawRow } from "./rows.ts"
import { travelTimeOf } from "./traffic.ts"
import { drawWires, type Hop, type Place, type Wire } from "./wires.ts"

// Sizes

const rowsInBox = 3
/** A region has a heading, its rows and usually a blank line. With the most lines, each of its rows has a blank line above it. */
const regionLines = { least: 1 + rowsInBox, usual: 2 + rowsInBox, most: 2 + 2 * rowsInBox }
const minColumnWidth = 6
/** A gutter gets 1 cell for each `per` cells of the width, within these limits. */
const gutters = { per: 19, least: 4, most: 8 }

/** The lines of the titles, of each region, and of the panel. They depend only on the size, so that nothing moves while a run plays. */
const heightsIn = (height: number, regions: number) => {
  // This is what a title, a subtitle and the smallest regions leave.
  const spare = height - 2 - regionLines.least * regions
  // Without room for timelines, the panel is 1 line with the legend.
  const panel = spare >= regions + journeyRows ? journeyRows : clamp(spare, 0, 1)
  const hasSubtitles = spare >= 0
  const hasBlankLine = spare > regions + panel
  const titles = 1 + Number(hasSubtitles) + Number(hasBlankLine)
  return { titles, panel, region: Math.min(regionLines.most, Math.floor((height - titles - panel) / regions)) }
}

/** The columns, each with its left edge, its width, and the width of its titles, which may reach into the gutter. */
const columnsIn = ({ columns }: Board, area: Rect) => {
  const gutter = clamp(Math.floor(area.width / gutters.per), gutters.least, gutters.most)
  const totalWidth = area.width - gutter * (columns.length - 1)
  const weightOfFirst = (count: number) => columns.slice(0, count).reduce((sum, { weight = 1 }) => sum + weight, 0)
  const widthOfFirst = (count: number) =>
    Math.round((totalWidth * weightOfFirst(count)) / weightOfFirst(columns.length))
  return columns.map((column, nth) => {
    const width = widthOfFirst(nth + 1) - widthOfFirst(nth)
    const titleWidth = nth < columns.length - 1 ? width + gutter - 2 : width
    return { ...column, x: area.x + widthOfFirst(nth) + gutter * nth, width, titleWidth }
  })
}

// Boxes

/** Draws one line of a box, and returns the cells that its text covers. */
const drawLine = (context: BoxContext, { node, ...row }: BoardRow, line: Rect) => {
  const { sheet, cluster } = context
  // The heading of the region has the badge, so the row is drawn without its node.
  const trouble = node === undefined ? undefined : cluster.troubleOf(node)
  const isDimmed = trouble === "DOWN" || trouble === "ISOLATED"
  // A row with a label leaves room for a wire to another row of its column.
  const width = row.order === "latest" && row.left ? line.width - 1 : line.width
  const earlierMarks = sheet.marks.length
  sheet.dimmedIf(isDimmed, () => drawRow(context, row, { ...line, width }))
  if (node !== undefined) sheet.targets.push({ ...line, node })
  const ends = sheet.marks
    .slice(earlierMarks)
    .filter((mark) => mark.kind !== "wire")
    .map((mark) => mark.x + mark.width)
  return { node, isDimmed, y: line.y, left: line.x, right: Math.max(line.x, ...ends) }
}

/** Draws a box in the lines of its region, which start with the heading. Returns the line of each node, and the end of the widest line. */
const drawCell = (context: BoxContext, box: Box, region: Rect) => {
  const headingLines = region.height > regionLines.usual ? 2 : 1
  const spacing = region.height === regionLines.most ? 2 : 1
  const rect = { ...region, y: region.y + headingLines, height: region.height - headingLines }
  const nodes = context.cluster.nodesOf(box)
  addTarget(context, nodes[0], rect)
  const lines = box.rows
    .slice(0, Math.ceil(rect.height / spacing))
    .map((row, nth) => drawLine(context, row, { ...rect, y: rect.y + nth * spacing, height: 1 }))
  const widest = Math.max(...lines.map(({ right }) => right))
  return nodes.flatMap((id) => {
    // A node without a row of its own has the first one. A node whose row does not fit has none.
    const hasOwnRow = box.rows.some(({ node }) => node === id)
    const line = hasOwnRow ? lines.find(({ node }) => node === id) : lines[0]
    return line === undefined ? [] : [{ ...line, id, widest }]
  })
}

// The wire

/** The row of a node in a grid. */
interface RowPlace extends Place {
  /** Whether the node is down or isolated. A wire that has reached it earlier is then dimmed. */
  readonly isDimmed: boolean
  /** The free cell on its right in which a wire runs up or down to another row of the same column. */
  readonly lane: number
  /** The index of its side of a partition. */
  readonly side: number
}

/** The cells of a wire within a column or to the next one. No other wire has a way that is free of text. */
const pathBetween = (from: RowPlace, to: RowPlace): readonly Point[] | undefined => {
  const through = (lane: number, end: number) =>
    cellsAlong([
      [Math.min(from.right + 1, lane - 1), from.y],
      [lane, from.y],
      [lane, to.y],
      [end, to.y],
    ])
  // The lane is followed by an arrowhead, a blank and the text.
  if (to.column === from.column + 1) return through(to.left - 3, to.left - 2)
  if (to.column === from.column && to.y !== from.y) return through(from.lane, Math.min(to.right + 1, from.lane - 1))
  return undefined
}

const wireOf = (hop: Hop, places: ReadonlyMap<string, RowPlace>): Wire | undefined => {
  const [from, to] = [places.get(hop.from), places.get(hop.to)]
  // No wire crosses the line of a partition, not even that of a message from before it.
  if (from === undefined || to === undefined || from.side !== to.side) return undefined
  // A cross beside the items of a replica that is down would say that the last of them is lost.
  if (hop.state === "dropped" && to.isDimmed && from.column === to.column) return undefined
  const path = pathBetween(from, to)
  if (path === undefined) return undefined
  return from.isDimmed || to.isDimmed ? { ...hop, path, colour: "dim" } : { ...hop, path }
}

/** The wire of the followed request, with its dots. */
const trailOf = (board: RunBoard, model: Board, { followed, hops, rate }: LayoutOptions): readonly Hop[] => {
  // Playback rests at the milestones of an order that is being explained, so those frames must be exact.
  if (followed !== undefined || rate === undefined) return board.trailOf(model)
  if (hops === undefined) return board.trailOf(model, travelTimeOf(board, rate))
  // A request by hand has only the dot of its latest hop.
  const dotsOf = ({ from, to }: Hop) => hops.find((hop) => hop.from === from && hop.to === to)?.dots ?? []
  return board.trailOf(model).map((hop) => ({ ...hop, dots: dotsOf(hop) }))
}

// The grid

/** The regions in the order of the model, each with the line of its heading. On the screen, those of one side are together. */
const placeRegions = (regions: readonly string[], { cluster }: RunBoard, top: number, height: number) => {
  const sides = regionsBySide(regions, cluster)
  return regions.map((region) => {
    const side = sides.findIndex((each) => each.includes(region))
    const isBelowPartition = side > 0 && sides[side]?.[0] === region
    return { region, side, isBelowPartition, y: top + sides.flat().indexOf(region) * height }
  })
}

const drawPanel = (
  sheet: MarkSheet,
  board: RunBoard,
  { legend = [] }: Board,
  area: Rect,
  { followed, compared }: LayoutOptions,
): void => {
  if (area.height === 0) return
  const journey = board.journeyOf(followed)
  if (journey !== undefined && area.height === journeyRows) drawJourneys(sheet, journey, compared, area)
  sheet.line(area.x, area.y + area.height - 1, area.width, priceOf(journey, compared) ?? legend)
}

/** Draws a board that has `regions`. 3 regions need 14 rows. The timeline appears if there are 12 more. */
export const drawGrid = (sheet: MarkSheet, board: RunBoard, area: Rect, options: LayoutOptions): void => {
  const { cluster } = board
  const context = { sheet, cluster, selected: options.selected }
  const model = options.followed === undefined ? board.model : board.following(options.followed)
  assert(model.regions !== undefined, "a grid has regions")
  const columns = columnsIn(model, area)
  if (area.height <= 2 * model.regions.length || columns.some(({ width }) => width < minColumnWidth)) return
  const heights = heightsIn(area.height, model.regions.length)
  const regions = placeRegions(model.regions, board, area.y + heights.titles, heights.region)

  const places = new Map<string, RowPlace>()
  for (const [column, { title, subtitle = "", boxes = [], x, width, titleWidth }] of columns.entries()) {
    const isExplained = column === options.column
    sheet.line(x, area.y, titleWidth, [[title, "accent", isExplained ? "chip" : "bold"]])
    if (heights.titles > 1) sheet.line(x, area.y + 1, titleWidth, [[subtitle, isExplained ? "strong" : "dim"]])
    const lines = regions.flatMap(({ y, side }, row) => {
      const box = boxes[row]
      if (box === undefined) return []
      return drawCell(context, box, { x, y, width, height: heights.region }).map((line) => ({ ...line, side }))
    })
    const lane = Math.min(x + width, Math.max(...lines.map(({ widest }) => widest)) + 2)
    for (const line of lines) places.set(line.id, { ...line, column, lane })
  }

  // The wire comes before the headings, which leave gaps for it.
  const wires = trailOf(board, model, options).map((hop) => wireOf(hop, places))
  drawWires(
    sheet,
    wires.filter((wire) => wire !== undefined),
  )
  for (const [row, { region, isBelowPartition, y }] of regions.entries()) {
    const nodes = columns.flatMap(({ boxes = [], x }) => {
      const box = boxes[row]
      return box === undefined ? [] : cluster.nodesOf(box).map((id) => ({ id, x }))
    })
    drawHeading(context, { region, nodes, isBelowPartition }, { ...area, y, height: 1 })
  }
  const panelTop = area.y + heights.titles + regions.length * heights.region
  drawPanel(sheet, board, model, { ...area, y: panelTop, height: heights.panel }, options)
}
