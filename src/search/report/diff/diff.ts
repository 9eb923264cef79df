/**
 * Compares two runs: how their inputs differ, the common prefix of their traces, and an alignment of the rest. The
 * result is symmetric: swapping the runs only swaps the sides.
 */

import { firstViolated, type RunResult, tokenOfRun } from "#simulator/run"
import { type SharedEntry, sharedEntriesOf } from "./entry-identity.ts"
import { inputDifferences } from "./inputs.ts"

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

const countsOf = (rows: readonly Pair[]): Difference["counts"] => {
  const counts = { together: 0, moved: 0, onlyA: 0, onlyB: 0 }
  const unmatchedInB = new Set(
    rows.flatMap(({ a: one, b: other }) => (one === undefined && other ? [other.meaning] : [])),
  )
  for (const { a: one, b: other } of rows) {
    if (one === undefined) counts.onlyB++
    else if (other !== undefined) counts[one.at === other.at ? "together" : "moved"]++
    else if (!unmatchedInB.has(one.meaning)) counts.onlyA++
    else {
      // Both runs have this entry in a different order, so it has a row on each side. Count it once.
      counts.moved++
      counts.onlyB--
    }
  }
  return counts
}

/** Compares two runs. Both must have kept their full traces. */
export const diff = (a: RunResult, b: RunResult): Difference => {
  const inputs = inputDifferences(a, b)
  const sides = { a: sideOf(a), b: sideOf(b), inputs }
  if (a.digest === b.digest)
    return { same: true, ...sides, common: a.trace.length, before: [], rows: [], counts: countsOf([]) }
  // There may be several longest alignments. Ordering the runs by digest makes the choice symmetric.
  const isSwapped = a.digest > b.digest
  const { common, before, rows: found } = isSwapped ? compare(b, a) : compare(a, b)
  const rows = isSwapped ? found.map(swapped) : found
  const [one, other] = [rows.find((row) => row.a !== undefined)?.a, rows.find((row) => row.b !== undefined)?.b]
  const first = { ...(one !== undefined && { a: one }), ...(other !== undefined && { b: other }) }
  return { same: false, ...sides, common, before, first, rows, counts: countsOf(rows) }
}

/** A row of the alignment: an entry of both runs, or of only one. */
export interface Pair {
  readonly a?: SharedEntry
  readonly b?: SharedEntry
}

/** The positions of a longest increasing subsequence (Fredman, 1975). */
const longestIncreasing = (numbers: readonly number[]): readonly number[] => {
  // `tails[n]` is the position of the smallest number that ends a subsequence of length n + 1. `before` links each to its predecessor.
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
