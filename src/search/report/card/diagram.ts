/**
 * Turns the rows of one side of a default card into a sequence diagram. The rows are in the order of the trace, and the lanes in that of
 * the nodes. A row's tone follows from its kind, unless its side has set one. Each fault that lasts during the rows is a band behind them.
 */

import { zip } from "effect/Array"
import { type SequenceRow, type SequenceView, type Tone, toSeconds } from "#simulator/run"
import { type Fault, faultShape, Kind, targetsOneMessage } from "#simulator/world"
import { withoutId } from "./default-steps.ts"
import type { Traced } from "./rerunner.ts"
import type { CardRow, SideRows } from "./side.ts"

type Actors = SequenceView["actors"]

const tones: Partial<Record<CardRow["drawn"], Tone>> = {
  dies: "warn",
  waits: "warn",
  down: "warn",
  fault: "warn",
  flaw: "warn",
  broken: "bad",
}

/** The rows of one entry are its event, then the flawed call, and then the verdict. */
const placeInEntry = ({ drawn }: CardRow): number => {
  if (drawn === "broken") return 2
  return drawn === "flaw" ? 1 : 0
}

const inOrder = (rows: readonly CardRow[]): readonly CardRow[] =>
  rows.toSorted((a, b) => a.entry - b.entry || placeInEntry(a) - placeInEntry(b))

/** Whether a message arrives late or twice. */
const isDisturbed = ({ drawn, reason }: CardRow): boolean => drawn === "arrives" && reason !== undefined

const toneOf = (row: CardRow): Tone => {
  if (row.tone !== undefined) return row.tone
  if (isDisturbed(row)) return "warn"
  return tones[row.drawn] ?? "plain"
}

const textOf = (run: Traced, row: CardRow): string => {
  const text = withoutId(run, row.entry, row.text)
  if (row.drawn === "returned") return `→ ${text}`
  return isDisturbed(row) ? `${row.reason}: ${text}` : text
}

/** A row can stand for several equal events. */
const labelOf = (run: Traced, row: CardRow): string =>
  row.more === undefined ? textOf(run, row) : `${textOf(run, row)} (${row.more + 1} times)`

/** The headings of the lanes. They have a role only if the name does not say it, as `prober1` does, and a region only if regions matter. */
const actorsOf = (run: Traced, lanes: SideRows["lanes"]): Actors => {
  const { world, scenario } = run.result
  const nodes = world.nodes.filter(({ id }) => lanes.has(id))
  const roles = Object.fromEntries(nodes.map(({ id, role }) => [id, id.startsWith(role) ? "" : role]))
  const regionOf = (nth: number) => (scenario.system.spansRegions ? nodes[nth]?.region : undefined)
  return run.actors(roles).map((actor, nth) => ({ ...actor, region: regionOf(nth) }))
}

/** The lane of a fault's node, if it has only one, and the diagram shows that node. */
const laneOfFault = ({ kind, target }: Pick<Fault, "kind" | "target">, actors: Actors): number | undefined => {
  const lane = actors.findIndex(({ name }) => name === target)
  return ["node", "nodes"].includes(faultShape(kind).targetKind) && lane >= 0 ? lane : undefined
}

const sequenceRowOf = (run: Traced, row: CardRow, actors: Actors): SequenceRow => {
  const { at, drawn, node, from = node, step, rank } = row
  // A row without a node goes across all lanes.
  const laneOf = (id: string) => (id === "" ? undefined : actors.findIndex(({ name }) => name === id))
  const { kind, value } = run.result.trace.entry(row.entry)
  const isFault = drawn === "fault" && (kind === Kind.fault || kind === Kind.heal)
  return {
    at: toSeconds(at),
    lane: isFault ? laneOfFault(value, actors) : undefined,
    from: laneOf(from),
    to: from === node ? undefined : laneOf(node),
    label: labelOf(run, row),
    tone: toneOf(row),
    isLost: drawn === "dies",
    isFlaw: drawn === "flaw",
    step,
    rank,
  }
}

/** The faults that overlap the rows. A fault of one message has no band, because that message shows it. */
const bandsOf = (run: Traced, rows: readonly SequenceRow[], actors: Actors): SequenceView["bands"] => {
  const [first, last] = [rows[0]?.at ?? 0, rows.at(-1)?.at ?? 0]
  return zip(run.bands(), run.result.input.faults)
    .filter(([{ from, to }, { kind }]) => from <= last && to >= first && !targetsOneMessage(kind))
    .map(([band, fault]) => ({ ...band, lane: laneOfFault(fault, actors) }))
}

export const diagramOf = (run: Traced, cardRows: SideRows["rows"], lanes: SideRows["lanes"]): SequenceView => {
  const actors = actorsOf(run, lanes)
  const rows = inOrder(cardRows).map((row) => sequenceRowOf(run, row, actors))
  return { kind: "sequence", actors, origin: 0, usesNames: true, rows, bands: bandsOf(run, rows, actors) }
}
