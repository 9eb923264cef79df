/**
 * The line above a region of a grid: its name, its badge, and a badge above each node that is in other trouble.
 *
 *     us-east  SLOW ──────── s1a DOWN ────│──────
 */
import { assert, type TextSpan } from "#simulator/kit"
import { range } from "#simulator/util"
import { badgeOf, colourOf } from "./badges.ts"
import type { LiveCluster } from "./cluster.ts"
import type { BoxContext } from "./context.ts"
import { Form, type MarkSheet, type Rect, widthOfSpans } from "./marks.ts"
import { serversIn } from "./members.ts"

export interface Heading {
  readonly region: string
  /** The nodes below it, each with the left edge of its column. */
  readonly nodes: readonly { readonly id: string; readonly x: number }[]
  /** Whether its rule is also the line of a partition. */
  readonly isBelowPartition: boolean
}

/** A text, and the cell in which it starts. */
interface Label {
  readonly x: number
  readonly span: TextSpan
}

const widthOf = ({ span }: Label): number => widthOfSpans([span], Form.long)

/** A region is in trouble only if all its servers are. Its main trouble is the most common of their worst, followed by those that all share. */
const troublesIn = (cluster: LiveCluster, region: string): readonly string[] => {
  const servers = serversIn(cluster.members, region)
  const worst = servers.map((id) => cluster.troubleOf(id))
  const countOf = (trouble: string | undefined) => worst.filter((each) => each === trouble).length
  const [main] = worst.toSorted((a, b) => countOf(b) - countOf(a))
  if (main === undefined || worst.includes(undefined)) return []
  return [...new Set([main, ...cluster.sharedTroublesOf(servers)])]
}

const titleOf = ({ selected }: BoxContext, region: string, troubles: readonly string[]): readonly TextSpan[] => {
  const [main] = troubles
  const colour = main === undefined ? "strong" : colourOf(main)
  const name: TextSpan = region === selected ? [`▸ ${region}`, "mark", "chip"] : [region, colour, "bold"]
  return main === undefined ? [name] : [name, badgeOf(troubles)]
}

/** A node with the troubles that it has beyond those of its region. */
type TroubledNode = Heading["nodes"][number] & { readonly troubles: readonly string[] }

const troubledNodesOf = (
  cluster: LiveCluster,
  { nodes }: Heading,
  regional: readonly string[],
): readonly TroubledNode[] =>
  nodes
    .map((node) => ({ ...node, troubles: cluster.troublesOf(node.id).filter((each) => !regional.includes(each)) }))
    .filter(({ troubles }) => troubles.length > 0)

/** The name of the selected node above its column, if it is in this region. */
const selectionLabels = ({ selected }: BoxContext, { nodes }: Heading): readonly Label[] =>
  nodes.filter(({ id }) => id === selected).map(({ id, x }) => ({ x, span: [`▸ ${id}`, "mark", "chip"] }))

/** A badge above each node. That of the selected node follows its name, and does not repeat it. */
const separateBadges = ({ selected }: BoxContext, nodes: readonly TroubledNode[]): readonly Label[] =>
  nodes.map(({ id, x, troubles }) => ({ x, span: badgeOf(troubles, id === selected ? "" : `${id} `) }))

/** One badge for all nodes with the same troubles, such as `3 nodes DOWN`. */
const countedBadges = (nodes: readonly TroubledNode[]): readonly TextSpan[] =>
  Array.from(Map.groupBy(nodes, ({ troubles }) => troubles.join()).values(), (alike) => {
    const [first] = alike
    assert(first !== undefined, "a group has a member")
    return badgeOf(first.troubles, alike.length > 1 ? `${alike.length} nodes ` : `${first.id} `)
  })

/** Moves each label left until it ends on the line, and then right until it clears the previous one. If it then exceeds the line, it is left out. */
const withoutOverlaps = (labels: readonly Label[], line: Rect): readonly Label[] => {
  let free = line.x
  return labels.flatMap((label) => {
    const x = Math.max(free, Math.min(label.x, line.x + line.width - widthOf(label)))
    if (x + widthOf(label) > line.x + line.width) return []
    free = x + widthOf(label) + 1
    return [{ ...label, x }]
  })
}

/** Draws a rule that leaves gaps for the wires so far, and for the labels with a blank on each side. */
const drawRule = (sheet: MarkSheet, labels: readonly Label[], { x, y, width }: Rect, isPartition: boolean): void => {
  const wireCells = sheet.marks.flatMap((mark) => (mark.kind === "wire" ? mark.path : []))
  const gaps = new Set([
    ...wireCells.filter(([, row]) => row === y).map(([column]) => column),
    ...labels.flatMap((label) => range(label.x - 1, label.x + widthOf(label) + 1)),
  ])
  const glyph = isPartition ? "╌" : "─"
  const rule = range(x, x + width)
    .map((column) => (gaps.has(column) ? " " : glyph))
    .join("")
  for (const part of rule.matchAll(/\S+/g)) sheet.write(x + part.index, y, [[part[0], isPartition ? "bad" : "border"]])
}

/** Each node gets a badge of its own if all of those fit. Otherwise the counted badges follow the title, as far as they fit. */
const labelsOf = (context: BoxContext, heading: Heading, line: Rect): readonly Label[] => {
  const regional = troublesIn(context.cluster, heading.region)
  const troubled = troubledNodesOf(context.cluster, heading, regional)
  const atStart = (span: TextSpan): Label => ({ x: line.x, span })
  const title = titleOf(context, heading.region, regional).map(atStart)
  const selection = selectionLabels(context, heading)

  const aboveNodes = [...selection, ...separateBadges(context, troubled)].sort((a, b) => a.x - b.x)
  const separate = withoutOverlaps([...title, ...aboveNodes], line)
  if (separate.length === title.length + aboveNodes.length) return separate
  return withoutOverlaps([...title, ...countedBadges(troubled).map(atStart), ...selection], line)
}

export const drawHeading = (context: BoxContext, heading: Heading, line: Rect): void => {
  const { sheet } = context
  const labels = labelsOf(context, heading, line)
  drawRule(sheet, labels, line, heading.isBelowPartition)
  for (const { x, span } of labels) sheet.write(x, line.y, [span])
  sheet.targets.push({ ...line, node: heading.region })
}
