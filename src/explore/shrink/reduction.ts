/**
 * The state of shrinking: the smallest input so far that violates the invariant, and the candidates that were tried.
 */

import {
  builtInInvariants,
  type Input,
  type InvariantResult,
  inPart,
  neverSucceeds,
  normalise,
  type RunOptions,
  type RunResult,
  run,
  type Scenario,
  unmetConstraints,
} from "#run"
import { withStackTraces } from "#sim"
import { inputOfRun, variedIn } from "../random-input.ts"
import { reasonOf } from "../sweep.ts"

/** A candidate that needs more than this many times the events of the smallest input counts as passing. */
const eventBudgetFactor = 4
const minEventBudget = 200_000

interface Violated {
  readonly result: InvariantResult
  readonly reason: string
}

/** An input that shrinking has accepted. It violates the invariant for the same reason as the original input. */
export interface ShrinkStep {
  readonly input: Input
  /** The explanation of its violation, and the time of that violation in microseconds. */
  readonly because: string
  readonly violatedAt: number
}

export interface ShrinkBudget {
  /** The maximum number of candidates to run. */
  readonly maxCandidates: number
  readonly onTry: () => void
  /** Called with the original input, and then with each step. The last step is the result, unless the reason may change. */
  readonly onStep?: ((step: ShrinkStep) => void) | undefined
}

/** The input to shrink does not violate the invariant. */
export class NotViolated extends Error {}

export class Reduction {
  readonly scenario: Scenario
  /** The invariant that every candidate must violate, as `part.name`. */
  readonly invariant: string
  /** The parameters that vary between the scenario's random inputs. Shrinking changes no others. */
  readonly parameters: ReadonlySet<string>
  /** How many candidates were accepted, and how many were tried. */
  steps = 0
  tried = 0
  /** The reason of the original violation, and the smallest input so far with that reason. */
  readonly #reason: string
  #lastStep: ShrinkStep
  readonly #isStrict: boolean
  #smallest: Input
  #violated: Violated
  #events: number
  #maxCandidates: number
  readonly #seen = new Set<string>()
  readonly #failedOn = new Map<unknown, Input>()
  readonly #onTry: () => void
  #onStep: ShrinkBudget["onStep"]

  /** Throws unless `input` violates the invariant. If `isStrict`, candidates must violate it for the same reason. */
  constructor(
    scenario: Scenario,
    input: Input,
    invariant: string,
    { maxCandidates, onTry, onStep }: ShrinkBudget,
    isStrict = false,
  ) {
    this.scenario = scenario
    this.invariant = invariant
    this.parameters = new Set(variedIn(scenario, inputOfRun(scenario, 0, 1)))
    this.#smallest = input
    this.#isStrict = isStrict
    this.#maxCandidates = maxCandidates
    this.#onTry = onTry
    this.#onStep = onStep
    const result = this.#run(input, {})
    const violated = this.#violationIn(result)
    if (violated === undefined) throw new NotViolated(`The input does not break ${invariant}.`)
    this.#violated = violated
    this.#reason = violated.reason
    this.#events = result.events
    this.#seen.add(JSON.stringify(input))
    this.#lastStep = this.#reportStep()
  }

  /** The smallest input so far that violates the invariant for the original reason. */
  get smallestWithSameReason(): Input {
    return this.#lastStep.input
  }

  /** The explanation of the violation in the smallest input. */
  get because(): string {
    return this.#violated.result.violation?.because ?? ""
  }

  get smallest(): Input {
    return this.#smallest
  }

  /** The time of the violation in the smallest input, in microseconds. */
  get violatedAt(): number {
    return this.#violated.result.violation?.at ?? this.#smallest.until
  }

  /** Whether the invariant is a liveness invariant, or a final check that fails by never succeeding. */
  get isEventual(): boolean {
    const { kind, violation } = this.#violated.result
    return kind === "eventually" || violation?.reason === neverSucceeds
  }

  /**
   * Runs a candidate, and accepts it if it still violates the invariant. Returns whether it was accepted. Unless
   * `effort` is given, it skips candidates that were tried before, and all candidates once the budget is used up.
   */
  tryCandidate(candidate: Input, effort?: "whatever it takes"): boolean {
    const input = normalise(this.scenario, candidate)
    // Parameters that violate a further constraint would replace the bug by a flawed configuration.
    const known = unmetConstraints(this.scenario, this.#smallest.size).map(({ rule }) => rule)
    if (unmetConstraints(this.scenario, input.size).some(({ rule }) => !known.includes(rule))) return false
    const key = JSON.stringify(input)
    if (effort === undefined && (this.#seen.has(key) || !this.hasBudget)) return false
    this.#seen.add(key)
    this.tried++
    this.#onTry()
    const result = this.#run(input, { budget: Math.max(minEventBudget, this.#events * eventBudgetFactor) })
    const violated = this.#violationIn(result)
    if (violated === undefined || (this.#isStrict && violated.reason !== this.#reason)) return false
    this.#smallest = input
    this.#violated = violated
    this.#events = result.events
    this.steps++
    if (violated.reason === this.#reason) this.#lastStep = this.#reportStep()
    return true
  }

  /** Runs an input with its full trace. The default is the smallest input. */
  replay(input = this.#smallest): RunResult {
    return this.#run(input, { keep: "everything" })
  }

  /** Whether an input's run checks the invariant at all. */
  exercises(input: Input): boolean {
    const { invariants } = this.#run(input, {})
    return invariants.some(({ part, name, exercised }) => inPart(part, name) === this.invariant && exercised > 0)
  }

  /** Applies a pass, unless that has already failed on the smallest input. Some passes replay the input before they try anything. */
  apply(pass: (reduction: Reduction) => void): void {
    const before = this.#smallest
    if (this.#failedOn.get(pass) === before) return
    pass(this)
    if (this.hasBudget && this.#smallest === before) this.#failedOn.set(pass, before)
  }

  /** Limits one search to `max` candidates of the budget. */
  within<A>(max: number, search: () => A): A {
    const all = this.#maxCandidates
    this.#maxCandidates = Math.min(all, this.tried + max)
    try {
      return search()
    } finally {
      this.#maxCandidates = all
    }
  }

  /** Runs a search that passes through larger inputs, and reports only where it ends. */
  asOneStep(search: () => void): void {
    const onStep = this.#onStep
    this.#onStep = undefined
    search()
    this.#onStep = onStep
    onStep?.(this.#lastStep)
  }

  /** Whether the budget allows another candidate. */
  get hasBudget(): boolean {
    return this.tried < this.#maxCandidates
  }

  #reportStep(): ShrinkStep {
    const step = { input: this.#smallest, because: this.because, violatedAt: this.violatedAt }
    this.#onStep?.(step)
    return step
  }

  #run(input: Input, options: RunOptions): RunResult {
    const execute = () =>
      run(this.scenario, input, {
        keep: "nothing",
        digest: false,
        metrics: false,
        stopAtViolation: true,
        only: this.invariant,
        toleratedOnly: true,
        ...options,
      })
    // Enable stack traces when shrinking an uncaught exception, because its source location identifies the bug.
    return this.invariant.endsWith(builtInInvariants.defect.name) ? withStackTraces(execute) : execute()
  }

  #violationIn(result: RunResult): Violated | undefined {
    if (result.outcome === "escape") return undefined
    const violated = result.invariants.find(
      ({ part, name, verdict }) => inPart(part, name) === this.invariant && verdict === "violated",
    )
    return violated && { result: violated, reason: reasonOf(result, violated) }
  }
}
