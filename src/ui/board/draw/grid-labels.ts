/**
 * The names and badges of a grid. Each stays within the width of its own box, so that it covers no corner and no wire.
 *
 *     us-east  SLOW    ╭ shards ────────╮
 *     New York         │s1  o4 o5       │
 *     to us-east       │s2◆ o3 o7       │
 *      ns1 DOWN        ╰────── s1a DOWN ╯
 */
import { assert, type Box, type TextSpan } from "#simulator/kit"
import type { LiveCluster } from "../observe/cluster.ts"
import { serversIn } from "../observe/members.ts"
import { badgeOf, colourOf } from "./badges.ts"
import { padded } from "./box.ts"
import { type BoxContext, cursor, isSelected } from "./context.ts"
import { Form, formFor, type MarkSheet, type Rect, widthOfSpans } from "./marks.ts"

type Label = readonly TextSpan[]

/** Nodes that have the same troubles. */
interface Group {
  readonly ids: readonly string[]
  readonly troubles: readonly string[]
  /** Whether its whole region is down. Its badge then fades, because it only repeats that of the region. */
  readonly isFaded?: boolean
}

/** Groups the nodes that have any trouble beyond the `known` ones. Those that are down come first. */
const groupsOf = (cluster: LiveCluster, nodes: readonly string[], known: readonly string[] = []): readonly Group[] => {
  const troubled = nodes
    .map((id) => ({ id, troubles: cluster.troublesOf(id).filter((each) => !known.includes(each)) }))
    .filter(({ troubles }) => troubles.length > 0)
  const groups = Array.from(Map.groupBy(troubled, ({ troubles }) => troubles.join()).values(), (alike) => {
    assert(alike[0] !== undefined, "a group has a member")
    return { ids: alike.map(({ id }) => id), troubles: alike[0].troubles }
  })
  return groups.sort((a, b) => Number(b.troubles.includes("DOWN")) - Number(a.troubles.includes("DOWN")))
}

/** A badge that has no names to drop can still drop words, as in `CLOCK` for `CLOCK SKEW`. */
const abbreviated = (group: Group): Group =>
  group.ids.length > 0 ? group : { ...group, troubles: group.troubles.map((each) => each.replace(/ .*/, "")) }

const badgeOfGroup = ({ troubles, isFaded }: Group, prefix: string): TextSpan => {
  const badge = badgeOf(troubles, prefix)
  return isFaded ? [badge[0], "dim", "bold"] : badge
}

/** The badges of some groups, from the most detailed to the shortest: `s1a s2a DOWN`, `2 DOWN`, `2 ✗` and `✗`. */
const alternativesOf = (groups: readonly Group[]): readonly { readonly label: Label; readonly form: number }[] => {
  const labelWith = (prefixOf: (ids: Group["ids"]) => string, all = groups): Label =>
    all.flatMap((group): Label => [[["", " ", " "]], badgeOfGroup(group, prefixOf(group.ids))]).slice(1)
  const namesOf = (ids: Group["ids"]) => ids.map((id) => `${id} `).join("")
  const named = labelWith(namesOf)
  const countOf = (ids: Group["ids"]) => (ids.length > 1 ? `${ids.length} ` : namesOf(ids))
  const counted = labelWith(countOf, groups.map(abbreviated))
  return [
    { label: named, form: Form.long },
    { label: named, form: Form.short },
    { label: counted, form: Form.short },
    { label: counted, form: Form.shortest },
    { label: labelWith(() => ""), form: Form.shortest },
  ]
}

/** The most detailed badges that fit in `room` cells. */
const badgesIn = (groups: readonly Group[], room: number) =>
  alternativesOf(groups).find(({ label, form }) => widthOfSpans(label, form) <= room)

const fitsInWords = (groups: readonly Group[], room: number): boolean =>
  (badgesIn(groups, room)?.form ?? Form.shortest) < Form.shortest

/** Draws a name on the left of a line, and badges on its right. */
const drawLabels = (sheet: MarkSheet, name: Label, groups: readonly Group[], { x, y, width }: Rect): void => {
  const { label, form } = badgesIn(groups, width - widthOfSpans(name)) ?? { label: [], form: Form.long }
  const room = width - widthOfSpans(label, form)
  sheet.line(x, y, room, name)
  sheet.write(x + room, y, label, form)
}

const selectionOf = (context: BoxContext, nodes: readonly string[]): Label =>
  nodes
    .filter((id) => isSelected(context, id))
    .flatMap(
      (id): Label => [
        [[` ${cursor} `, `${cursor} `, cursor], "mark", "bold"],
        [[`${id} `, id], "strong", "bold"],
      ],
    )

/** The badge of the selected node does not repeat the name beside it. */
const besideSelection = (context: BoxContext, groups: readonly Group[]): readonly Group[] =>
  groups.map((each) => (each.ids.every((id) => isSelected(context, id)) ? { ...each, ids: [] } : each))

/** Draws the title and the badges of a box between its corners. It has no `lower` line if a row lies on that border. */
export const drawBorderLabels = (context: BoxContext, box: Box, upper: Rect, lower: Rect | undefined): void => {
  const { sheet, cluster } = context
  const nodes = cluster.nodesOf(box)
  const region = nodes[0] && cluster.members.get(nodes[0])?.region
  const isFaded = region !== undefined && troublesIn(cluster, region).includes("DOWN")
  // A badge without names is about the whole box.
  const groups = groupsOf(cluster, nodes).map((each) =>
    each.ids.length < nodes.length ? each : { ...each, ids: [], isFaded },
  )
  const [worst, ...others] = groups
  const isDown = worst?.ids.length === 0 && worst.troubles.includes("DOWN")
  const selection = selectionOf(context, nodes)
  const title: Label =
    selection.length > 0 ? selection : [[padded(box.title ?? box.id), isDown ? "dim" : "strong", "bold"]]

  if (worst === undefined) drawLabels(sheet, title, [], upper)
  else if (lower === undefined) {
    // The title gives way to a badge, but the selection does not.
    const hasRoom = fitsInWords(groups, upper.width - widthOfSpans(title, Form.long))
    drawLabels(sheet, hasRoom ? title : selection, besideSelection(context, groups), upper)
  } else if (fitsInWords(groups, lower.width) || worst.ids.length === 0) {
    drawLabels(sheet, title, [], upper)
    drawLabels(sheet, [], groups, lower)
  } else if (others.length > 0) {
    drawLabels(sheet, selection, [worst], upper)
    drawLabels(sheet, [], others, lower)
  } else {
    // The upper border says which nodes are in trouble, and the lower one has the word for their sign.
    drawLabels(sheet, selection, groups, upper)
    drawLabels(sheet, [], [{ ...worst, ids: [] }], lower)
  }
}

/** The troubles that all servers of a region have. */
export const troublesIn = (cluster: LiveCluster, region: string): readonly string[] =>
  cluster.sharedTroublesOf(serversIn(cluster.members, region))

/** Draws the selection and the badges of a box without a border, except those of its whole region. Returns whether it has any. */
export const drawBareLabels = (context: BoxContext, box: Box, region: string, line: Rect): boolean => {
  const { sheet, cluster } = context
  const nodes = cluster.nodesOf(box)
  const servers = serversIn(cluster.members, region)
  const { inside = [], outside = [] } = Object.groupBy(nodes, (id) => (servers.includes(id) ? "inside" : "outside"))
  const groups = [...groupsOf(cluster, inside, troublesIn(cluster, region)), ...groupsOf(cluster, outside)]
  const selection = selectionOf(context, nodes)
  drawLabels(sheet, selection, besideSelection(context, groups), line)
  return selection.length + groups.length > 0
}

/** Draws the name of a region, with a badge if all its servers have the same trouble. */
export const drawRegionName = ({ sheet, cluster, selected }: BoxContext, region: string, line: Rect): void => {
  const troubles = troublesIn(cluster, region)
  const [worst] = troubles
  const colour = worst === undefined ? "strong" : colourOf(worst)
  const mark: TextSpan = [region === selected ? `${cursor} ` : "", "mark", "bold"]
  const name: Label = [mark, [region, colour, "bold"]]
  const label: Label = worst === undefined ? name : [...name, [" "], badgeOf(troubles)]
  sheet.line(line.x, line.y, line.width, formFor(label, line.width) === undefined ? name : label)
  sheet.targets.push({ ...line, node: region })
}
