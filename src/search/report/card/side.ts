/**
 * How either side of a default card selects its rows. The candidates are the rows of a slice, ranked by their distance from its end. A side
 * names the rows that it requires, and the other candidates fill the remaining room: the nearest first, and of those the latest. A row is
 * left out if its nodes would need too many lanes.
 */

import { Kind } from "#simulator/kernel"
import { describeFault, type Tone } from "#simulator/run"
import { nameOfFault } from "#simulator/world"
import { countingOnce, type ReportRow, rowOf, rowsOfSteps } from "../analysis/diagram-rows.ts"
import type { ViolatedInvariant } from "../analysis/happened-before.ts"
import { nodesNamedIn } from "../analysis/nodes.ts"
import { type RankedStep, selectSteps } from "../analysis/row-selection.ts"
import type { Slice } from "../analysis/slice.ts"
import type { Analysis } from "./analysis.ts"
import type { DefaultStep } from "./default-steps.ts"
import type { Traced } from "./rerunner.ts"

export const maxRows = 24
export const maxLanes = 6
/** A card has less room than a report, so rows that are further away in the slice are background, unless they belong to a subject. */
const maxRank = 3

/** A row, with the number of the step that it shows, and a tone that replaces that of its kind. */
export type CardRow = ReportRow & {
  readonly step?: number
  readonly tone?: Tone
  /** The entry for which the row was selected, if the row is at an earlier repeat of it. */
  readonly selectedFor?: number
}

export interface SideRows {
  readonly rows: readonly CardRow[]
  /** The ids of the nodes that get a lane. */
  readonly lanes: ReadonlySet<string>
}

/** The nodes whose lanes a row needs. A row across all lanes needs none. */
export const nodesOf = ({ node, from = node }: ReportRow): readonly string[] =>
  [node, from].filter((each) => each !== "")

/** The nodes that the sentences of a card name, apart from those about its causes. */
export const namedNodes = ({ problem, violated }: Analysis, steps: readonly DefaultStep[]): readonly string[] => {
  const sentences = steps.filter(({ kind }) => kind !== "cause").map(({ text }) => text)
  const text = [violated.violation.because, ...sentences].join(" ")
  return [...new Set(nodesNamedIn(problem.result, text))]
}

/** The start or the end of a fault names its target, and needs no lane. It is drawn in the lane of its node if there is one. */
const withFaultAcrossLanes = ({ result }: Traced, row: ReportRow): ReportRow => {
  const { kind, value } = result.trace.entry(row.entry)
  const isStartOrEnd = row.drawn === "fault" && (kind === Kind.fault || kind === Kind.heal)
  if (!isStartOrEnd || row.node === "") return row
  return { ...row, node: "", text: row.text.replace(nameOfFault(value.kind), describeFault(value)) }
}

/**
 * Moves a step to the first of its repeats. At a later time, "ok (19 times)" would suggest that the first success came only then.
 * A step that `keepsTime` stays, and leaves only the earlier repeats to a row at the first.
 */
const atFirstRepeat = (step: RankedStep, keepsTime: boolean): readonly RankedStep[] => {
  const { entry, rank, repeats = [] } = step
  const [first, ...earlier] = repeats.filter(({ index }) => index < entry.index).sort((a, b) => a.index - b.index)
  if (first === undefined) return [step]
  const later = repeats.filter(({ index }) => index > entry.index)
  if (!keepsTime) return [{ entry: first, rank, repeats: [...earlier, entry, ...later] }]
  return [
    { entry: first, rank, repeats: earlier },
    { entry, rank, repeats: later },
  ]
}

/** The entry whose row shows a step: its own, or the delivery or the drop of the message that it sends. */
const drawnEntryOf = (slice: Slice, { entry, kind }: Pick<DefaultStep, "entry" | "kind">): number =>
  kind === "event" ? slice.steps.drawnAt(entry) : entry

/** The rows of the nearest steps of a slice. A row that counts repeats has the time of the first, and a `numbered` step has its own. */
const nearestRows = (
  { result }: Traced,
  violated: ViolatedInvariant,
  slice: Slice,
  numbered: readonly DefaultStep[],
): readonly CardRow[] => {
  const numberedEntries = new Set(numbered.map((step) => drawnEntryOf(slice, step)))
  const nearest = countingOnce(selectSteps(result, slice, violated.violation.at, { rows: maxRows, lanes: maxLanes }))
  const selectedFor = new Map<number, number>()
  const steps = nearest.flatMap((step) => {
    const { index } = step.entry
    const keepsTime = numberedEntries.has(index)
    const moved = atFirstRepeat(step, keepsTime)
    if (!keepsTime) for (const { entry } of moved) if (entry.index !== index) selectedFor.set(entry.index, index)
    return moved
  })
  return rowsOfSteps(result, violated, slice, steps).map((row) => {
    const entry = selectedFor.get(row.entry)
    return entry === undefined ? row : { ...row, selectedFor: entry }
  })
}

/** The rows of a slice from which a side can select, in the order of time. The last one is the verdict. */
export const candidateRows = (
  run: Traced,
  violated: ViolatedInvariant,
  slice: Slice,
  subjects: Analysis["subjects"],
  numbered: readonly DefaultStep[] = [],
): readonly CardRow[] => {
  const isOfSubject = ({ entry }: ReportRow) => subjects.some(({ id }) => id === run.operationAt(entry))
  const isRoutine = ({ drawn, entry }: ReportRow) => drawn === "did" && slice.isRoutine?.(run.result.trace.entry(entry))
  const rankOf = (row: ReportRow): number => {
    // A counterexample begins with its calls.
    if (row.drawn === "called" && isOfSubject(row)) return 0
    // A routine event has a row only as a turning point, and must not take the lane of another.
    return isRoutine(row) ? maxRank + 1 : row.rank
  }
  return nearestRows(run, violated, slice, numbered)
    .filter((row) => row.drawn !== "leaves")
    .filter((row) => row.rank <= maxRank || isOfSubject(row))
    .map((row) => ({ ...withFaultAcrossLanes(run, row), rank: rankOf(row) }))
}

/** One entry can have three rows: its event, the flawed call after it, and the verdict. Whether a row is the one that shows a kind of step. */
const showsKind = ({ drawn }: ReportRow, kind: DefaultStep["kind"]): boolean => {
  if (kind === "flaw") return drawn === "flaw"
  if (kind === "deadline") return drawn === "broken"
  return drawn !== "flaw" && drawn !== "broken"
}

/** The row of a step. It is a new row if no candidate shows it. */
export const rowOfStep = (
  { result }: Traced,
  slice: Slice,
  candidates: readonly CardRow[],
  step: Pick<DefaultStep, "entry" | "kind">,
): ReportRow => {
  const entry = result.trace.entry(drawnEntryOf(slice, step))
  const isOfEntry = (row: CardRow) => row.entry === entry.index || row.selectedFor === entry.index
  const candidate = candidates.find((row) => isOfEntry(row) && showsKind(row, step.kind))
  if (candidate !== undefined) return candidate
  const row = rowOf(result, slice, { entry, rank: 0 })
  return entry.kind === Kind.fault ? { ...row, node: "", text: describeFault(entry.value) } : row
}

/** Selects the rows that fit, the `required` ones before all other candidates. Their nodes are added to `givenLanes` while there is room. */
export const selectRows = (
  candidates: readonly CardRow[],
  required: readonly CardRow[],
  givenLanes: Iterable<string>,
): SideRows => {
  const priorityOf = (row: CardRow) => (required.includes(row) ? -1 : row.rank)
  const all = [...new Set([...candidates, ...required])]
  const byPriority = all.sort((a, b) => priorityOf(a) - priorityOf(b) || b.entry - a.entry)

  const rows: CardRow[] = []
  let lanes = new Set(givenLanes)
  for (const row of byPriority) {
    if (rows.length === maxRows) break
    const needed = new Set([...lanes, ...nodesOf(row)])
    // The steps of the failing side may have exceeded the limit already.
    if (needed.size > Math.max(maxLanes, lanes.size)) continue
    lanes = needed
    rows.push(row)
  }
  return { rows, lanes }
}
