/** The layout of a grid: a column for each tier, a row for each region, the wire of one request, and that request's timeline. */
import type { Board, Box, Milestone, TextSpan } from "#simulator/kit"
import { formatSeconds } from "#simulator/text"
import { clamp } from "#simulator/util"
import { type BoxContext, badgeOf, colourOf, drawRow, target } from "./boxes.ts"
import type { LiveCluster } from "./cluster.ts"
import type { NamedJourney, RunBoard } from "./fold.ts"
import { type MarkSheet, type Rect, widthOfSpans } from "./marks.ts"
import { regionsBySide } from "./partitions.ts"
import { travelTimeOf } from "./traffic.ts"
import { drawTrail, type Hop, type RowPlace } from "./trail.ts"

export interface GridOptions {
  /** The speed of playback, in simulated microseconds per wall second. A paused run has none. */
  readonly rate?: number | undefined
  /** The hops of the request that the user has just sent, the latest first. They are drawn in place of the other traffic. */
  readonly hops?: readonly Hop[] | undefined
  /** The selected node or region. */
  readonly selected?: string | undefined
  /** The id of the request to follow. By default, the board chooses one. */
  readonly followed?: string | undefined
  /** The index of the column that the caption explains. */
  readonly column?: number | undefined
  /** An earlier run of the followed request, and the names of the two designs. */
  readonly compared?: { readonly earlier: NamedJourney; readonly names: readonly [string, string] } | undefined
}

const rowsInBox = 3
/** A region has a heading, its rows and a blank line. With the most rows, each of its rows has a blank line above it. */
const [minRegionRows, usualRegionRows, maxRegionRows] = [1 + rowsInBox, 2 + rowsInBox, 2 + 2 * rowsInBox]
/** The rows of a heading, of the timelines of two runs, and of their price, with the blank lines between them. */
const comparisonRows = 9
const minColumnWidth = 6

// Regions

/** The troubles of a region: the worst one of most of its servers, provided that none of them is healthy, and those that all have. */
const troublesIn = (cluster: LiveCluster, region: string): readonly string[] => {
  const servers = cluster.serversIn(region)
  const groups = Map.groupBy(servers, (id) => cluster.troubleOf(id))
  const [usual] = groups.has(undefined) ? [] : ([...groups].sort(([, a], [, b]) => b.length - a.length)[0] ?? [])
  return usual === undefined ? [] : [...new Set([usual, ...cluster.sharedTroublesOf(servers)])]
}

/** A label in the heading of a region. It starts at `x` unless an earlier label is in the way. */
type Label = readonly [x: number, span: TextSpan]

/** A badge above each node that is in other trouble than its region. If these do not fit, one badge counts the nodes of each trouble. */
const badgesOf = (scene: BoxContext, boxes: readonly Box[], lefts: readonly number[], shared: readonly string[]) => {
  const { cluster, selected } = scene
  const nodes = boxes.flatMap((box, column) => cluster.nodesOf(box).map((id) => ({ id, x: lefts[column] ?? 0 })))
  const troubled = nodes.flatMap(({ id, x }) => {
    const troubles = cluster.troublesOf(id).filter((trouble) => !shared.includes(trouble))
    return troubles.length === 0 ? [] : { id, x, troubles }
  })
  const each = troubled.map(({ id, x, troubles }): Label => [x, badgeOf(troubles, id === selected ? "" : `${id} `)])
  const counted = [...Map.groupBy(troubled, ({ troubles }) => troubles.join()).values()].map(
    ([first, ...others]): Label => [
      0,
      badgeOf(first?.troubles ?? [], others.length > 0 ? `${1 + others.length} nodes ` : `${first?.id} `),
    ],
  )
  const own = nodes.flatMap(({ id, x }): Label[] => (id === selected ? [[x, [`▸ ${id}`, "mark", "chip"]]] : []))
  return [each, counted].map((labels) => [...own, ...labels].sort(([a], [b]) => a - b))
}

/** Draws the name of a region and the badges of its nodes, on a rule that leaves gaps for the wires. It may be the line of a partition. */
const drawHeading = (
  scene: BoxContext,
  region: string,
  boxes: readonly Box[],
  lefts: readonly number[],
  line: Rect,
  isBelowPartition: boolean,
) => {
  const { sheet, cluster, selected } = scene
  const { x, y, width } = line
  const troubles = troublesIn(cluster, region)
  const [trouble] = troubles
  const name: TextSpan =
    region === selected ? [`▸ ${region}`, "mark", "chip"] : [region, trouble ? colourOf(trouble) : "strong", "bold"]
  const titles: Label[] = [[x, name], ...(trouble === undefined ? [] : [[x, badgeOf(troubles)] as const])]
  const placed = (labels: readonly Label[]) => {
    let next = x
    return [...titles, ...labels].map(([wanted, span]) => {
      const left = Math.max(next, Math.min(wanted, x + width - widthOfSpans([span], 0)))
      next = left + widthOfSpans([span], 0) + 1
      return { left, right: next - 1, span }
    })
  }
  const fits = ({ right }: { readonly right: number }) => right <= x + width
  const forms = badgesOf(scene, boxes, lefts, troubles).map(placed)
  const labels = forms.find((form) => form.every(fits)) ?? forms.at(-1)?.filter(fits) ?? []
  const wires = new Set(sheet.marks.flatMap((mark) => (mark.kind === "wire" ? mark.path.map(String) : [])))
  const isFree = (at: number) =>
    !wires.has(`${at},${y}`) && labels.every(({ left, right }) => at < left - 1 || at > right)
  const [glyph, colour] = isBelowPartition ? (["╌", "bad"] as const) : (["─", "border"] as const)
  const rule = Array.from({ length: width }, (_, nth) => (isFree(x + nth) ? glyph : " ")).join("")
  for (const { index, 0: part } of rule.matchAll(/\S+/g)) sheet.write(x + index, y, [[part, colour]])
  for (const { left, span } of labels) sheet.write(left, y, [span])
  sheet.targets.push({ ...line, node: region })
}

/** Draws the rows of a box, and returns the place of each of its nodes. A node without a row of its own has the first one. */
const drawCell = (scene: BoxContext, box: Box, rect: Rect, spacing: number) => {
  const { sheet, cluster } = scene
  const nodes = cluster.nodesOf(box)
  target(scene, nodes[0], rect)
  const rows = box.rows.slice(0, Math.ceil(rect.height / spacing)).map(({ node, ...row }, nth) => {
    const line = { ...rect, y: rect.y + nth * spacing, height: 1 }
    const [first, trouble] = [sheet.marks.length, cluster.troubleOf(node ?? "")]
    const isDimmed = trouble === "DOWN" || trouble === "ISOLATED"
    sheet.isDimmed = isDimmed
    // A row with a label leaves room for a wire to another row of its column.
    drawRow(scene, row, row.order === "latest" && row.left ? { ...line, width: line.width - 1 } : line)
    sheet.isDimmed = false
    if (node !== undefined) sheet.targets.push({ ...line, node })
    const ends = sheet.marks.slice(first).map((mark) => (mark.kind === "wire" ? 0 : mark.x + mark.width))
    return { node, isDimmed, y: line.y, left: rect.x, right: Math.max(rect.x, ...ends) }
  })
  return nodes.flatMap((id) => {
    const row = rows.find(({ node }) => node === id) ?? (box.rows.some(({ node }) => node === id) ? undefined : rows[0])
    return row === undefined ? [] : { ...row, id, widest: Math.max(...rows.map(({ right }) => right)) }
  })
}

// Timelines

const joint = " ── "
const timeOf = ({ at }: Milestone): string => `${formatSeconds(at * 1000, 2)} s`
const widthOfStep = (step: Milestone): number => Math.max(timeOf(step).length, step.label?.length ?? 0)

/** Draws the milestones of a journey in 2 rows: their times, and below them their labels. */
const drawTimeline = (sheet: MarkSheet, { milestones }: NamedJourney, { x, y, width }: Rect): void => {
  let steps = milestones.filter(({ label }) => label !== undefined)
  while (steps.reduce((sum, step) => sum + widthOfStep(step) + joint.length, -joint.length) > width) {
    const spare = steps.reduce((worst, step) => ((step.drop ?? 0) > (worst.drop ?? 0) ? step : worst))
    steps = steps.filter((step) => step !== spare)
  }
  let left = x
  for (const step of steps) {
    const { label = "", colour } = step
    const line = step === steps.at(-1) ? "" : ` ${"─".repeat(widthOfStep(step) - label.length + 2)}`
    sheet.write(left, y, [[timeOf(step), "dim"]])
    sheet.write(left, y + 1, [
      [label, colour],
      [line, "border"],
    ])
    left += widthOfStep(step) + joint.length
  }
}

/** The usual latencies of two runs, in one line. */
const priceOf = (journey: NamedJourney | undefined, compared: GridOptions["compared"]): readonly TextSpan[] => {
  const [before, after] = [compared?.earlier.usualMillis, journey?.usualMillis]
  if (compared === undefined || before === undefined || after === undefined) return []
  return [
    [" Price ", "info", "chip"],
    [[" Before the fault, the median order took ", " Median: "], "plain"],
    [`${Math.round(after)} ms`, "strong", "bold"],
    [` instead of ${Math.round(before)} ms.`, "plain"],
  ]
}

/** Draws the timeline of the followed request, below that of its earlier run. */
const drawJourneys = (sheet: MarkSheet, journey: NamedJourney, compared: GridOptions["compared"], area: Rect): void => {
  const { x, y, width } = area
  const title = `the order ${journey.name}${compared ? ", in both runs" : ""} `
  sheet.write(x, y, [
    [title, "strong", "bold"],
    ["─".repeat(Math.max(0, width - title.length)), "border"],
  ])
  const indent = compared ? Math.max(...compared.names.map(({ length }) => length)) + 2 : 0
  for (const [nth, each] of (compared ? [compared.earlier, journey] : [journey]).entries()) {
    const top = y + 2 + 3 * nth
    sheet.write(x, top + 1, [[compared?.names[nth] ?? "", "strong"]])
    drawTimeline(sheet, each, { ...area, x: x + indent, y: top, width: width - indent })
  }
}

// The grid

/** The left edge and the width of each column. */
const columnsIn = ({ columns }: Board, { x, width }: Rect, gutter: number) => {
  const weights = columns.map(({ weight = 1 }) => weight)
  const sumOf = (count: number) => weights.slice(0, count).reduce((sum, weight) => sum + weight, 0)
  const edge = (nth: number) =>
    Math.round(((width - gutter * (columns.length - 1)) * sumOf(nth)) / sumOf(weights.length))
  return columns.map((column, nth) => ({
    ...column,
    x: x + edge(nth) + gutter * nth,
    width: edge(nth + 1) - edge(nth),
  }))
}

/** The wire of the followed request, with its dots. */
const trailOf = (board: RunBoard, model: Board, { followed, hops, rate }: GridOptions): readonly Hop[] => {
  // Playback rests at the milestones of an order that is being explained, so those frames must be exact.
  if (followed !== undefined || rate === undefined) return board.trailOf(model)
  if (hops === undefined) return board.trailOf(model, travelTimeOf(board, rate))
  const dotsOf = ({ from, to }: Hop) => hops.find((hop) => hop.from === from && hop.to === to)?.dots ?? []
  return board.trailOf(model).map((hop) => ({ ...hop, dots: dotsOf(hop) }))
}

/** Draws a board that has `regions`. 3 regions need 14 rows. The timeline appears if there are 12 more. */
export const drawGrid = (sheet: MarkSheet, board: RunBoard, area: Rect, options: GridOptions): void => {
  const { selected, followed, compared } = options
  const model = followed === undefined ? board.model : board.following(followed)
  const { cluster } = board
  const { regions = [] } = model
  const sides = regionsBySide(regions, cluster)
  const scene = { sheet, cluster, selected }
  const gutter = clamp(Math.floor(area.width / 19), 4, 8)
  const columns = columnsIn(model, area, gutter)
  if (area.height <= 2 * regions.length || columns.some(({ width }) => width < minColumnWidth)) return

  // The rows depend only on the size, so that nothing moves while a run plays.
  const spare = area.height - 2 - minRegionRows * regions.length
  const panelRows = spare >= regions.length + comparisonRows ? comparisonRows : Number(spare > 0)
  const titleRows = spare < 0 ? 1 : spare > regions.length + panelRows ? 3 : 2
  const step = Math.min(maxRegionRows, Math.floor((area.height - titleRows - panelRows) / regions.length))
  const spacing = step === maxRegionRows ? 2 : 1
  const topOf = (row: number) => area.y + titleRows + sides.flat().indexOf(regions[row] ?? "") * step

  const places = new Map<string, RowPlace>()
  for (const [column, { title, subtitle = "", boxes = [], x, width }] of columns.entries()) {
    const room = column < columns.length - 1 ? width + gutter - 2 : width
    sheet.line(x, area.y, room, [[title, "accent", column === options.column ? "chip" : "bold"]])
    if (titleRows > 1) sheet.line(x, area.y + 1, room, [[subtitle, column === options.column ? "strong" : "dim"]])
    const first = spacing > 1 || step > usualRegionRows ? 2 : 1
    const rows = boxes.flatMap((box, row) =>
      drawCell(scene, box, { x, y: topOf(row) + first, width, height: step - first }, spacing),
    )
    const lane = Math.min(x + width, Math.max(...rows.map(({ widest }) => widest)) + 2)
    for (const row of rows) places.set(row.id, { ...row, column, lane })
  }
  // No wire crosses the line of a partition, not even that of a message from before it.
  // A customer is in no region, so the side of a node is that of its row.
  const partitionRows = sides.slice(1).map((side) => Math.min(...side.map((region) => topOf(regions.indexOf(region)))))
  const sideOf = (node: string) => {
    const place = places.get(node)
    return place && partitionRows.findLastIndex((y) => y < place.y)
  }
  const hops = trailOf(board, model, options).filter(({ from, to }) => sideOf(from) === sideOf(to))
  drawTrail(sheet, hops, places)
  const lefts = columns.map(({ x }) => x)
  for (const [row, region] of regions.entries()) {
    const boxes = columns.flatMap((column) => column.boxes?.[row] ?? [])
    const isBelowPartition = sides.slice(1).some(([first]) => first === region)
    drawHeading(scene, region, boxes, lefts, { ...area, y: topOf(row), height: 1 }, isBelowPartition)
  }

  const [journey, top] = [board.journeyOf(followed), area.y + titleRows + regions.length * step]
  if (journey !== undefined && panelRows > 1) drawJourneys(sheet, journey, compared, { ...area, y: top })
  const price = priceOf(journey, compared)
  if (panelRows > 0)
    sheet.line(area.x, top + panelRows - 1, area.width, price.length > 0 ? price : (model.legend ?? []))
}
