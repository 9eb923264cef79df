/**
 * The line above a region of a grid: its name, its badge, and a badge above each node that is in other trouble.
 *
 *     us-east  SLOW ──────── s1a DOWN ────│──────
 */
import type { TextSpan } from "#simulator/kit"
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

/** A region is in trouble only if all its servers are. It has the most common of their worst troubles, and those that all share. */
const troublesIn = (cluster: LiveCluster, region: string): readonly string[] => {
  const servers = serversIn(cluster.members, region)
  const worst = servers.map((id) => cluster.troubleOf(id))
  const countOf = (trouble: string | undefined) => worst.filter((each) => each === trouble).length
  const [usual] = worst.toSorted((a, b) => countOf(b) - countOf(a))
  if (usual === undefined || worst.includes(undefined)) return []
  return [...new Set([usual, ...cluster.sharedTroublesOf(servers)])]
}

const titleOf = ({ selected }: BoxContext, region: string, troubles: readonly string[]): readonly TextSpan[] => {
  const [worst] = troubles
  const colour = worst === undefined ? "strong" : colourOf(worst)
  const name: TextSpan = region === selected ? [`▸ ${region}`, "mark", "chip"] : [region, colour, "bold"]
  return worst === undefined ? [name] : [name, badgeOf(troubles)]
}

/** The labels for the troubles that nodes have beyond the `regional` ones: a badge for each node, or one that counts those that are alike. */
const nodeLabelsOf = ({ cluster, selected }: BoxContext, { nodes }: Heading, regional: readonly string[]) => {
  const troubled = nodes
    .map((node) => ({ ...node, troubles: cluster.troublesOf(node.id).filter((each) => !regional.includes(each)) }))
    .filter(({ troubles }) => troubles.length > 0)
  // The selected node has its name in a label of its own.
  const separate = troubled.map(
    ({ id, x, troubles }): Label => ({ x, span: badgeOf(troubles, id === selected ? "" : `${id} `) }),
  )
  const counted = troubled.flatMap((node): Label[] => {
    const alike = troubled.filter(({ troubles }) => troubles.join() === node.troubles.join())
    const subject = alike.length > 1 ? `${alike.length} nodes ` : `${node.id} `
    return node === alike[0] ? [{ x: 0, span: badgeOf(node.troubles, subject) }] : []
  })
  const selection = nodes
    .filter(({ id }) => id === selected)
    .map(({ id, x }): Label => ({ x, span: [`▸ ${id}`, "mark", "chip"] }))
  const withSelection = (labels: readonly Label[]) => [...selection, ...labels].sort((a, b) => a.x - b.x)
  return { separate: withSelection(separate), counted: withSelection(counted) }
}

/** Moves each label left until it ends on the line, and then right until it clears the previous one. */
const withoutOverlaps = (labels: readonly Label[], line: Rect): readonly Label[] => {
  let free = line.x
  return labels.map((label) => {
    const x = Math.max(free, Math.min(label.x, line.x + line.width - widthOf(label)))
    free = x + widthOf(label) + 1
    return { ...label, x }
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

export const drawHeading = (context: BoxContext, heading: Heading, line: Rect): void => {
  const { sheet, cluster } = context
  const troubles = troublesIn(cluster, heading.region)
  const title = titleOf(context, heading.region, troubles).map((span) => ({ x: line.x, span }))
  const { separate, counted } = nodeLabelsOf(context, heading, troubles)
  const fits = (label: Label) => label.x + widthOf(label) <= line.x + line.width
  const preferred = withoutOverlaps([...title, ...separate], line)
  const labels = preferred.every(fits) ? preferred : withoutOverlaps([...title, ...counted], line).filter(fits)
  drawRule(sheet, labels, line, heading.isBelowPartition)
  for (const { x, span } of labels) sheet.write(x, line.y, [span])
  sheet.targets.push({ ...line, node: heading.region })
}
