/** The layout of a column: its boxes with their rows. */
import type { BoardCell, BoardRow, BoardText, Box, Colour, TextSpan } from "#simulator/kit"
import { wrap } from "#simulator/text"
import type { LiveCluster } from "./cluster.ts"
import { formFor, type MarkSheet, type Rect, shortened, widthOfSpans } from "./marks.ts"
import { brokenLinks, type SidedBox } from "./partitions.ts"
import type { Place } from "./trail.ts"

/** What the boxes of a board are drawn with. `selected` is the name of a member or a region. */
export interface BoxContext {
  readonly sheet: MarkSheet
  readonly cluster: LiveCluster
  readonly selected: string | undefined
  /** The nodes to which a node shows its broken links. No line of a partition separates it from them. */
  readonly peersOf?: (node: string) => readonly string[]
}

export const colourOf = (trouble: string): Colour => (trouble === "DOWN" ? "bad" : "warn")
export const signOf = (trouble: string): string => (trouble === "DOWN" ? "✗" : trouble === "PAUSED" ? "‖" : "!")

/** The badge of some troubles, the worst first. Its short form counts the others, as in `DOWN+1`. */
export const badgeOf = (troubles: readonly string[], prefix = ""): TextSpan => {
  const [worst = "", ...others] = troubles
  const short = `${worst === "PARTITIONED" ? "SPLIT" : worst}${others.length > 0 ? `+${others.length}` : ""}`
  return [[` ${prefix}${troubles.join(" + ")} `, prefix + short, prefix + signOf(worst)], colourOf(worst), "chip"]
}

/** The forms of a label on a border: the longest and the shortest between spaces, and the shortest without them. */
const formsOf = (text: BoardText = ""): BoardText => {
  const [long = "", short = long] = [text].flat()
  return long === "" ? "" : [` ${long} `, ` ${short} `, short]
}

export const target = ({ sheet, cluster }: BoxContext, node: string | undefined, rect: Rect): void => {
  if (node !== undefined && cluster.members.has(node)) sheet.targets.push({ ...rect, node })
}

const drawCells = (scene: BoxContext, { cells: given = [], order }: BoardRow, { x, y, width, height }: Rect): void => {
  const { sheet, cluster, selected } = scene
  const cells = given.map((cell): BoardCell => {
    const trouble = cell.node === undefined ? undefined : cluster.troubleOf(cell.node)
    if (cell.node === undefined) return cell
    return {
      ...cell,
      glyph: `${cell.glyph}${trouble ? signOf(trouble) : " "}`,
      ...(trouble && { colour: colourOf(trouble) }),
    }
  })
  const size = (order === "log" ? cells.slice(-60) : cells).reduce((most, { glyph }) => Math.max(most, glyph.length), 1)
  const isSpaced =
    (size > 1 && cells[0]?.node === undefined) || cells.length <= Math.floor((width + 1) / (size + 1)) * height
  const step = isSpaced ? size + 1 : size
  const across = Math.floor((width + step - size) / step)
  const room = across * height
  // A log scrolls by whole lines, so that its cells stay in place until a line is full.
  const stride = height > 1 ? across : 1
  const first = order === "log" && room > 0 ? Math.max(0, Math.ceil((cells.length - room) / stride) * stride) : 0
  const isOver = cells.length - first > room
  const fit = isOver ? Math.max(0, room - Math.ceil((String(cells.length).length + 2) / step)) : room
  for (const [nth, { glyph, colour, node, isMarked }] of cells.slice(first, first + fit).entries()) {
    const offset = (nth % across) * step
    const at = { x: order === "right" ? x + width - size - offset : x + offset, y: y + Math.floor(nth / across) }
    const isSelected = node !== undefined && node === selected
    const span: TextSpan =
      isSelected || isMarked ? [glyph.trimEnd(), isSelected ? "mark" : colour, "chip"] : [glyph, colour]
    sheet.write(at.x, at.y, [span], 0, size)
    target(scene, node, { ...at, width: size, height: 1 })
  }
  const more: TextSpan[] = [[[`+${cells.length - fit}`, "+"], "dim"]]
  if (isOver) sheet.line(x, y + height - 1, width, order === "right" ? more : [], order === "right" ? [] : more)
}

/** Draws the pinned cells and the last others that fit. Rows with the same glyphs line up, so a missing item is a gap in a column. */
const drawLatest = ({ sheet }: BoxContext, { left = [], cells = [] }: BoardRow, { x, y, width }: Rect): void => {
  const spansOf = (shown: readonly BoardCell[]) =>
    shown.flatMap((cell, nth): TextSpan[] => {
      const { glyph, colour, isMarked, isMissing } = cell
      const isApart = nth > 0 && cells.indexOf(cell) > cells.indexOf(shown[nth - 1] as BoardCell) + 1
      const gap = glyph.replace(/[^\w#]/g, " ").replace(/\S/g, "_")
      const own: TextSpan = isMissing ? [gap, colour] : isMarked ? [glyph, colour, "chip"] : [glyph, colour]
      return nth === 0 ? [own] : [[isApart ? "…" : " ", "dim"], own]
    })
  const newestFirst = cells.toReversed()
  let shown: readonly BoardCell[] = []
  for (const cell of new Set([...newestFirst.filter(({ isPinned }) => isPinned), ...newestFirst])) {
    const more = cells.filter((each) => each === cell || shown.includes(each))
    if (widthOfSpans([...left, ...spansOf(more)]) <= width) shown = more
    else if (!cell.isPinned) break
  }
  sheet.line(x, y, width, [...left, ...spansOf(shown)])
}

/** The right part of a line of text, wrapped beside the left part. */
const linesOf = ({ left = [], right = [] }: BoardRow, width: number): readonly string[] => {
  const [text] = right[0] ?? []
  const room = width - widthOfSpans(left, 0) - 2
  return typeof text === "string" && right.length === 1 && room > 4 ? wrap(text, room) : [""]
}

/** A list with fewer lines than this has none to spare for the count of its hidden rows. Its box shows that count. */
const minCountedLines = 3

/** The number of rows that the short lists of a box hide. */
const hiddenRowsOf = (rows: readonly (readonly [BoardRow, number])[]): number =>
  rows
    .filter(([{ isUncounted }, lines]) => !isUncounted && lines < minCountedLines)
    .flatMap(([{ list = [] }, lines]) => list.slice(lines).filter(({ drop = 0 }) => drop === 0)).length

const drawList = (scene: BoxContext, { list: all = [], isUncounted }: BoardRow, rect: Rect): void => {
  const { x, width, height } = rect
  const rows = all.filter(({ drop = 0 }, nth) => drop === 0 || nth < height)
  const fit = rows.length > height && height >= minCountedLines && !isUncounted ? height - 1 : height
  const isFirst = ({ isPinned, node }: BoardRow) => isPinned === true || (node !== undefined && node === scene.selected)
  const ranked = [...rows.filter(isFirst), ...rows.filter((row) => !isFirst(row))].slice(0, fit)
  /** The first rows by rank, in the order of the list, with a line for each jump in their positions. */
  const linesFor = (count: number): readonly BoardRow[] => {
    const chosen = new Set(ranked.slice(0, count))
    const shown = rows.filter((row) => chosen.has(row))
    const lines = shown.flatMap((row, nth): BoardRow[] => {
      const gap = Math.abs((row.position ?? Number.NaN) - (shown[nth - 1]?.position ?? Number.NaN)) - 1
      return gap > 0 ? [{ left: [[[`… ${gap} not shown`, `… ${gap} more`, "…"], "dim"]] }, row] : [row]
    })
    return lines.length > fit && count > 1 ? linesFor(count - 1) : lines
  }
  let [y, spare] = [rect.y, Math.max(0, height - rows.length)]
  for (const row of linesFor(fit)) {
    const extra = Math.min(spare, (row.lines ?? 1) - 1, row.cells ? spare : linesOf(row, width).length - 1)
    drawRow(scene, row, { x, y, width, height: 1 + extra })
    spare -= extra
    y += 1 + extra
  }
  if (fit < height) scene.sheet.line(x, y, width, [[[`+${rows.length - fit} more`, `+${rows.length - fit}`], "dim"]])
}

export const drawRow = (scene: BoxContext, row: BoardRow, rect: Rect): void => {
  const { sheet, cluster, selected } = scene
  const { x, y, width, height } = rect
  const { node, meter, levels, list } = row
  const troubles = node === undefined ? [] : cluster.troublesOf(node)
  const left: readonly TextSpan[] =
    node !== undefined && node === selected
      ? [[node, "mark", "chip"], ...(row.left?.[0]?.[0] === node ? row.left.slice(1) : [])]
      : (row.left ?? [])
  const right = troubles.length === 0 ? (row.right ?? []) : [badgeOf(troubles)]
  const form = formFor([...left, ...right], width - 5) ?? formFor([...left, ...right], width - 2)
  target(scene, node, rect)
  if (row.order === "latest") drawLatest(scene, row, rect)
  else if (row.cells !== undefined) drawCells(scene, row, rect)
  else if (list !== undefined) drawList(scene, row, rect)
  else if (levels !== undefined) {
    const stride = Math.ceil(levels.length / width)
    for (const [nth, share] of levels.filter((_, index) => index % stride === 0).entries())
      sheet.marks.push({ kind: "level", x: x + nth, y, width: 1, height, share })
  } else if (meter !== undefined && form !== undefined && troubles.length === 0) {
    const [before, after] = [widthOfSpans(left, form), widthOfSpans(right, form)]
    sheet.write(x, y, left, form)
    sheet.marks.push({ kind: "meter", x: x + before, y, width: width - before - after, height: 1, shares: meter })
    sheet.write(x + width - after, y, right, form)
  } else if (height > 1 && linesOf(row, width).length > 1) {
    const [lines, indent] = [linesOf(row, width), widthOfSpans(left, 0) + 2]
    sheet.write(x, y, left)
    for (const [nth, text] of [...lines.slice(0, height - 1), lines.slice(height - 1).join(" ")].entries())
      sheet.line(x + indent, y + nth, width - indent, [
        [shortened(text, width - indent, false), right[0]?.[1] ?? "plain"],
      ])
  } else sheet.line(x, y, width, left, right)
}

/** Draws a box with those of its rows that fit, each with its height. It has a border if `rect` leaves room for one. */
const drawBox = (scene: BoxContext, box: Box, rect: Rect, rows: readonly (readonly [BoardRow, number])[]): void => {
  const { sheet, cluster, selected = "" } = scene
  const { x, y, width, height } = rect
  const nodes = cluster.nodesOf(box)
  const troubles = nodes.flatMap((node) => cluster.troubleOf(node) ?? [])
  const worst = troubles.includes("DOWN") ? "DOWN" : troubles[0]
  const affected = troubles.filter((each) => each === worst).length
  /** The trouble of all its nodes. */
  const trouble = affected === nodes.length ? worst : undefined
  const isLeader = box.isLeader ?? (box.note !== undefined && nodes.length === 1 && nodes.every(cluster.isLeader))
  const isSelected = nodes.includes(selected)
  const items = rows.flatMap(([{ list = [], cells = [] }]) => [...list, ...cells])
  // The title names the selected node of a group only if no row does.
  const isUnnamed = isSelected && nodes.length > 1 && !items.some(({ node }) => node === selected)
  const names = [isUnnamed ? selected : (box.title ?? box.id)].flat()
  const ink = trouble === "DOWN" ? "bad" : (box.colour ?? (isLeader ? "leader" : "strong"))
  const hasBorder = height >= rows.reduce((sum, [, lines]) => sum + lines, 2)
  const title: TextSpan[] = [
    [isSelected ? (hasBorder ? [" ▸", "▸"] : "▸") : "", "mark", hasBorder ? "bold" : "chip"],
    hasBorder ? [formsOf(names), ink, "bold"] : isSelected ? [names, "mark", "chip"] : [names, ink, "bold"],
  ]
  // A note such as "idle" or "replica" describes a running process.
  const noted = formsOf(trouble === "DOWN" ? "" : box.note)
  const note: TextSpan = isLeader ? [noted, "leader", "bold"] : [noted, "dim"]
  /** Whether each node has a line, which has its own badge. */
  const isListed = rows.some(
    ([{ list = [] }, lines]) => list.length <= lines && nodes.every((id) => list.some(({ node }) => node === id)),
  )
  const shown = trouble === undefined ? [worst ?? ""] : cluster.sharedTroublesOf(nodes)
  const badge = worst === undefined || isListed ? [] : [badgeOf(shown, trouble === undefined ? `${affected} ` : "")]
  // Only the shortest form of a badge is not a word, and only the longest names several troubles.
  const fits = (spans: readonly TextSpan[]) =>
    widthOfSpans([...title, ...spans], spans.every((each) => each === note) ? 2 : Number(shown.length < 2)) < width - 2
  const links = brokenLinks(cluster, nodes, scene.peersOf ?? (() => []))
  const hidden = hiddenRowsOf(rows)
  const more: readonly TextSpan[] = hidden === 0 ? [] : [[[` +${hidden} more `, ` +${hidden}`], "dim"]]
  target(scene, nodes[0], rect)
  const drawRows = (left: number, columns: number) => {
    let top = y + 1
    sheet.isDimmed = trouble === "DOWN"
    for (const [row, lines] of rows) {
      drawRow(scene, row, { x: left, y: top, width: columns, height: lines })
      top += lines
    }
    sheet.isDimmed = false
  }
  if (!hasBorder) {
    const right = badge.length > 0 ? badge : links ? [links] : widthOfSpans([...title, note]) < width ? [note] : []
    const shares = box.rows.find(({ meter }) => meter !== undefined)?.meter
    const indent = Math.max(5, widthOfSpans(title, 0) + 1)
    const spare = width - indent - Math.max(6, widthOfSpans(right, 0))
    sheet.line(x, y, width, title, widthOfSpans(right) > 0 ? right : more)
    drawRows(x + 1, width - 1)
    if (shares && spare > 2 && height === 1)
      sheet.marks.push({ kind: "meter", x: x + indent, y, width: spare, height, shares })
    return
  }
  const colour = trouble !== undefined ? colourOf(trouble) : isLeader ? "leader" : "border"
  const line = isLeader || trouble === "DOWN" ? "thick" : "thin"
  sheet.marks.push({ kind: "frame", ...rect, colour, line })
  // A badge that does not fit beside the title moves to the lower border, so that it stays a word.
  const corner = [[note, ...badge], badge, [note]].find(fits) ?? []
  sheet.line(x + 1, y, width - 2, title, corner)
  const below = badge.filter((each) => !corner.includes(each))
  const hasLinks = links !== undefined && widthOfSpans([links]) + widthOfSpans(below, 1) < width - 2
  sheet.line(x + 1, y + height - 1, width - 2, hasLinks ? [links] : [], below.length > 0 || hasLinks ? below : more)
  const pad = width >= 24 ? 2 : 1
  drawRows(x + pad, width - 2 * pad)
}

/** The ways to shrink a column, in order: the highest `drop` that is still shown, and the most lines that a row gets. */
const shrinking = [
  ...[3, 2].map((drop) => [drop, 99] as const),
  ...Array.from({ length: 24 }, (_, nth) => [1, 24 - nth] as const),
  [0, 1] as const,
]

/** A drawn column: the place of each node, and the row of the line above each side of a partition. */
interface DrawnBoxes {
  readonly places: readonly (readonly [node: string, place: Omit<Place, "column">])[]
  readonly lines: ReadonlyMap<number, number>
}

/** Draws boxes from top to bottom. It leaves a row free above each of the `sides`. */
export const drawBoxes = (
  scene: BoxContext,
  boxes: readonly SidedBox[],
  whole: Rect,
  sides: readonly number[],
): DrawnBoxes => {
  const { sheet, cluster, selected = "" } = scene
  const countAbove = (side: number, some: readonly SidedBox[]) => some.filter((box) => (box.side ?? 0) < side).length
  const area = { ...whole, height: whole.height - new Set(sides.map((side) => countAbove(side, boxes))).size }
  const rowsAt = ([most, maxLines]: readonly [number, number]) =>
    boxes.map(({ rows }) =>
      rows.filter(({ drop = 0 }) => drop <= most).map((row) => [row, Math.min(row.lines ?? 1, maxLines)] as const),
    )
  const heightOf = (rows: readonly (readonly [BoardRow, number])[], border: number) =>
    rows.reduce((sum, [, lines]) => sum + lines, rows.length === 0 ? 1 : border)
  const needs = (all: ReturnType<typeof rowsAt>, border: number) =>
    all.reduce((sum, rows) => sum + heightOf(rows, border), 0)
  const level = shrinking.find((each) => needs(rowsAt(each), 2) <= area.height)
  // The content is the subject, so the borders go before it does. Only the line of the title is left of them.
  const border = level === undefined ? 1 : 2
  const bare = (level ? [] : [4, 3, 2, 1]).map((most) => rowsAt([0, 1]).map((each) => each.slice(0, most)))
  const rows = level ? rowsAt(level) : (bare.find((each) => needs(each, 1) <= area.height) ?? boxes.map(() => []))
  const free = Math.max(0, area.height - needs(rows, border))
  const gap = Math.min(2, Math.floor(free / Math.max(1, boxes.length - 1)))
  const shown = boxes.length > area.height ? boxes.slice(0, area.height - 1) : [...boxes]
  // The last place goes to a hidden box that is selected or in trouble.
  const hidden = boxes.slice(shown.length)
  const isTroubled = (box: Box) => cluster.nodesOf(box).some((node) => cluster.troubleOf(node) !== undefined)
  const urgent = hidden.find((box) => cluster.nodesOf(box).includes(selected)) ?? hidden.find(isTroubled)
  if (urgent !== undefined) shown.splice(-1, 1, urgent)
  const places: DrawnBoxes["places"][number][] = []
  const lines = new Map<number, number>()
  let y = area.y + Math.floor((free - gap * (boxes.length - 1)) / 2)
  const leaveRow = (nth: number, room: number) => {
    const own = sides.filter((side) => countAbove(side, shown) === nth)
    for (const side of own) lines.set(side, y - Math.floor(room / 2))
    y += Math.sign(own.length)
  }
  for (const [nth, box] of shown.entries()) {
    y += nth > 0 ? gap : 0
    leaveRow(nth, nth > 0 ? gap : 0)
    const rect = { ...area, y, height: heightOf(rows[nth] ?? [], border) }
    const [nodes, known] = [cluster.nodesOf(box), sheet.targets.length]
    drawBox(scene, box, rect, rows[nth] ?? [])
    const inner = sheet.targets.slice(known).filter((each) => each.y > rect.y)
    // In a group, a node without a row of its own has that of the title.
    const usual = nodes.length > 1 ? y : y + Math.floor((rect.height - 1) / 2)
    for (const id of nodes)
      places.push([
        id,
        { box: box.id, left: area.x, right: area.x + area.width, y: inner.find(({ node }) => node === id)?.y ?? usual },
      ])
    y += rect.height
  }
  leaveRow(shown.length, 0)
  if (hidden.length > 0) sheet.line(area.x, y, area.width, [[`+${hidden.length} more`, "dim"]])
  return { places, lines }
}
