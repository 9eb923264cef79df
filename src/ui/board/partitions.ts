/** The one drawing of a partition: its sides are above each other, with a line between them. Any other broken link is marked at its node. */
import type { Box, TextSpan } from "#simulator/kit"
import type { LiveCluster } from "./cluster.ts"
import { cellsAlong, type MarkSheet, type Point, type Rect } from "./marks.ts"

/** The nodes, grouped into sides that exchange no messages. */
export const sidesOf = (
  nodes: readonly string[],
  { isCut }: Pick<LiveCluster, "isCut">,
): readonly (readonly string[])[] => {
  const sides: string[][] = []
  for (const first of nodes) {
    if (sides.some((side) => side.includes(first))) continue
    const reached = new Set([first])
    for (const from of reached)
      for (const node of nodes) if (!reached.has(node) && (!isCut(from, node) || !isCut(node, from))) reached.add(node)
    sides.push(nodes.filter((node) => reached.has(node)))
  }
  return sides
}

/** The regions of a grid, grouped in the same way. */
export const regionsBySide = (regions: readonly string[], cluster: LiveCluster): readonly (readonly string[])[] =>
  sidesOf(regions, { isCut: (one, other) => cluster.areApart(one, other) })

/** The cut links from some nodes to their peers, such as `✗→n5`, in forms of decreasing length. It is undefined if there are none. */
export const brokenLinks = (
  { isCut }: LiveCluster,
  nodes: readonly string[],
  peersOf: (node: string) => readonly string[],
): TextSpan | undefined => {
  const links = nodes.flatMap((node) =>
    peersOf(node).flatMap((peer) => {
      const arrow = `${isCut(peer, node) ? "←" : ""}${isCut(node, peer) ? "→" : ""}`
      return arrow === "" ? [] : { name: nodes.length > 1 ? node : "", arrow, peer }
    }),
  )
  if (links.length === 0) return undefined
  const whole = links.map(({ name, arrow, peer }) => `${name}✗${arrow}${peer}`).join(" ")
  return [[whole, nodes.length > 1 ? whole : `✗${links.map(({ peer }) => peer)}`, "✗ link"], "bad", "bold"]
}

/** A box with the index of its side, from the top. */
export type SidedBox = Box & { readonly side?: number }

/** The columns of a board, with the boxes of each side together. */
export interface Arrangement {
  readonly columns: readonly (readonly SidedBox[])[]
  /** The line above each side but the first, with the indexes of the first and the last column that it crosses. */
  readonly lines: readonly { readonly side: number; readonly first: number; readonly last: number }[]
  /** Whether a line is between the boxes of two nodes. */
  readonly areApart: (one: string, other: string) => boolean
}

/** A box goes to the side of most of its nodes. One that only lists its nodes is split instead. */
const placed = (box: Box, sides: readonly (readonly string[])[], cluster: LiveCluster): readonly SidedBox[] => {
  const nodes = cluster.nodesOf(box)
  const parts = sides.map((all, side) => ({ side, nodes: nodes.filter((node) => all.includes(node)) }))
  const [{ list = [], lines = 1 } = {}, ...others] = box.rows
  if (others.length > 0 || list.length === 0 || list.some(({ node }) => node === undefined))
    return [{ ...box, side: parts.toSorted((a, b) => b.nodes.length - a.nodes.length)[0]?.side ?? 0 }]
  return parts.flatMap((part) => {
    const own = list.filter(({ node = "" }) => part.nodes.includes(node))
    const rows = [{ list: own, lines: Math.min(own.length, Math.ceil((lines * own.length) / list.length)) }]
    return own.length === 0 ? [] : { ...box, ...part, rows }
  })
}

/**
 * Sorts the boxes of each column by their side, with the largest side on top. A node that reaches both sides, such as a client, belongs
 * to neither, so the line crosses only the widest range of columns that has no such node.
 */
export const arrange = (given: readonly (readonly Box[])[], cluster: LiveCluster): Arrangement => {
  const ranges = given.flatMap((_, first) => given.slice(first).map((_, more) => [first, first + more] as const))
  for (const [first, last] of cluster.hasCuts ? ranges.sort(([a, b], [c, d]) => d - c - (b - a)) : []) {
    const nodes = new Set(given.slice(first, last + 1).flatMap((boxes) => boxes.flatMap(cluster.nodesOf)))
    const sides = sidesOf([...nodes], cluster).toSorted((a, b) => b.length - a.length)
    const columns = given.map((boxes, nth): readonly SidedBox[] =>
      nth < first || nth > last || sides.length < 2
        ? boxes
        : boxes.flatMap((box) => placed(box, sides, cluster)).sort((a, b) => (a.side ?? 0) - (b.side ?? 0)),
    )
    const used = [...new Set(columns.flat().flatMap(({ side }) => side ?? []))].sort((a, b) => a - b)
    if (used.length < 2) continue
    const drawnOn = new Map(columns.flat().flatMap((box) => cluster.nodesOf(box).map((node) => [node, box.side])))
    const lines = used.slice(1).map((side) => {
      const edgeAt = (nth: number) => edgeOf(columns[nth] ?? [], side)
      const isOuter = (nth: number, end: number) => edgeAt(nth) !== undefined && edgeAt(nth) === edgeAt(end)
      let [left, right] = [first, last]
      while (isOuter(left, first)) left++
      while (right >= left && isOuter(right, last)) right--
      return { side, first: left, last: right }
    })
    const areApart = (one: string, other: string) => {
      const [a, b] = [drawnOn.get(one), drawnOn.get(other)]
      return a !== undefined && b !== undefined && a !== b
    }
    return { columns, lines, areApart }
  }
  return { columns: given, lines: [], areApart: () => false }
}

/** The edge of a column on which the line above a side lies, if all boxes are on one side of that line. */
const edgeOf = (boxes: readonly SidedBox[], side: number): "top" | "bottom" | undefined => {
  if (boxes.every((box) => box.side !== undefined && box.side < side)) return "bottom"
  return boxes.every((box) => box.side !== undefined && box.side >= side) ? "top" : undefined
}

const label = " partition "

/** Draws the line of a partition through corners, with a label on its longest level part. */
export const drawPartition = (sheet: MarkSheet, corners: readonly Point[]): void => {
  sheet.marks.push({ kind: "wire", path: cellsAlong(corners), colour: "bad", isDashed: true })
  const parts = corners.slice(1).map(([x, y], nth) => ({ x: corners[nth]?.[0] ?? x, y, right: x }))
  const { x = 0, y = 0, right = 0 } = parts.sort((a, b) => b.right - b.x - (a.right - a.x))[0] ?? {}
  const left = x + Math.min(4, Math.floor((right - x + 1 - label.length) / 2))
  const isTaken = sheet.marks.some(
    (mark) => mark.kind === "text" && mark.y === y && mark.x < left + label.length && mark.x + mark.width > left,
  )
  if (left > x && !isTaken) sheet.write(left, y, [[label, "bad", "chip"]])
}

/** Draws the lines of an arrangement. Each column has its rectangle, and the row of each line that crosses it, by side. */
export const drawPartitions = (
  sheet: MarkSheet,
  { columns, lines }: Arrangement,
  drawn: readonly (Rect & { readonly lines: ReadonlyMap<number, number> })[],
  gutter: number,
): void => {
  for (const { side, first, last } of lines) {
    // Beside the columns that it crosses, the line runs to an edge, and so encloses a side.
    const rowIn = (nth: number) => {
      const { y = 0, height = 0, lines } = drawn[nth] ?? {}
      const edge = columns[nth]?.length ? edgeOf(columns[nth], side) : undefined
      return lines?.get(side) ?? (edge && (edge === "top" ? y : y + height - 1))
    }
    const corners = drawn.flatMap(({ x, width }, nth): Point[] => {
      const y = nth < first - 1 || nth > last + 1 ? undefined : rowIn(nth)
      if (y === undefined) return []
      const [before, after] = [x - Math.ceil(gutter / 2), x + width + Math.floor(gutter / 2)]
      const left: Point = [rowIn(nth - 1) === undefined ? x : before, y]
      const right: Point = [rowIn(nth + 1) === undefined ? x + width - 1 : after, y]
      return nth < first ? [right] : nth > last ? [left] : [left, right]
    })
    drawPartition(sheet, corners)
  }
}
