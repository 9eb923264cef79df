/**
 * The runs of a batch: which input each of them plays. It depends on what the batch was asked for and on the number of the run alone, so
 * any process can play any run, in any order.
 */
import * as Schema from "effect/Schema"
import type { Design } from "#kit"
import {
  applyDesign,
  Input,
  nameOfFault,
  normalise,
  type RunOptions,
  type RunResult,
  resized,
  run,
  type Scenario,
} from "#run"
import { cachedInputOfRun } from "./random-input.ts"
import { type EveryKind, exhaustiveFaults, everyKinds } from "./targeted/exhaustive.ts"
import { targetedRun, type BatchRun } from "./targeted/targeted.ts"

export const BatchOptions = Schema.Struct({
  seed: Schema.Int,
  design: Schema.optionalKey(Schema.Record(Schema.String, Schema.String)),
  /** Judges this invariant alone, as `part.name`. */
  invariant: Schema.optionalKey(Schema.String),
  /** Inputs of earlier failures, tried first: they are the runs before run 0, the last of them run -1. */
  corpus: Schema.optionalKey(Schema.Array(Input)),
  /** Plays every single fault of this kind in the story, instead of storms. */
  every: Schema.optionalKey(Schema.Literals(everyKinds)),
  /** Only those that strike right after a step that reads so. */
  after: Schema.optionalKey(Schema.String),
})
export type BatchOptions = typeof BatchOptions.Type

/** A drawn input as a batch plays it: under its design, and without what points outside of its size. */
export const underBatch = (scenario: Scenario, drawn: Input, design: Design): Input => {
  const applied = applyDesign(scenario, drawn, design)
  return applied._tag === "ok" ? normalise(scenario, applied.input) : drawn
}

/** The story of a batch without its own faults. */
const faultFreeScript = (scenario: Scenario, { seed, design = {} }: BatchOptions): Input => ({
  ...underBatch(scenario, scenario.story(seed), design),
  faults: [],
})

const planned = new WeakMap<Scenario, { readonly name: string; readonly faults: ReturnType<typeof exhaustiveFaults> }>()

/** The faults that such a batch plays one by one; each process looks for them once. */
const plannedFaults = (scenario: Scenario, options: BatchOptions, kind: EveryKind): ReturnType<typeof exhaustiveFaults> => {
  const name = JSON.stringify([kind, options.seed, options.design, options.after])
  const known = planned.get(scenario)
  if (known?.name === name) return known.faults
  const faults = exhaustiveFaults(scenario, faultFreeScript(scenario, options), kind, options.after)
  planned.set(scenario, { name, faults })
  return faults
}

/** How many runs a batch has, where it comes to an end by itself. */
export const sizeOfBatch = (scenario: Scenario, options: BatchOptions): number | undefined =>
  options.every && plannedFaults(scenario, options, options.every).length + 1

/** So many aimed runs share a recording. */
const perRecording = 10
/** The first of them. */
const firstTargeted = 2

/** The first run, from this one on, that shares no recording with those before it: where a batch is best cut. */
export const nextRecording = (nth: number): number => {
  const runs = 2 * perRecording
  return firstTargeted + runs * Math.ceil((nth - firstTargeted) / runs)
}

/**
 * A run of a batch. Run 0 is the story, without its own faults where single ones are tried in it; runs below it are those of the corpus. Of
 * the others every second one is a storm, and the rest are aimed.
 */
export const runOfBatch = (scenario: Scenario, options: BatchOptions, nth: number): BatchRun => {
  const { seed, design = {}, corpus = [], every } = options
  const under = (drawn: Input) => underBatch(scenario, drawn, design)
  if (every !== undefined) {
    const faults = (nth === 0 ? undefined : plannedFaults(scenario, options, every)[nth - 1]?.()) ?? []
    const how = nth === 0 ? "the scenario without its scripted faults" : `every single ${nameOfFault(every)} in turn`
    return { input: { ...faultFreeScript(scenario, options), faults }, how }
  }
  if (nth < 0) {
    const saved = resized(scenario, corpus[corpus.length + nth] as Input)
    return { input: under({ ...saved, design: {} }), how: "a saved input from the corpus" }
  }
  if (nth === 0) return { input: under(scenario.story(seed)), how: "the scenario's scripted faults" }
  if (nth % 2 === 1) return { input: under(cachedInputOfRun(scenario, seed, nth)), how: "random faults" }
  const aimed = (nth - firstTargeted) / 2
  const name = JSON.stringify(design)
  return targetedRun(scenario, under, name, seed, Math.floor(aimed / perRecording), aimed)
}

/** How runs of a batch are played: nobody reads their traces. */
export const unrecorded = {
  keep: "nothing",
  digest: false,
  figures: false,
  toleratedOnly: true,
} as const satisfies RunOptions

/**
 * Plays a run of a batch. One that is under way goes on, which saves half of what it costs; but whatever goes wrong in it has to go wrong
 * from its input alone, too.
 */
export const playOfBatch = (
  scenario: Scenario,
  { input, begun }: Pick<BatchRun, "input" | "begun">,
  options: Pick<RunOptions, "stopAtViolation" | "only"> = {},
): RunResult => {
  const result = options.only === undefined ? begun?.play() : undefined
  const passed = (result?.outcome === "done" || result?.outcome === "horizon") && result.verdict !== "violated"
  return passed ? result : run(scenario, input, { ...unrecorded, ...options })
}

/** The input of a run of a batch. */
export const inputOfBatch = (scenario: Scenario, options: BatchOptions, nth: number): Input =>
  runOfBatch(scenario, options, nth).input
