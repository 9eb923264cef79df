/** Arranges the sides of a partition above each other. Any other broken link is marked at its node. */
import type { BoardRow, Box, TextSpan } from "#simulator/kit"
import type { LiveCluster } from "../observe/cluster.ts"
import { areLoneNodes, type Sides, sidesOf } from "../observe/sides.ts"

/** One span for the cut links from some nodes to their peers, such as `✗→n5`, or no span if all links work. */
export const brokenLinks = (
  { isCut }: LiveCluster,
  nodes: readonly string[],
  peersOf: (node: string) => readonly string[],
): readonly TextSpan[] => {
  const arrowOf = (node: string, peer: string) => (isCut(peer, node) ? "←" : "") + (isCut(node, peer) ? "→" : "")
  const links = nodes
    .flatMap((node) => peersOf(node).map((peer) => ({ node, peer, arrow: arrowOf(node, peer) })))
    .filter(({ arrow }) => arrow !== "")
  if (links.length === 0) return []
  // In a group, a link must name both its ends.
  const isGroup = nodes.length > 1
  const long = links.map(({ node, arrow, peer }) => `${isGroup ? node : ""}✗${arrow}${peer}`).join(" ")
  const short = isGroup ? long : `✗${links.map(({ peer }) => peer).join(",")}`
  return [[[long, short, "✗ link"], "bad", "bold"]]
}

/** A box with the index of its side, from the top. It has none if the partition does not divide its column. */
export type SidedBox = Box & { readonly side?: number }

type Columns = readonly (readonly SidedBox[])[]

/** The indexes of the first and the last of some adjacent columns. */
interface ColumnRange {
  readonly first: number
  readonly last: number
}

/** The line above a side, with the columns that it crosses. */
export interface PartitionLine extends ColumnRange {
  readonly side: number
}

/** The columns of a board, with the boxes of each side together. */
export interface Arrangement {
  readonly columns: Columns
  /** A line above each side but the first. */
  readonly lines: readonly PartitionLine[]
  /** Whether a line is between the boxes of two nodes. */
  readonly areApart: (one: string, other: string) => boolean
}

const isListOfNodes = ({ list = [] }: BoardRow): boolean =>
  list.length > 0 && list.every(({ node }) => node !== undefined)

/** A box goes to the side of most of its nodes. One that only lists its nodes is split instead, and its parts share its lines. */
const assignSides = (box: Box, sides: Sides, cluster: LiveCluster): readonly (Box & { readonly side: number })[] => {
  const parts = sides.map((all, side) => ({ side, nodes: cluster.nodesOf(box).filter((node) => all.includes(node)) }))
  const [row, ...otherRows] = box.rows
  if (row === undefined || otherRows.length > 0 || !isListOfNodes(row)) {
    const largest = parts.reduce((most, part) => (part.nodes.length > most.nodes.length ? part : most))
    return [{ ...box, side: largest.side }]
  }
  const { list = [], lines = 1 } = row
  return parts.flatMap(({ side, nodes }) => {
    const own = list.filter(({ node }) => nodes.some((each) => each === node))
    if (own.length === 0) return []
    const share = Math.ceil((lines * own.length) / list.length)
    return [{ ...box, side, nodes, rows: [{ list: own, lines: Math.min(own.length, share) }] }]
  })
}

/** The edge of a column on which the line above a side lies, if all its boxes are on one side of that line. */
export const edgeOf = (boxes: readonly SidedBox[], side: number): "top" | "bottom" | undefined => {
  if (boxes.every((box) => box.side !== undefined && box.side < side)) return "bottom"
  return boxes.every((box) => box.side !== undefined && box.side >= side) ? "top" : undefined
}

/** The line above a side. At each end of the range, it leaves out the columns in which it would only follow one edge. */
const lineAbove = (side: number, columns: Columns, range: ColumnRange): PartitionLine => {
  const edges = columns.map((boxes) => edgeOf(boxes, side))
  const followsEdge = (column: number, end: number) => edges[end] !== undefined && edges[column] === edges[end]
  let { first, last } = range
  while (followsEdge(first, range.first)) first++
  while (last >= first && followsEdge(last, range.last)) last--
  return { side, first, last }
}

/** Sorts the boxes of some columns by their side, with the largest side on top. If that would move a lone node, it is undefined. */
const sortedBySide = (columns: Columns, cluster: LiveCluster) => {
  const nodesIn = (all: Columns) => all.flat().flatMap(cluster.nodesOf)
  const sortedBy = (order: Sides) =>
    columns.map((boxes) => boxes.flatMap((box) => assignSides(box, order, cluster)).sort((a, b) => a.side - b.side))
  const sides = sidesOf([...new Set(nodesIn(columns))], cluster).toSorted((a, b) => b.length - a.length)
  if (sides.length < 2) return undefined
  if (!areLoneNodes(sides)) return sortedBy(sides)
  // Lone nodes may lie above the largest side, as well as below it.
  const [largest = [], ...lone] = sides
  return sides
    .map((_, above) => sortedBy(lone.toSpliced(above, 0, largest)))
    .find((sorted) => nodesIn(sorted).join() === nodesIn(columns).join())
}

/** Arranges a range of columns. It is undefined if no line can divide them. */
const arrangeRange = (given: Columns, range: ColumnRange, cluster: LiveCluster): Arrangement | undefined => {
  const sorted = sortedBySide(given.slice(range.first, range.last + 1), cluster)
  if (sorted === undefined) return undefined
  // A side has no box if each of its nodes is a minority in a group.
  const drawnSides = [...new Set(sorted.flat().map(({ side }) => side))].sort((a, b) => a - b)
  if (drawnSides.length < 2) return undefined
  const columns = given.toSpliced(range.first, sorted.length, ...sorted)
  const sideByNode = new Map(columns.flat().flatMap((box) => cluster.nodesOf(box).map((node) => [node, box.side])))
  const areApart = (one: string, other: string) => {
    const [a, b] = [sideByNode.get(one), sideByNode.get(other)]
    return a !== undefined && b !== undefined && a !== b
  }
  return { columns, lines: drawnSides.slice(1).map((side) => lineAbove(side, columns, range)), areApart }
}

function* widestFirst(columns: number): Generator<ColumnRange> {
  for (let width = columns; width > 0; width--)
    for (let first = 0; first + width <= columns; first++) yield { first, last: first + width - 1 }
}

/**
 * Arranges columns around a partition. A node that reaches both sides, such as a client, belongs to neither, so the line crosses only the
 * widest range of columns that has no such node.
 */
export const arrange = (columns: Columns, cluster: LiveCluster): Arrangement => {
  const undivided = { columns, lines: [], areApart: () => false }
  if (!cluster.reachability.hasCuts) return undivided
  for (const range of widestFirst(columns.length)) {
    const arrangement = arrangeRange(columns, range, cluster)
    if (arrangement !== undefined) return arrangement
  }
  return undivided
}
