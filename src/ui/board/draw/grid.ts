/** The layout of a grid: a column for each tier, a row for each region, the wire of one request, and a panel with that request's timeline. */
import { assert, type Board } from "#simulator/kit"
import { clamp } from "#simulator/util"
import type { LiveCluster } from "../observe/cluster.ts"
import type { RunBoard } from "../observe/fold.ts"
import type { Hop } from "../observe/hops.ts"
import { regionsBySide } from "../observe/sides.ts"
import { drawCell, isReplica, rowsInBox } from "./grid-boxes.ts"
import { drawJourneys, journeyRows, priceOf } from "./journeys.ts"
import { cellsAlong, type MarkSheet, type Point, type Rect } from "./marks.ts"
import type { LayoutOptions } from "./options.ts"
import { travelTimeOf } from "./traffic.ts"
import { drawWires, type Place, type Wire } from "./wires.ts"

// Sizes

/** A region has the borders and the rows of its boxes, and then a blank line. With the least lines, a third row lies on the lower border. */
const regionLines = { least: 1 + rowsInBox, usual: 2 + rowsInBox, most: 3 + rowsInBox }
const minColumnWidth = 6
/** A gutter gets 1 cell for each `per` cells of the width, within these limits. It holds 2 borders and 3 cells of a wire. */
const gutters = { per: 19, least: 5, most: 8 }

/** The lines of the titles, of each region, and of the panel. They depend only on the size and on the most `replicas` in a box, so that boxes rarely move. */
const heightsIn = (height: number, regions: number, replicas: number) => {
  // A note may lie on a border, but a replica takes the lines of the subtitles and the legend if those suffice.
  const isTall = replicas >= rowsInBox && height > regionLines.usual * regions
  const least = isTall ? regionLines.usual : regionLines.least
  // This is what a title, a subtitle and the smallest regions leave.
  const spare = height - 2 - least * regions
  const spareOfUsual = height - 2 - regionLines.usual * regions
  // Without room for timelines, the panel is 1 line with the legend.
  const panel = spareOfUsual >= journeyRows ? journeyRows : clamp(spare, 0, 1)
  const hasSubtitles = spare >= 0
  const hasBlankLine = spareOfUsual > panel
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
    const titleWidth = nth < columns.length - 1 ? width + gutter - 2 : width + 1
    return { ...column, x: area.x + widthOfFirst(nth) + gutter * nth, width, titleWidth }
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
  // The lane is followed by an arrowhead, a border and the text.
  if (to.column === from.column + 1) return through(to.left - 3, to.left - 2)
  if (to.column === from.column && to.y !== from.y) return through(from.lane, Math.min(to.right + 1, from.lane - 1))
  return undefined
}

const wireOf = (hop: Hop, places: ReadonlyMap<string, RowPlace>): Wire | undefined => {
  const [from, to] = [places.get(hop.from), places.get(hop.to)]
  // No wire joins the sides of a partition, not even that of a message from before it.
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

/** Each region keeps its place in a partition, so that a second click finds it again. `side` is the index of its side. */
const placeRegions = (regions: readonly string[], cluster: LiveCluster, top: number, height: number) => {
  const sides = regionsBySide(regions, cluster)
  return regions.map((region, row) => ({
    region,
    side: sides.findIndex((each) => each.includes(region)),
    y: top + row * height,
  }))
}

/**
 * Draws the line of a partition on the last row of a region, which is blank or has its lower borders. Text stays, and so does a wire
 * between two regions that are on the same side, above and below.
 */
const drawPartition = (sheet: MarkSheet, { x, width }: Rect, y: number): void => {
  const isTaken = (column: number) =>
    sheet.marks.some((mark) => {
      if (mark.kind === "wire") return mark.path.some((cell) => cell[0] === column && cell[1] === y)
      if (y < mark.y || y >= mark.y + mark.height) return false
      const last = mark.x + mark.width - 1
      return mark.kind === "frame" ? column === mark.x || column === last : column >= mark.x && column <= last
    })
  const line = Array.from({ length: width + 1 }, (_, nth) => (isTaken(x + nth) ? " " : "╌")).join("")
  const pieces = [...line.matchAll(/╌+/g)]
  const longest = Math.max(...pieces.map(([{ length }]) => length))
  const label = " partition "
  const labelled = pieces.find(([{ length }]) => length === longest && length >= label.length)
  for (const piece of pieces) {
    const { length } = piece[0]
    const text = piece === labelled ? label.padStart((length + label.length) / 2, "╌").padEnd(length, "╌") : piece[0]
    sheet.write(x + piece.index, y, [[text, "bad"]])
  }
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
  const replicas = columns.flatMap(({ boxes = [] }) => boxes.map(({ rows }) => rows.filter(isReplica).length))
  const heights = heightsIn(area.height, model.regions.length, Math.max(...replicas))
  if (heights.region < 2 || columns.some(({ width }) => width < minColumnWidth)) return
  const regions = placeRegions(model.regions, cluster, area.y + heights.titles, heights.region)

  const places = new Map<string, RowPlace>()
  for (const [column, { title, subtitle = "", boxes = [], x, width, titleWidth }] of columns.entries()) {
    const isExplained = column === options.column
    sheet.line(x, area.y, titleWidth, [[title, "accent", isExplained ? "chip" : "bold"]])
    if (heights.titles > 1) sheet.line(x, area.y + 1, titleWidth, [[subtitle, isExplained ? "strong" : "dim"]])
    const lines = regions.flatMap(({ region, y, side }, row) => {
      const name = column === 0 ? region : undefined
      const box = boxes[row]
      if (box === undefined) return []
      const cell = { x, y, width, height: Math.min(heights.region, regionLines.usual) }
      return drawCell(context, box, cell, name).map((line) => ({ ...line, side }))
    })
    for (const line of lines)
      places.set(line.id, {
        ...line,
        column,
        lane: x + width + (boxes.some(({ rows }) => rows.some(isReplica)) ? 1 : 2),
      })
  }

  const wires = trailOf(board, model, options).map((hop) => wireOf(hop, places))
  drawWires(
    sheet,
    wires.filter((wire) => wire !== undefined),
  )
  for (const [row, { y, side }] of regions.entries())
    if (row > 0 && side !== regions[row - 1]?.side) drawPartition(sheet, area, y - 1)
  const panelTop = area.y + heights.titles + regions.length * heights.region
  drawPanel(sheet, board, model, { ...area, y: panelTop, height: heights.panel }, options)
}
