/** A reduction under way: the smallest input found so far that still breaks the same invariant, and what was tried. */

import {
  builtInInvariants,
  type Input,
  type InvariantResult,
  inPart,
  normalise,
  type RunOptions,
  type RunResult,
  run,
  type Scenario,
} from "#run"
import { traced } from "#sim"
import { inputOfRun, variedIn } from "../random-input.ts"
import { reasonOf } from "../sweep.ts"

/** A candidate may take so many times the events of what it was made from, and then counts as passing. */
const eventBudgetFactor = 4
const minEventBudget = 200_000

interface Violated {
  readonly result: InvariantResult
  readonly reason: string
}

export interface ShrinkBudget {
  /** How many candidates are played. */
  readonly most: number
  readonly onTry: () => void
}

export class Reduction {
  readonly scenario: Scenario
  /** The invariant that every candidate must break, as `part.name`. */
  readonly invariant: string
  /** The parameters that the scenario draws, which each input that it draws has; all others are its own to set. */
  readonly parameters: ReadonlySet<string>
  /** How many candidates were accepted, and how many were played. */
  steps = 0
  tried = 0
  /** Why the invariant broke at first, and the smallest input so far that breaks it for that reason. */
  readonly #reason: string
  #faithful: Input
  readonly #isStrict: boolean
  #smallest: Input
  #broken: Violated
  #events: number
  #most: number
  readonly #seen = new Set<string>()
  readonly #onTry: () => void

  /** The input must break the invariant; if `isStrict`, whatever takes its place must break it for the same reason. */
  constructor(scenario: Scenario, input: Input, invariant: string, { most, onTry }: ShrinkBudget, isStrict = false) {
    this.scenario = scenario
    this.invariant = invariant
    this.parameters = new Set(variedIn(scenario, inputOfRun(scenario, 0, 1)))
    this.#smallest = input
    this.#faithful = input
    this.#isStrict = isStrict
    this.#most = most
    this.#onTry = onTry
    const result = this.#play(input, {})
    const broken = this.#brokenIn(result)
    if (broken === undefined) throw new Error(`The input does not break ${invariant}.`)
    this.#broken = broken
    this.#reason = broken.reason
    this.#events = result.events
    this.#seen.add(JSON.stringify(input))
  }

  /** The smallest input so far that breaks the invariant for the reason for which it broke at first. */
  get smallestWithSameReason(): Input {
    return this.#faithful
  }

  /** Why the invariant breaks in the smallest input, in a sentence. */
  get because(): string {
    return this.#broken.result.violation?.because ?? ""
  }

  get smallest(): Input {
    return this.#smallest
  }

  /** When the invariant breaks in the smallest input, in microseconds. */
  get violatedAt(): number {
    return this.#broken.result.violation?.at ?? this.#smallest.until
  }

  /** Whether the invariant is asked only once faults have stopped. */
  get isEventual(): boolean {
    return this.#broken.result.kind === "eventually"
  }

  /**
   * Takes a candidate if it breaks the invariant too, and says whether it did. Without any effort, none is played twice, and none
   * once the patience is out.
   */
  tryCandidate(candidate: Input, effort?: "whatever it takes"): boolean {
    const input = normalise(this.scenario, candidate)
    const key = JSON.stringify(input)
    if (effort === undefined && (this.#seen.has(key) || !this.hasBudget)) return false
    this.#seen.add(key)
    this.tried++
    this.#onTry()
    const result = this.#play(input, { budget: Math.max(minEventBudget, this.#events * eventBudgetFactor) })
    const broken = this.#brokenIn(result)
    if (broken === undefined || (this.#isStrict && broken.reason !== this.#reason)) return false
    if (broken.reason === this.#reason) this.#faithful = input
    this.#smallest = input
    this.#broken = broken
    this.#events = result.events
    this.steps++
    return true
  }

  /** Plays an input with everything kept: the smallest, or one that may lead to a smaller. */
  replay(input = this.#smallest): RunResult {
    return this.#play(input, { keep: "everything" })
  }

  /** Whether an input puts the invariant to the test at all. */
  exercises(input: Input): boolean {
    const { invariants } = this.#play(input, {})
    return invariants.some(({ part, name, exercised }) => inPart(part, name) === this.invariant && exercised > 0)
  }

  /** Lets a search play so many candidates at most, and leaves the rest of the patience to others. */
  within<A>(most: number, search: () => A): A {
    const all = this.#most
    this.#most = Math.min(all, this.tried + most)
    try {
      return search()
    } finally {
      this.#most = all
    }
  }

  /** Whether another candidate may be played. */
  get hasBudget(): boolean {
    return this.tried < this.#most
  }

  #play(input: Input, options: RunOptions): RunResult {
    const play = () =>
      run(this.scenario, input, {
        keep: "nothing",
        digest: false,
        figures: false,
        stopAtViolation: true,
        only: this.invariant,
        toleratedOnly: true,
        ...options,
      })
    // The reason for a mistake in a program is where it is.
    return this.invariant.endsWith(builtInInvariants.defect.name) ? traced(play) : play()
  }

  #brokenIn(result: RunResult): Violated | undefined {
    if (result.outcome === "escape") return undefined
    const broken = result.invariants.find(
      ({ part, name, verdict }) => inPart(part, name) === this.invariant && verdict === "violated",
    )
    return broken && { result: broken, reason: reasonOf(result, broken) }
  }
}
