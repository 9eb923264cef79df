/** Paints an input as a timeline. Each node has a lane with its faults, and each client has a lane with its calls. */

import {
  allFaultsOf,
  formatDuration,
  type Input,
  isPermanentLoss,
  nameOfFault,
  type ResolvedSetup,
  resolveSetup,
  type Scenario,
} from "#simulator/run"
import { clamp } from "#simulator/util"
import { endOf, type Fault, type FaultFamily, faultShape, groupsOf, linkEnds } from "#simulator/world"
import { labelWith } from "#ui/board"
import { timeTicks } from "../diagrams/time-axis.ts"
import { type Canvas, columnsOf } from "../terminal/canvas.ts"
import { glyphs } from "../terminal/glyphs.ts"
import type { ColourRole } from "../terminal/theme.ts"
import { formatCall, formatFault, missingIn } from "./captions.ts"

interface Timeline {
  readonly scenario: Scenario
  readonly input: Input
  /** An earlier input. What `input` lacks of it is shown as removed. */
  readonly fading: Input | undefined
  /** In microseconds. */
  readonly violatedAt: number | undefined
  /** Whether the input is the result of shrinking. */
  readonly isCounterexample?: boolean
}

/** One lane, and the nodes or clients that share it. */
interface Lane {
  readonly name: string
  readonly ids: readonly string[]
}

/** A call or a fault on a lane, from its first column to its last. The first of its `labels` that fits is shown. */
interface Item {
  readonly from: number
  readonly to: number
  readonly glyphs: readonly [first: string, rest: string]
  readonly colour: ColourRole
  readonly labels: readonly string[]
}

const colours: Readonly<Record<FaultFamily, ColourRole>> = {
  node: "bad",
  region: "bad",
  network: "warn",
  disk: "info",
  clock: "hue5",
}

/** With more calls or faults than this, their full labels would hide the pattern. */
const few = 8

/** Where a fault is drawn: on its targets, on the smaller side of a partition, or on the sender. `*` is the whole cluster. */
const placesOf = ({ kind, target }: Fault, nodes: ResolvedSetup["nodes"]): readonly string[] => {
  const { targetKind } = faultShape(kind)
  if (targetKind === "region") {
    const inRegion = nodes.filter(({ region }) => region === target).map(({ id }) => id)
    return inRegion.length > 0 ? inRegion : ["*"]
  }
  if (targetKind === "groups") return groupsOf(target)?.toSorted((a, b) => a.length - b.length)[0] ?? []
  const ends = linkEnds(target)
  return ends === undefined ? target.split("+") : [ends.find((end) => end !== "*") ?? "*"]
}

/** With more nodes than this, the outage of one region would look like many faults. */
const manyNodes = 12

/** Each client has a lane, but those in a place that the board names share one. */
const clientLanesOf = ({ system }: Scenario, clients: ResolvedSetup["clients"]): readonly Lane[] =>
  Array.from(
    Map.groupBy(clients, ({ id, region }) => system.namesOnBoard?.get(region) ?? id),
    ([name, own]) => ({ name, ids: [...new Set(own.map(({ id }) => id))] }),
  )

/** The clients' lanes in `room` rows. Idle clients lose theirs first, because one call can hide another on a shared lane. */
const fitClients = (clients: readonly Lane[], busy: readonly string[], room: number): readonly Lane[] => {
  const active = clients.filter(({ ids }) => ids.some((id) => busy.includes(id)))
  if (active.length <= Math.max(1, room)) return active
  const ids = clients.flatMap((lane) => lane.ids)
  return [{ name: `${ids.length} clients`, ids }]
}

/** At most `rows` lanes. If space is short, the idle nodes share one lane, then the clients do, and then the nodes with the fewest faults. */
const lanesOf = (
  nodes: readonly string[],
  clients: readonly Lane[],
  faulty: readonly string[],
  calling: readonly string[],
  rows: number,
) => {
  const own = (id: string): Lane => ({ name: id === "*" ? "all" : id, ids: [id] })
  const isCrowded = nodes.length + clients.length > rows
  const leastNodeLanes = Math.min(nodes.length, nodes.filter((id) => faulty.includes(id)).length + 1)
  const callers = isCrowded ? fitClients(clients, [...faulty, ...calling], rows - leastNodeLanes) : clients
  const room = rows - callers.length
  if (nodes.length <= room) return { servers: nodes.map(own), callers }
  const faultsOn = (id: string) => (id === "*" ? faulty.length + 1 : faulty.filter((each) => each === id).length)
  const rest = nodes.toSorted((a, b) => faultsOn(b) - faultsOn(a)).slice(room - 1)
  const shown = nodes.filter((id) => !rest.includes(id)).map(own)
  return { servers: [...shown, { name: `${rest.length} others`, ids: rest }], callers }
}

/** Paints a lane's items. Overlapping ones go to its further rows, or else on top of longer ones. A label never covers another item. */
const paintItems = (canvas: Canvas, items: readonly Item[]): void => {
  const owners = Array.from({ length: canvas.height }, () => new Array<Item | "text" | undefined>(canvas.width))
  const isAll = (y: number, from: number, to: number, owner?: Item) =>
    from >= 0 && to < canvas.width && Array.from(owners[y]?.slice(from, to + 1) ?? []).every((each) => each === owner)
  const placed: (readonly [item: Item, y: number])[] = []
  const reach = ({ from, to, labels: [label] }: Item) =>
    label === undefined || to - from > columnsOf(label) + 3 ? to : to + columnsOf(label) + 2
  for (const item of items.toSorted((a, b) => b.to - b.from - (a.to - a.from))) {
    const { from, to, glyphs, colour, labels } = item
    const clashes = owners.map(
      (_, y) => placed.filter(([other, row]) => row === y && other.from <= reach(item) && from <= reach(other)).length,
    )
    const y = labels.length === 0 ? 0 : clashes.indexOf(Math.min(...clashes))
    canvas.text(from, y, glyphs[0] + glyphs[1].repeat(to - from), colour)
    owners[y]?.fill(item, from, to + 1)
    placed.push([item, y])
  }
  const written = new Set<string>()
  for (const [item, y] of placed) {
    for (const text of item.labels.map((label) => ` ${label} `)) {
      // A run may have dozens of late messages. One label for each lane is enough.
      if (items.length > few && item.from === item.to && written.has(text)) break
      const width = columnsOf(text)
      const inside = Array.from({ length: Math.max(0, item.to - item.from - width) }, (_, nth) => item.from + 1 + nth)
      const x =
        inside.find((x) => isAll(y, x, x + width - 1, item)) ??
        [item.to + 1, item.from - width].find((x) => isAll(y, x, x + width - 1))
      if (x === undefined) continue
      canvas.text(x, y, text, item.colour)
      written.add(text)
      owners[y]?.fill("text", x, x + width)
      break
    }
  }
}

/** The last row of the canvas is the time axis. */
export const paintTimeline = (
  canvas: Canvas,
  { scenario, input, fading = input, violatedAt, isCounterexample }: Timeline,
): void => {
  const setups = [fading, input].map((each) => resolveSetup(scenario, each))
  const nodes = setups.flatMap((each) => each.nodes)
  const clients = setups.flatMap((each) => each.clients)
  const calls = [...missingIn(input.operations, fading.operations), ...input.operations]
  const rows = canvas.height - 1
  const kept = allFaultsOf(scenario, input)
  const all = [...missingIn(kept, allFaultsOf(scenario, fading)), ...kept]
  const regions = [...new Set(nodes.map(({ region }) => region))]
  // If the nodes are many or do not fit, and every fault hits a whole region, each region has one lane.
  const isByRegion =
    regions.length > 1 &&
    setups.some((each) => each.nodes.length > manyNodes || each.nodes.length >= rows) &&
    all.every(({ target }) => regions.includes(target))
  const faults = all.map((fault) => {
    const { calmAt } = kept.includes(fault) ? input : fading
    const end = clamp(endOf(fault, calmAt), fault.at, calmAt)
    return { fault, end, ids: isByRegion ? [fault.target] : placesOf(fault, nodes) }
  })
  const faulty = faults.flatMap(({ ids }) => ids)
  const callerIds = [...new Set(clients.map(({ id }) => id))]
  const serverIds = isByRegion
    ? regions
    : [...new Set([...nodes.map(({ id }) => id), ...faulty])].filter((id) => !callerIds.includes(id))
  const calling = calls.map(({ client }) => client)
  const fitting = lanesOf(serverIds, clientLanesOf(scenario, clients), faulty, calling, rows)
  // Empty lanes keep the picture still while the input changes. A counterexample shows only what it needs.
  const isShown = ({ ids }: Lane) => !isCounterexample || ids.some((id) => faulty.includes(id) || calling.includes(id))
  const [servers, callers] = [fitting.servers.filter(isShown), fitting.callers.filter(isShown)]
  const lanes = [...servers, ...callers]

  const busyUntil = Math.max(0, ...calls.map(({ at }) => at), ...faults.map(({ end }) => end))
  // A liveness violation comes long after the last fault. Showing that wait would squeeze the input into a few columns.
  const isLate = violatedAt !== undefined && busyUntil > 0 && violatedAt > busyUntil * 8
  const span = Math.max(1000, busyUntil, isLate ? busyUntil * 1.5 : (violatedAt ?? input.calmAt)) * 1.05
  const titleOf = ({ name }: Lane) => labelWith(scenario.system.namesOnBoard, name)
  const left = Math.min(22, Math.max(4, ...lanes.map(titleOf).map(columnsOf))) + 1
  const width = canvas.width - left
  const columnOf = (at: number) => Math.min(width - 1, Math.floor((at / span) * width))

  /** Calls in one column share a mark and its label, or the last would hide the others. */
  const callItemsOf = (own: Input["operations"]): readonly Item[] =>
    [false, true].flatMap((isKept) => {
      const alike = own.filter((call) => input.operations.includes(call) === isKept)
      const byColumn = Map.groupBy(alike, ({ at }) => columnOf(at))
      return Array.from(byColumn, ([x, group]): Item => {
        const names = calls.length > few ? [] : group.map((call) => formatCall(scenario, isKept ? input : fading, call))
        const labels = names.length > 1 ? [names.join(", "), `${names.length} calls`] : names
        return { from: x, to: x, glyphs: [isKept ? glyphs.alive : "×", ""], colour: isKept ? "accent" : "dim", labels }
      })
    })

  const itemsOn = ({ ids }: Lane): readonly Item[] => [
    ...faults
      .filter((each) => each.ids.some((id) => ids.includes(id)))
      .map(({ fault, end }): Item => {
        const labels = [...(faults.length > few ? [] : [formatFault(scenario, fault)]), nameOfFault(fault.kind)]
        const item = { from: columnOf(fault.at), to: columnOf(isPermanentLoss(fault) ? span : end), labels }
        return kept.includes(fault)
          ? { ...item, glyphs: [glyphs.fault, glyphs.full], colour: colours[faultShape(fault.kind).family] }
          : { ...item, glyphs: ["×", "╌"], colour: "dim" }
      }),
    ...callItemsOf(calls.filter(({ client }) => ids.includes(client))),
  ]

  const violation = violatedAt === undefined ? undefined : left + columnOf(violatedAt)
  const callerHeight = Math.min(3, Math.floor(rows / lanes.length))
  const serverHeight = Math.min(4, Math.floor((rows - callers.length * callerHeight) / Math.max(1, servers.length)))
  const used = servers.length * serverHeight + callers.length * callerHeight
  let y = Math.ceil((rows - used) / 2)
  const line = violation === undefined || isLate ? undefined : { x: violation, y: 0, width: 1, height: rows }
  if (line !== undefined) canvas.fill(line, "│", "bad")
  for (const lane of lanes) {
    const height = servers.includes(lane) ? serverHeight : callerHeight
    canvas.text(0, y, titleOf(lane), lane.name === lane.ids[0] ? "strong" : "dim", left - 1)
    canvas.fill({ x: left, y, width, height: 1 }, canvas.isColourless ? glyphs.between : glyphs.empty, "faint")
    if (line !== undefined) canvas.put(line.x, y, "│", "bad")
    paintItems(canvas.within({ x: left, y, width, height }), itemsOn(lane))
    y += height
  }

  canvas.fill({ x: 0, y: rows, width: canvas.width, height: 1 }, glyphs.empty, "border")
  const mark = violatedAt === undefined ? "" : ` ${formatDuration(violatedAt)} ${isLate ? "→ ✗" : "✗"} `
  const markAt = Math.max(0, Math.min(canvas.width, (violation ?? canvas.width) + 2) - columnsOf(mark))
  for (const { at, text } of timeTicks({ from: 0, to: span / 1e6 }, width / 12)) {
    const [x, length] = [left + columnOf(at * 1e6) - 1, text.length + 2]
    const isClear = x + length <= markAt || (x >= markAt + columnsOf(mark) && x + length <= canvas.width)
    if (isClear) canvas.text(x, rows, ` ${text} `, "dim")
  }
  canvas.text(markAt, rows, mark, "bad")
}
