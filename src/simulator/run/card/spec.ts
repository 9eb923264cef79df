/** What a scenario writes for its explanation card. The cause and the fix are not written: the report computes them by reruns. */
import { formatInteger } from "#simulator/text"
import type { CardView } from "./model.ts"
import type { Recording } from "./recording.ts"

/** What both sides of a card know, so that they can draw the same operations in the same interval. */
export interface ViewContext {
  /**
   * Whether the view is for the right side, or of another design that avoids the violation. It may choose tones, and nothing else:
   * data and labels come from the run, which can have any design.
   */
  readonly isFix: boolean
  /** The run on the left side. */
  readonly problem: Recording
  /** The ids of the operations that the violation is about, in the order of the input. It is empty if the scenario holds. */
  readonly subjects: readonly string[]
}

/** The sentences of a card. Take every number from the runs. */
interface CardText {
  /** The answer to the scenario's `opening.question`, with a figure if there is one. */
  readonly answer: string
  /** What happened, in 1 to 3 steps of about 45 characters, in the order of time. A view of the left side must pin the number of each. */
  readonly steps: readonly string[]
  /**
   * The time of a step by its number, in seconds: `{ 1: 9.5 }`. The terminal UI pauses there. By default, it is the time of the step's
   * pin, or for a view without a time axis, that of the violation.
   */
  readonly times?: Readonly<Record<number, number>>
  /** The mechanism, in 1 or 2 sentences. */
  readonly why: string
  /** What the right side does differently, and what that improves. */
  readonly fix: string
  /** What that costs. */
  readonly price: string
}

/**
 * The written part of a scenario's card. Its functions are called only when a card is requested.
 *
 * The left side shows the scripted run. The right side shows the same input with the fix, and its run lasts at least as long. The
 * terminal UI also draws the views of runs with other designs and faults. If a function throws, the default card is shown instead.
 */
export interface CardSpec {
  /** The standard name of the concept, such as "Retry storm". */
  readonly concept: string
  /** A short phrase for this case of it, such as "recovered, and still down". */
  readonly hook: string
  /** The titles of the left and the right side. */
  readonly headings: readonly [problem: string, fix: string]
  /** 1 or 2 views of one side, the more important one first. Both sides get the same value axis, and only the left keeps its steps. */
  readonly views: (run: Recording, context: ViewContext) => readonly CardView[]
  /** The views of the right side, if a card without a `change` shows another part of the same run there. */
  readonly otherViews?: (run: Recording) => readonly CardView[]
  /** The sentences, from the runs of both sides. */
  readonly text: (problem: Recording, fix: Recording, context: Pick<ViewContext, "subjects">) => CardText
  /** One paper or book, such as "Garcia-Molina and Salem, Sagas (1987)". */
  readonly read: string
  /** The fix to show if there are several, such as `"hot=single-flight"`. It must pass, and its values must be declared correct. */
  readonly prefer?: string
  /**
   * For a scenario that holds: the parameters or design values that the right side changes, such as `"ttl=10000"`. Without it, both
   * sides show the same run.
   */
  readonly change?: string
  /**
   * For a `needsFault` scenario: the faults to add to the script, in the syntax of `--faults`. The card also explains a run in which the
   * user injects faults of these kinds, so it must read their nodes and times from the run.
   */
  readonly faults?: string
}

/** Formats a measured number: `4,480`, `52`, `1.5`, `0.25`. It keeps 2 significant digits below 10, and throws if it is not finite. */
export const formatNumber = (value: number): string => {
  if (!Number.isFinite(value)) throw new RangeError(`A card cannot show the number ${value}.`)
  return Math.abs(value) < 10 ? String(Number(value.toPrecision(2))) : formatInteger(value)
}

/**
 * A template tag for the sentences of a card. It formats numbers with `formatNumber`.
 *
 * @example
 * const answer = prose`The load peaks at ${4480.4}/s.`
 */
export const prose = (texts: TemplateStringsArray, ...values: readonly (string | number)[]): string =>
  String.raw({ raw: texts }, ...values.map((value) => (typeof value === "number" ? formatNumber(value) : value)))
