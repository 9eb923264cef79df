/**
 * Compares two runs: how their inputs differ, the common prefix of their traces, and an alignment of the rest. The
 * result is symmetric: swapping the runs only swaps the sides.
 */

import { operationName } from "#simulator/consistency"
import {
  firstViolated,
  formatFault,
  formatTime,
  type Operation,
  type RunResult,
  resolveSetup,
  tokenOfRun,
} from "#simulator/run"
import { plural } from "#simulator/text"
import { type SharedEntry, sharedEntriesOf } from "./entry-identity.ts"

/** One of the two runs. */
export interface Side {
  readonly scenario: string
  readonly seed: number
  readonly digest: string
  readonly entries: number
  readonly verdict: RunResult["verdict"]
  readonly violation?: { readonly invariant: string; readonly at: number; readonly because: string }
  readonly token?: string
}

/** The result of `diff`: where the traces of two runs diverge, and how they align afterwards. */
export interface Difference {
  /** Whether the traces are equal, even if the inputs differ. */
  readonly same: boolean
  readonly a: Side
  readonly b: Side
  /** How the inputs differ, one phrase each. */
  readonly inputs: readonly string[]
  /** The length of the common prefix, in entries. Times must match exactly. */
  readonly common: number
  /** The last entries of the common prefix. */
  readonly before: readonly SharedEntry[]
  /** The first entry of each run after the common prefix, unless that run has ended. */
  readonly first?: Pair
  /** The alignment of everything after the common prefix. */
  readonly rows: readonly Pair[]
  /** The numbers of entries in both runs at the same time, in both at different times, and in only one. */
  readonly counts: { readonly together: number; readonly moved: number; readonly onlyA: number; readonly onlyB: number }
}

const sideOf = (result: RunResult): Side => {
  const { scenario, input, digest, trace, verdict } = result
  const violated = firstViolated(result)
  const token = tokenOfRun(result)
  return {
    scenario: scenario.name,
    seed: input.seed,
    digest,
    entries: trace.length,
    verdict,
    ...(violated?.violation !== undefined && {
      violation: {
        invariant: violated.name,
        at: violated.violation.at,
        because: violated.violation.because,
      },
    }),
    ...(token !== undefined && { token }),
  }
}

/** Whether two entries have the same identity and time. */
const isSame = (a: SharedEntry, b: SharedEntry): boolean => a.meaning === b.meaning && a.at === b.at

/** The number of entries of the common prefix that are kept for context. */
const contextEntries = 12

const swapped = ({ a, b }: Pair): Pair => ({ ...(b !== undefined && { a: b }), ...(a !== undefined && { b: a }) })

const compare = (a: RunResult, b: RunResult): Pick<Difference, "common" | "before" | "rows"> => {
  const keyed = a.input.seed === b.input.seed
  const [ours, theirs] = [sharedEntriesOf(a, keyed), sharedEntriesOf(b, keyed)]
  let common = 0
  for (;;) {
    const [one, other] = [ours[common], theirs[common]]
    if (one === undefined || other === undefined || !isSame(one, other)) break
    common++
  }
  const before = ours.slice(Math.max(0, common - contextEntries), common)
  return { common, before, rows: align(ours.slice(common), theirs.slice(common)) }
}

/** Compares two runs. Both must have kept their full traces. */
export const diff = (a: RunResult, b: RunResult): Difference => {
  const inputs = inputDifferences(a, b)
  const sides = { a: sideOf(a), b: sideOf(b), inputs }
  const counts = { together: 0, moved: 0, onlyA: 0, onlyB: 0 }
  if (a.digest === b.digest) return { same: true, ...sides, common: a.trace.length, before: [], rows: [], counts }
  // There may be several longest alignments. Ordering the runs by digest makes the choice symmetric.
  const turn = a.digest > b.digest
  const { common, before, rows: found } = turn ? compare(b, a) : compare(a, b)
  const rows = turn ? found.map(swapped) : found
  const alone = new Set(rows.flatMap(({ a: one, b: other }) => (one === undefined && other ? [other.meaning] : [])))
  for (const { a: one, b: other } of rows) {
    if (one === undefined) counts.onlyB++
    else if (other !== undefined) counts[one.at === other.at ? "together" : "moved"]++
    else if (!alone.has(one.meaning)) counts.onlyA++
    else {
      // Both runs have this entry in a different order, so it has a row on each side. Count it once.
      counts.moved++
      counts.onlyB--
    }
  }
  const [one, other] = [rows.find((row) => row.a !== undefined)?.a, rows.find((row) => row.b !== undefined)?.b]
  const first = { ...(one !== undefined && { a: one }), ...(other !== undefined && { b: other }) }
  return { same: false, ...sides, common, before, first, rows, counts }
}

/** A row of the alignment: an entry of both runs, or of only one. */
export interface Pair {
  readonly a?: SharedEntry
  readonly b?: SharedEntry
}

/** The positions of a longest increasing subsequence (Fredman, 1975). */
const longestIncreasing = (numbers: readonly number[]): readonly number[] => {
  const tails: number[] = []
  const before: number[] = []
  for (const [position, number] of numbers.entries()) {
    let [low, high] = [0, tails.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if ((numbers[tails[middle] as number] as number) < number) low = middle + 1
      else high = middle
    }
    before[position] = low === 0 ? -1 : (tails[low - 1] as number)
    tails[low] = position
  }
  const chain: number[] = []
  for (let at = tails.at(-1) ?? -1; at >= 0; at = before[at] as number) chain.push(at)
  return chain.reverse()
}

/**
 * Aligns two traces by their longest common subsequence. As in patience diff (Bram Cohen), it matches unique lines;
 * here every entry is unique, because repeats are numbered. Unmatched entries are ordered by time.
 */
export const align = (a: readonly SharedEntry[], b: readonly SharedEntry[]): readonly Pair[] => {
  const inB = new Map(b.map((each, position) => [each.meaning, position]))
  const shared = a.flatMap((each, position) => {
    const other = inB.get(each.meaning)
    return other === undefined ? [] : [{ position, other }]
  })
  const kept = longestIncreasing(shared.map(({ other }) => other)).map((at) => shared[at] as (typeof shared)[number])
  const rows: Pair[] = []
  let [left, right] = [0, 0]
  const between = (untilA: number, untilB: number) => {
    while (left < untilA || right < untilB) {
      const [one, other] = [a[left], b[right]]
      const first = right >= untilB || (left < untilA && (one as SharedEntry).at <= (other as SharedEntry).at)
      if (first) rows.push({ a: a[left++] as SharedEntry })
      else rows.push({ b: b[right++] as SharedEntry })
    }
  }
  for (const { position, other } of kept) {
    between(position, other)
    rows.push({ a: a[left++] as SharedEntry, b: b[right++] as SharedEntry })
  }
  between(a.length, b.length)
  return rows
}

type Settings = Readonly<Record<string, string | number>>

/** The design and the parameters of a run, including those that its input leaves to the scenario or the system. */
const settingsOf = ({ scenario, input }: RunInput, kind: "design" | "parameters"): Settings =>
  resolveSetup(scenario, input)[kind]

/** Describes the settings that both runs have, with different values. */
const diffSettings = (noun: string, a: Settings, b: Settings): readonly string[] =>
  Object.keys(a)
    .sort()
    .filter((key) => Object.hasOwn(b, key) && a[key] !== b[key])
    .map((key) => `${noun} ${key}: ${a[key]} → ${b[key]}`)

/** Describes the differences between two lists, matched by id. More than 2 differences of a kind are only counted. */
const diffLists = <A extends { readonly id: string }>(
  noun: string,
  a: readonly A[],
  b: readonly A[],
  format: (value: A) => string,
): readonly string[] => {
  const [inA, inB] = [a, b].map((all) => new Map(all.map((each) => [each.id, each])))
  const gone = a.filter(({ id }) => inB?.has(id) !== true)
  const come = b.filter(({ id }) => inA?.has(id) !== true)
  const changed = a.flatMap((each) => {
    const other = inB?.get(each.id)
    return other === undefined || format(each) === format(other) ? [] : [`${noun} ${format(each)} → ${format(other)}`]
  })
  const some = (word: string, all: readonly A[]) => {
    if (all.length === 0) return []
    return all.length > 2
      ? [`${word} ${plural(all.length, noun)}`]
      : all.map((each) => `${word} ${noun} ${format(each)}`)
  }
  return [
    ...(changed.length > 2 ? [`${plural(changed.length, noun)} changed`] : changed),
    ...some("without", gone),
    ...some("with", come),
  ]
}

const formatOperation = ({ id, client, at, call }: Operation): string =>
  `${operationName(id)} (${client} at ${formatTime(at)}: ${JSON.stringify(call).replaceAll('"', "")})`

type RunInput = Pick<RunResult, "scenario" | "input">

/** One phrase for each difference between two inputs; empty if they are equal. */
export const inputDifferences = (one: RunInput, other: RunInput): readonly string[] => {
  const [a, b] = [one.input, other.input]
  return [
    ...(a.scenario === b.scenario ? [] : [`scenario ${a.scenario} → ${b.scenario}`]),
    ...(a.seed === b.seed ? [] : [`seed ${a.seed} → ${b.seed}`]),
    ...diffSettings("design", settingsOf(one, "design"), settingsOf(other, "design")),
    ...diffSettings("size", settingsOf(one, "parameters"), settingsOf(other, "parameters")),
    ...(a.strategy === b.strategy ? [] : [`strategy ${a.strategy} → ${b.strategy}`]),
    ...diffLists("operation", a.operations, b.operations, formatOperation),
    // Use the fault syntax, because the prose format rounds times.
    ...diffLists("fault", a.faults, b.faults, formatFault),
    ...(a.calmAt === b.calmAt ? [] : [`faults stop ${formatTime(a.calmAt)} → ${formatTime(b.calmAt)}`]),
    ...(a.core.join() === b.core.join() ? [] : [`healed nodes ${a.core.join(" ")} → ${b.core.join(" ")}`]),
    ...(a.until === b.until ? [] : [`end ${formatTime(a.until)} → ${formatTime(b.until)}`]),
    ...(a.minEnd === b.minEnd ? [] : [`earliest end ${formatTime(a.minEnd ?? 0)} → ${formatTime(b.minEnd ?? 0)}`]),
  ]
}
