/**
 * The rows of the run with the fix. A slice starts from a violation, and this run has none. So these *key events* stand in for one:
 *
 * 1. The mechanism of the fix: the first fact of each type that the failing run never records.
 * 2. The differences: the first facts and the first message that the failing run lacks.
 * 3. The counterparts of the failing side's steps.
 * 4. The calls and the returns of the operations that the violation is about (its subjects).
 *
 * The key events get their rows first, with the decision that replaces the flawed call. Their slice fills the remaining room, and the
 * verdict comes last. The mechanism and the decision get a ✔.
 */

import { type Entry, Kind } from "#simulator/kernel"
import { spellDesign } from "#simulator/kit"
import { asReplay, conclusionOf, entryFormatter, mentionsOperation } from "#simulator/run"
import { deepEqual } from "#simulator/util"
import type { ReportRow } from "../analysis/diagram-rows.ts"
import type { ViolatedInvariant } from "../analysis/happened-before.ts"
import { nodeIdOf } from "../analysis/nodes.ts"
import { Slice } from "../analysis/slice.ts"
import type { Analysis } from "./analysis.ts"
import { type DefaultStep, entriesOf } from "./default-steps.ts"
import type { Traced } from "./rerunner.ts"
import { type CardRow, candidateRows, maxRows, namedNodes, rowOfStep, type SideRows, selectRows } from "./side.ts"

/** Only this many events of each run are compared, because that formats them. */
const maxActions = 5000
/** How many of the facts that the failing run lacks are key events. */
const maxNewFacts = 2
/** How many further events that mention a subject are added to the slice. */
const maxMentions = maxRows / 2

/** A fact or a delivery, with its label. The two runs are compared by their labels, because a fix shifts times. */
type Action = Entry & { readonly label: string }

/** The actions of both runs that can explain the fix. */
interface Comparison {
  readonly failing: readonly Action[]
  readonly passing: readonly Action[]
  /** The time of the passing run from which the fix can act, in microseconds: that of the flawed call, or else of the first step. */
  readonly since: number
  /** Whether an entry is a fact of a type that the failing run never records. */
  readonly isMechanism: (entry: Entry) => boolean
}

const tagOf = ({ value }: Entry): unknown => Object(value)._tag

/** The facts and the deliveries in which any of the `nodes` takes part. Those of final checks do not count. */
const actionsOf = (run: Traced, nodes: readonly string[], isShown: (fact: Entry) => boolean): readonly Action[] => {
  const { trace, input } = run.result
  const isNamed = (node: number) => nodes.includes(nodeIdOf(run.result, node))
  const isAction = (entry: Entry): boolean => {
    if (entry.kind === Kind.deliver) return isNamed(entry.node) || isNamed(entry.peer)
    return entry.kind === Kind.fact && isNamed(entry.node) && isShown(entry)
  }
  // Background work belongs to the operation "".
  const operations = new Set(["", ...input.operations.map(({ id }) => id)])
  const actions = trace.filter((entry) => isAction(entry) && operations.has(run.operationAt(entry.index)))

  const format = entryFormatter(run.result)
  return actions.slice(0, maxActions).map((entry) => ({ ...entry, label: format(entry) }))
}

const compareRuns = (analysis: Analysis, fixed: Traced, steps: readonly DefaultStep[]): Comparison => {
  const { problem, slice, delay } = analysis
  const failingTypes = new Set(problem.result.trace.filter(({ kind }) => kind === Kind.fact).map(tagOf))
  const isMechanism = (entry: Entry) => entry.kind === Kind.fact && !failingTypes.has(tagOf(entry))
  const isShown = (fact: Entry) => isMechanism(fact) || !slice.isRoutine?.(fact)
  const nodes = namedNodes(analysis, steps)
  return {
    failing: actionsOf(problem, nodes, isShown),
    passing: actionsOf(fixed, nodes, isShown),
    since: (slice.flaw?.at ?? steps[0]?.at ?? 0) + delay,
    isMechanism,
  }
}

/** The first action of each group with the same key, in the order of time. */
const firstOfEach = (actions: readonly Action[], keyOf: (action: Action) => unknown): readonly Action[] =>
  [...Map.groupBy(actions, keyOf).values()].flatMap((group) => group.slice(0, 1))

/** Rule 1: the indexes of the facts that are the mechanism of the fix. */
const mechanismOf = ({ passing, since, isMechanism }: Comparison): readonly number[] => {
  const facts = passing.filter((action) => isMechanism(action) && action.at >= since)
  return firstOfEach(facts, tagOf).map(({ index }) => index)
}

/** Equal actions have the same key. That of a message has no digits, because a fix also shifts the counters in messages. */
const keyOf = ({ kind, node, label }: Action): string =>
  kind === Kind.fact ? `${node} ${label}` : label.replace(/\d+/g, "")

/** The facts that the passing run has more often than the failing one. Each fact of the failing run cancels the earliest equal one. */
const newFactsOf = ({ failing, passing, since }: Comparison): readonly Action[] => {
  const unmatched = Map.groupBy(failing, keyOf)
  const facts: Action[] = []
  for (const fact of passing.filter(({ kind }) => kind === Kind.fact)) {
    const match = unmatched.get(keyOf(fact))?.pop()
    if (match === undefined && fact.at >= since) facts.push(fact)
  }
  return facts
}

/** The messages of a kind that the failing run never delivers. */
const newMessagesOf = ({ failing, passing, since }: Comparison): readonly Action[] => {
  const known = new Set(failing.map(keyOf))
  return passing.filter((action) => action.kind === Kind.deliver && action.at >= since && !known.has(keyOf(action)))
}

/** Rule 2. For a liveness property, the last new fact is added, because it is the outcome that the failing run waits for. */
const differencesOf = (comparison: Comparison, { kind }: ViolatedInvariant): readonly number[] => {
  const facts = newFactsOf(comparison)
  const firstMessage = newMessagesOf(comparison).slice(0, 1)
  const outcome = kind === "eventually" ? firstOfEach(facts, keyOf).slice(-1) : []
  return [...facts.slice(0, maxNewFacts), ...firstMessage, ...outcome].map(({ index }) => index)
}

/** Rule 3: for each step, the nearest equal event that does not precede the previous step. The last step goes wrong, so a similar event suffices. */
const counterpartsOf = (
  { problem, delay }: Analysis,
  fixed: Traced,
  steps: readonly DefaultStep[],
): readonly number[] =>
  steps.flatMap((step, nth) => {
    if (step.kind === "deadline" || step.kind === "flaw") return []
    const own = problem.result.trace.entry(step.entry)
    const earliest = (steps[nth - 1]?.at ?? 0) + delay
    const similar = fixed.result.trace.filter(
      (entry) =>
        entry.node === own.node && entry.kind === own.kind && tagOf(entry) === tagOf(own) && entry.at >= earliest,
    )
    const isLast = nth === steps.length - 1
    const matches = isLast ? similar : similar.filter(({ value }) => deepEqual(value, own.value))
    const distanceOf = ({ at }: Entry) => Math.abs(at - delay - step.at)
    const [nearest] = matches.sort((a, b) => distanceOf(a) - distanceOf(b))
    return nearest === undefined ? [] : [nearest.index]
  })

/** The decision that replaces the flawed one, if the fix removes the flaw, and its run reaches the moment of the flawed call too. */
const decisionRows = ({ problem, fix, slice: { flaw } }: Analysis, fixed: Traced): readonly CardRow[] => {
  if (flaw?.instead === undefined || fix === undefined) return []
  const removesFlaw = spellDesign(fix).split(" ").includes(flaw.without)
  if (!removesFlaw) return []

  // A call is no entry. Its row follows as many of the node's entries at that time as the flawed call does.
  const momentIn = ({ result }: Traced) => result.trace.filter(({ node, at }) => node === flaw.node && at === flaw.at)
  const position = momentIn(problem).findLastIndex(({ index }) => index <= flaw.entry)
  const previous = momentIn(fixed)[Math.max(0, position)]
  if (previous === undefined) return []
  const node = nodeIdOf(fixed.result, flaw.node)
  return [{ entry: previous.index, at: flaw.at, drawn: "flaw", node, text: flaw.instead, tone: "ok", rank: 0 }]
}

/** The last entry that is of interest: the last key event, or the one at the time of the failing run's violation if that is later. */
const horizonOf = ({ violated, delay }: Analysis, { result }: Traced, keyEvents: readonly number[]): number => {
  const atViolation = result.trace.since(violated.violation.at + delay + 1) - 1
  return Math.max(0, atViolation, ...keyEvents)
}

/** What else has happened to the subjects up to the entry `horizon`. Of equal events, only the last one counts. */
const mentionsOf = ({ subjects }: Analysis, { passing }: Comparison, horizon: number): readonly number[] => {
  const mentionsSubject = ({ value }: Action) => subjects.some(({ id }) => mentionsOperation(value, id))
  const mentions = passing.filter((action) => action.index <= horizon && mentionsSubject(action))
  const lastByLabel = new Map(mentions.map(({ label, index }) => [label, index]))
  return [...lastByLabel.values()].slice(-maxMentions)
}

/** The violation from which the slice starts. It happens at the last of its evidence, or without any at the entry `horizon`. */
const standInFor = (
  violated: ViolatedInvariant,
  { result }: Traced,
  evidence: readonly number[],
  horizon: number,
): ViolatedInvariant => {
  const entry = evidence.length > 0 ? Math.max(...evidence) : horizon
  const violation = { because: "", evidence, entry, at: result.trace.entry(entry).at }
  return { ...violated, kind: "always", violation, read: [] }
}

/** A message is drawn where it arrives, so two key events can have the same row. */
const withoutRepeats = (rows: readonly ReportRow[]): readonly ReportRow[] => [
  ...new Map(rows.map((row) => [row.entry, row])).values(),
]

/** The mechanism gets a ✔. The other key events get the rank -1, so that a small screen drops them last, and does not dim them. */
const withMark = (row: CardRow, mechanism: readonly number[], keyEvents: readonly number[]): CardRow => {
  const isAmong = (entries: readonly number[]) =>
    entries.some((entry) => entry === row.entry || entry === row.selectedFor)
  if (isAmong(mechanism)) return { ...row, tone: "ok" }
  return isAmong(keyEvents) ? { ...row, rank: -1 } : row
}

/** With the fix, the run may no longer exercise the invariant, which then gets no check mark. */
const verdictRow = (fixed: Traced, invariant: string, { entry, at }: Pick<ReportRow, "entry" | "at">): CardRow => {
  const { outcome, clause } = conclusionOf(asReplay(fixed.result, invariant))
  const text = outcome === "holds" ? clause : "the violation is gone, with nothing left to check"
  return { entry, at, drawn: "broken", node: "", text, tone: "ok", rank: 0 }
}

/** `lanes` are those of the failing side. */
export const passingSide = (
  analysis: Analysis,
  fixed: Traced,
  steps: readonly DefaultStep[],
  lanes: SideRows["lanes"],
): SideRows => {
  const { violated, subjects } = analysis

  // Find the key events.
  const comparison = compareRuns(analysis, fixed, steps)
  const mechanism = mechanismOf(comparison)
  const differences = differencesOf(comparison, violated)
  const counterparts = counterpartsOf(analysis, fixed, steps)
  const calls = entriesOf(fixed, subjects, Kind.call, Kind.return)
  const keyEvents = [...new Set([...mechanism, ...differences, ...counterparts, ...calls])]
  const decision = decisionRows(analysis, fixed)

  // Slice the run backward from them.
  const horizon = horizonOf(analysis, fixed, keyEvents)
  const mentions = mentionsOf(analysis, comparison, horizon)
  const evidence = [...keyEvents, ...decision.map(({ entry }) => entry), ...mentions]
  const standIn = standInFor(violated, fixed, evidence, horizon)
  const slice = new Slice(fixed.result, standIn)

  // Select the rows. The last candidate would be the verdict of the stand-in.
  const candidates = candidateRows(fixed, standIn, slice, subjects).slice(0, -1)
  const keyRows = keyEvents.map((entry) => rowOfStep(fixed, slice, candidates, { entry, kind: "event" }))
  const selected = selectRows(candidates, [...withoutRepeats(keyRows), ...decision], lanes)

  // Mark them, and add the verdict.
  const rows = selected.rows.toSorted((a, b) => a.entry - b.entry).map((row) => withMark(row, mechanism, keyEvents))
  const verdict = verdictRow(fixed, violated.name, rows.at(-1) ?? standIn.violation)
  return { rows: [...rows, verdict], lanes: selected.lanes }
}
