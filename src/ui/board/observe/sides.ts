/** The sides of a partition: the groups of nodes, regions or rows that exchange no messages. */
import type { LogTable, LogTableRow } from "#simulator/kit"
import type { LiveCluster } from "./cluster.ts"

export type Sides = readonly (readonly string[])[]

/** Groups nodes into sides that exchange no messages. They are the connected components of the links that work in any direction. */
export const sidesOf = (nodes: readonly string[], { isCut }: Pick<LiveCluster, "isCut">): Sides => {
  const sides: string[][] = []
  for (const first of nodes) {
    if (sides.some((side) => side.includes(first))) continue
    const reached = new Set([first])
    // The iteration also visits the nodes that it adds.
    for (const from of reached)
      for (const node of nodes) if (!reached.has(node) && (!isCut(from, node) || !isCut(node, from))) reached.add(node)
    sides.push(nodes.filter((node) => reached.has(node)))
  }
  return sides
}

/** Whether only single nodes are cut off. They keep their places, so that the click that has isolated one also reconnects it. */
export const areLoneNodes = (sides: Sides): boolean => sides.filter(({ length }) => length > 1).length <= 1

/** The regions of a grid, grouped in the same way. */
export const regionsBySide = (regions: readonly string[], { reachability }: LiveCluster): Sides =>
  sidesOf(regions, { isCut: (one, other) => reachability.areRegionsApart(one, other) })

export const sidesOfTable = ({ rows }: LogTable, cluster: LiveCluster) =>
  sidesOf(
    rows.map(({ node }) => node),
    cluster,
  )

/** The rows between the lines of a partition. A lone node keeps its place, so it may divide the other side. */
export const rowsBySide = (table: LogTable, cluster: LiveCluster): readonly (readonly LogTableRow[])[] => {
  const { rows } = table
  const sides = sidesOfTable(table, cluster)
  if (!areLoneNodes(sides)) return sides.map((side) => rows.filter(({ node }) => side.includes(node)))
  const sideOf = (row: LogTableRow | undefined) => sides.find((side) => side.some((node) => node === row?.node))
  const starts = [...rows.keys()].filter((nth) => sideOf(rows[nth]) !== sideOf(rows[nth - 1]))
  return starts.map((start, nth) => rows.slice(start, starts[nth + 1]))
}
