/**
 * Shaking: many runs under one seed until one breaks, and the smallest input found that breaks the same invariant.
 *
 * The story comes first, then what the scenario's arbitrary draws: run i is a function of the seed and i alone, and the
 * failure that is reported is that of the lowest i.
 */
import type { Verdict } from "#consistency"
import { type Input, type RunResult, run, type Scenario } from "#run"
import { inBatch, traced } from "#sim"
import { type BatchOptions, inputOfBatch, runOfBatch } from "./batch.ts"
import { type Counterexample, shrink } from "./shrink/shrink.ts"
import { type Break, type Discovery, distinct, signatureOf, sweep, type Tally, toShrink, whyInconclusive } from "./sweep.ts"
import type { EveryKind } from "./targeted/exhaustive.ts"

export interface ShakeOptions extends BatchOptions {
  readonly runs: number
  /** The longest it may take before it stops with what it has, in real milliseconds. */
  readonly timeMillis?: number
  /** Goes on to the end, and finds the first violation of each invariant. */
  readonly keepGoing?: boolean
  readonly onProgress?: (progress: { readonly runs: number; readonly shrinks: number }) => void
}

/** A broken invariant, and the smallest input found that breaks it for the reason for which the run did that found it. */
export interface ViolationFound {
  readonly invariant: string
  /** Tells mistakes apart that break the same invariant. */
  readonly reason: string
  /** Which run found it; 0 is the story, and what is below came from the corpus. */
  readonly run: number
  readonly input: Input
  /** As it was before it was shrunk. */
  readonly drawnFrom: Input
  /** How it was come by: in a storm, aimed at something, … */
  readonly how: string
  /** How many smaller inputs were accepted, and how many were played. */
  readonly shrinks: number
  readonly tried: number
  /** A small input that breaks the same invariant for another reason, where shrinking met one. */
  readonly otherwise?: Counterexample
}

export interface ShakeResult extends Tally {
  readonly verdict: Verdict
  /** Which single faults were played, instead of storms. */
  readonly every?: EveryKind
  /** Right after which steps, if not all. */
  readonly after?: string
  /** The violation of the lowest run. */
  readonly violation?: ViolationFound & {
    /** The smallest input, played once more with everything kept. */
    readonly result: RunResult
  }
  /** The first violation of each invariant and for each reason, in the order of the runs; one, unless it was to keep going. */
  readonly violations: readonly (ViolationFound & {
    /** How many runs broke the same invariant first, for the same reason. */
    readonly seenIn: number
  })[]
  /** Why the verdict is unknown, as a clause. */
  readonly inconclusive?: string
  /** How many more reasons there are: only the first few of each invariant are worth to be shrunk. */
  readonly untold: number
  /** A run that ended by a mistake instead of a verdict. */
  readonly defect?: { readonly run: number; readonly input: Input; readonly line: string; readonly hung: boolean }
}

/** Makes what a run found as small as it gets, with the same invariant broken for the same reason. */
export const shrinkFound = (
  scenario: Scenario,
  options: BatchOptions,
  { run: nth, invariant, reason }: Break,
  onTry: () => void = () => {},
): ViolationFound => {
  return inBatch(() => {
    const { input: drawnFrom, how } = runOfBatch(scenario, options, nth)
    const { input, steps, tried, otherwise } = shrink(scenario, drawnFrom, invariant, { onTry })
    const found = { invariant, reason, run: nth, input, drawnFrom, how, shrinks: steps, tried }
    return otherwise === undefined ? found : { ...found, otherwise }
  })
}

/** A batch's result from what was swept: findings are taken in the order of the runs. */
export const concluded = (
  scenario: Scenario,
  options: BatchOptions,
  tally: Tally,
  findings: readonly Discovery[],
  violations: readonly ViolationFound[],
): ShakeResult => {
  const mistake = findings.find((each) => each._tag === "defect")
  const defect = mistake && {
    run: mistake.run,
    input: inputOfBatch(scenario, options, mistake.run),
    line: mistake.line,
    hung: mistake.hung,
  }
  const breaks = findings.filter((each) => each._tag === "violation")
  const [first] = violations
  const only = options.invariant === undefined ? {} : { only: options.invariant }
  const inconclusive = findings.length > 0 ? undefined : whyInconclusive(scenario, tally, options.invariant)
  return {
    ...tally,
    verdict: findings.length > 0 ? "violated" : inconclusive === undefined ? "holds" : "unknown",
    ...(inconclusive !== undefined && { inconclusive }),
    violations: violations.map((each) => ({
      ...each,
      seenIn: breaks.filter((other) => signatureOf(other) === signatureOf(each)).length,
    })),
    untold: distinct(breaks).length - toShrink(breaks).length,
    ...(options.every && { every: options.every }),
    ...(options.after !== undefined && { after: options.after }),
    ...(first !== undefined && { violation: { ...first, result: traced(() => run(scenario, first.input, only)) } }),
    ...(defect !== undefined && { defect }),
  }
}

export const shake = (scenario: Scenario, options: ShakeOptions): ShakeResult => {
  const { runs, timeMillis, keepGoing = false, onProgress, corpus = [] } = options
  const started = performance.now()
  const onRun = (_: number, { runs: done }: Tally): boolean => {
    if (done > 0) onProgress?.({ runs: done, shrinks: 0 })
    return timeMillis === undefined || performance.now() - started < timeMillis
  }
  const { tally, findings } = sweep(scenario, { ...options, keepGoing, onRun }, 0 - corpus.length, runs)
  onProgress?.({ runs: tally.runs, shrinks: 0 })
  let shrinks = 0
  const violations = toShrink(findings).map((each) =>
    shrinkFound(scenario, options, each, () => onProgress?.({ runs: tally.runs, shrinks: ++shrinks })),
  )
  return concluded(scenario, options, tally, findings, violations)
}
