/** The menus of faults, links and intercepted messages. They are generated from the table of faults, so a new kind appears by itself. */
import { assert } from "#simulator/kit"
import { checkFault, formatDuration, formatFaultTarget, nameOfFault, targetsOf } from "#simulator/run"
import { allKinds, type FaultKind, type FaultUnit, faultShape, untimedModesOf } from "#simulator/world"
import type { FaultRequest } from "../../session/session.ts"
import type { Commands } from "../commands.ts"
import { type Menu, type MenuRow, submenu } from "./overlays.ts"

/** The option that a number of presses of → selects. It wraps around in both directions. */
const turned = <A>(options: readonly A[], turns: number): A => {
  const option = options.at(turns % options.length)
  assert(option !== undefined, "a row has an option")
  return option
}

interface FaultRow extends MenuRow {
  readonly kind: FaultKind
  readonly act: () => void
}

/** A node or client, or a link from it. */
export interface MenuTarget {
  readonly id: string
  readonly client: boolean
  readonly region: string
  readonly to?: string
}

/** The keys of the kinds of fault, shared by the bindings and the menus. A kind needs none. `q` closes a menu. */
export const faultKeys: Readonly<Partial<Record<FaultKind, string>>> = {
  latency: "l",
  loss: "o",
  duplicate: "d",
  reorder: "r",
  corrupt: "t",
  cut: "u",
  partition: "p",
  isolate: "c",
  clog: "L",
  swizzle: "n",
  reset: "e",
  // Single-message faults reuse the keys of the corresponding link faults.
  drop: "o",
  late: "l",
  twice: "d",
  crash: "x",
  bounce: "b",
  kill: "X",
  pause: "z",
  stop: "S",
  upgrade: "R",
  "slow-cpu": "w",
  evict: "E",
  promote: "P",
  wipe: "W",
  lie: "y",
  rot: "f",
  misdirect: "M",
  full: "F",
  slow: "s",
  stall: "T",
  skew: "k",
  drift: "K",
  jump: "J",
  power: "g",
  sever: "C",
  degrade: "D",
}

/** The faults that the menu offers first, for a node and for a link. */
const commonFaults: readonly FaultKind[] = [
  "crash",
  "isolate",
  "pause",
  "partition",
  "latency",
  "loss",
  "slow",
  "power",
]

/** The selectable strengths of a fault for each unit. The first is the default. */
const strengthsByUnit: Readonly<Record<FaultUnit, readonly number[]>> = {
  none: [],
  micros: [200_000, 20_000, 1_000_000],
  "signed micros": [500_000, -500_000, 60_000_000],
  permille: [300, 100, 900],
  factor: [20, 5, 100],
  ppm: [10_000, -10_000, 100_000],
}

/** The selectable durations of a fault that moves from node to node, in microseconds. */
const durations = [5_000_000, 15_000_000]

type Variant = Pick<FaultRequest, "value" | "mode">

const strengthsOf = (kind: FaultKind): readonly Variant[] => {
  const { unit, scheduled } = faultShape(kind)
  const values = scheduled ? durations : strengthsByUnit[unit]
  return values.length === 0 ? [{}] : values.map((value) => ({ value }))
}

/** Returns all combinations of strength and mode for a fault kind, default first. */
const variants = (kind: FaultKind): readonly Variant[] => {
  const strengths = strengthsOf(kind)
  // The first mode is the default, which a fault does not name.
  const otherModes = untimedModesOf(kind).slice(1)
  return [...strengths, ...otherModes.flatMap((mode) => strengths.map((strength) => ({ ...strength, mode })))]
}

/**
 * Returns the target string of a fault kind for a node or link, or undefined if the kind does not apply to it. A multi-node fault
 * targets all `nodes`.
 */
const faultTargetOf = (
  kind: FaultKind,
  { id, client, region, to }: MenuTarget,
  nodes: readonly string[],
): string | undefined => {
  const { targetKind, family } = faultShape(kind)
  if (targetKind === "link") return `${id}->${to ?? "*"}`
  if (to !== undefined) return undefined
  if (client) return targetKind === "node" && family === "network" ? id : undefined
  const others = nodes.filter((other) => other !== id)
  switch (targetKind) {
    case "node":
      return id
    case "nodes":
      return "*"
    case "region":
      return region
    case "groups":
      return others.length > 0 ? `${id}|${others.join("+")}` : undefined
    default:
      return undefined
  }
}

/** The row that injects a fault, or heals it if it is active. */
const faultRow = ({ faultActions, options }: Commands, request: FaultRequest): FaultRow => {
  const { kind, target } = request
  const { description } = faultShape(kind)
  const names = { kind, label: nameOfFault(kind), key: faultKeys[kind] }
  const note = formatFaultTarget(request)
  const active = faultActions.healable.find((fault) => fault.kind === kind && fault.target === target)
  if (active === undefined) {
    const isAllowed = options.whyForbidden?.(kind) === undefined
    return { ...names, description, note: isAllowed ? note : "not allowed", act: () => faultActions.inject(request) }
  }
  return {
    ...names,
    description: `heal: ${description}`,
    note: `${note} on`,
    act: () => faultActions.heal([active.id]),
  }
}

/** Returns the row of every fault that applies to a target, the common ones first. `turnsOf` selects the variant of each row. */
export const faultRows = (
  controller: Commands,
  selected: MenuTarget,
  turnsOf: (label: string) => number = () => 0,
): readonly FaultRow[] => {
  const { session, focus } = controller
  const targets = targetsOf(session.scenario, session.run.input)
  return [...new Set([...commonFaults, ...allKinds])].flatMap((kind) => {
    if (focus.region !== undefined && faultShape(kind).targetKind !== "region") return []
    const target = faultTargetOf(kind, selected, targets.nodes)
    if (target === undefined) return []
    // The modes of a crash describe a simulated disk, which a real server lacks.
    const hasModes = !(targets.diskless.includes(target) && faultShape(kind).process === "ended")
    const request = {
      kind,
      target,
      ...turned(hasModes ? variants(kind) : strengthsOf(kind), turnsOf(nameOfFault(kind))),
    }
    const isValid = checkFault({ ...request, id: "f", at: 0 }, targets) === undefined
    return isValid ? faultRow(controller, request) : []
  })
}

const faultHint = "↑↓ select · ←→ strength · / filter · enter inject · esc close"

/** The faults of the selected node: the common ones, or all. It starts at the first that a lesson allows, or else at "more". */
export const faultMenu = (controller: Commands, showsAll = false): Menu => {
  const { whyForbidden } = controller.options
  const rowsOf = (turnsOf?: (label: string) => number, isFiltered = false): readonly (FaultRow | MenuRow)[] => {
    const rows = faultRows(controller, controller.node, turnsOf)
    if (showsAll || isFiltered || controller.focus.region !== undefined) return rows
    const common = rows.filter(({ kind }) => commonFaults.includes(kind))
    const more = submenu(controller, "more", `show all ${rows.length} faults`, () => faultMenu(controller, true))
    const links = submenu(controller, "link", "disturb or intercept one link", () => linkMenu(controller))
    return [...common, { ...more, key: "m" }, { ...links, key: "i" }]
  }
  return {
    title: `faults for ${controller.focus.region ?? controller.node.id}`,
    hint: faultHint,
    rows: rowsOf,
    selects: rowsOf().findIndex((row) => !("kind" in row) || whyForbidden?.(row.kind) === undefined),
  }
}

/** The links from the selected node. Each leads to its faults. */
const linkMenu = (controller: Commands): Menu => {
  const { node, session, faultActions } = controller
  const faultsTo = (to: string): Menu => ({
    title: `faults for ${node.id}→${to}`,
    hint: faultHint,
    rows: (turnsOf) => [
      {
        label: "intercept",
        key: "i",
        description: "stop at each message, to deliver, delay, duplicate or drop it",
        act: () => faultActions.intercept(node.id, to),
      },
      ...faultRows(controller, { ...node, to }, turnsOf),
    ],
  })
  const others = session.view.cast.filter(({ id }) => id !== node.id)
  return {
    title: `links from ${node.id}`,
    hint: "↑↓ select · / filter · enter choose a fault · esc close",
    rows: () => others.map(({ id, role }) => submenu(controller, id, role, () => faultsTo(id))),
  }
}

/** The options for an intercepted message, which `title` describes. */
export const deliveryMenu = ({ faultActions }: Commands, title: string, target: string): Menu => ({
  title,
  hint: "choose an action · ←→ delay · esc decide later",
  rows: (turnsOf) => {
    const delay = turned(strengthsByUnit.micros, turnsOf("delay"))
    const row = (
      label: string,
      key: string | undefined,
      description: string,
      request: Omit<FaultRequest, "target">,
    ): MenuRow => ({
      label,
      key,
      description,
      act: () => faultActions.decide({ ...request, target }),
    })
    return [
      row("deliver", "a", "the message arrives normally", { kind: "late", value: 0 }),
      row("delay", faultKeys.late, `the message arrives ${formatDuration(delay)} late`, { kind: "late", value: delay }),
      row("duplicate", faultKeys.twice, "the message arrives twice", { kind: "twice" }),
      row("drop", faultKeys.drop, "the message is lost", { kind: "drop" }),
      {
        label: "stop",
        key: "e",
        description: "deliver all and stop intercepting",
        act: () => faultActions.stopIntercepting(),
      },
    ]
  },
})
