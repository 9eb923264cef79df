/** Builds and executes the runs of lessons. It caches them, because several steps of a lesson need the same run. */

import { cardInSteps } from "#search/report"
import { DefinitionError, type Design, declarationOf, isCorrect, spellDesign } from "#simulator/kit"
import {
  type Card,
  type CardSide,
  type CardView,
  findByName,
  type Input,
  type RunResult,
  resolveSetup,
  runInSteps,
  type Scenario,
  targetsOf,
  unmetConstraints,
  withFaults,
} from "#simulator/run"
import { finish, type Interruptible } from "#simulator/util"
import type { Lesson, Repair, Rule, RunSpec } from "./lesson.ts"
import { checkRule, eventsPerSlice, type RuleFailure, type RuleOutcome, rulesOf } from "./rule.ts"

const seed = 1

/** An input with its scenario. */
export interface RunnableInput {
  readonly scenario: Scenario
  readonly input: Input
}

/** The owner of a run, such as a lesson. */
type Subject = RunSpec & Pick<Lesson, "title" | "scenario">

export interface TrialResult {
  /** The first requirement that the run misses, if any. */
  readonly unmet?: { readonly rule: Rule; readonly failure: RuleFailure }
}

/** Whether a repair passed a trial. A design passes if it meets all requirements, and a test passes if it detects the flaw. */
export const isPassed = ({ repairsAreTests = false }: Lesson, { unmet }: TrialResult): boolean =>
  repairsAreTests === (unmet !== undefined)

function* inSlices(steps: Generator<unknown, RunResult>): Interruptible<RunResult> {
  for (;;) {
    const { done, value } = steps.next()
    if (done === true) return value
    yield
  }
}

/** The labels of the lines that a summary leaves out. The lesson has tried its own repairs, and has its own reference. */
const omittedLines = ["Rerun", "Tried", "Read"]

/** Gives a sequence diagram the clock of its run, to which the text of a lesson refers. */
export const withRunClock = (view: CardView): CardView => (view.kind === "sequence" ? { ...view, origin: 0 } : view)

const forSummary = ({ lines, views, ...side }: CardSide): CardSide => {
  const end = lines.findIndex(({ label }) => omittedLines.includes(label))
  return { ...side, views: views.map(withRunClock), lines: end < 0 ? lines : lines.slice(0, end) }
}

export class LessonRunner {
  readonly #scenarios: readonly Scenario[]
  /** Inputs are cached too, because the UI requests them in every frame. */
  readonly #inputs = new Map<string, RunnableInput>()
  readonly #runs = new Map<string, RunResult>()
  readonly #trialResults = new Map<string, TrialResult>()
  readonly #outcomes = new Map<Rule, Map<string, RuleOutcome>>()

  constructor(scenarios: readonly Scenario[]) {
    this.#scenarios = scenarios
  }

  #named({ title }: Subject, name: string): Scenario {
    const found = findByName(this.#scenarios, name)
    if (found === undefined) throw new DefinitionError(`${title}: there is no scenario ${name}`)
    return found
  }

  #cached(key: readonly unknown[], make: () => RunnableInput): RunnableInput {
    const name = JSON.stringify(key)
    const playable = this.#inputs.get(name) ?? make()
    this.#inputs.set(name, playable)
    return playable
  }

  /** Builds the input for a `RunSpec`. Throws if its scenario or its faults are invalid. */
  input(lesson: Subject, spec: RunSpec): RunnableInput {
    return this.#cached([lesson.title, spec], () => this.#input(lesson, spec))
  }

  #input(lesson: Subject, spec: RunSpec): RunnableInput {
    const scenario = this.#named(lesson, spec.scenario ?? lesson.scenario)
    const size = { ...lesson.parameters, ...spec.parameters }
    const input: Input = {
      ...scenario.script(seed),
      design: { ...lesson.design, ...spec.design },
      size,
      core: targetsOf(scenario, { size }).nodes,
    }
    const keptIds = spec.operations ?? lesson.operations
    const operations = input.operations.filter(({ id }) => keptIds?.includes(id) ?? true)
    const faults = spec.faults ?? lesson.faults
    if (faults === undefined) return { scenario, input: { ...input, operations } }
    const withFaultsAdded = withFaults(scenario, { ...input, operations, faults: [] }, faults)
    if (withFaultsAdded._tag === "Failure") throw new DefinitionError(`${lesson.title}: ${withFaultsAdded.failure}`)
    return { scenario, input: withFaultsAdded.success }
  }

  run(lesson: Lesson, spec: RunSpec): RunResult {
    return this.execute(this.input(lesson, spec))
  }

  execute(playable: RunnableInput): RunResult {
    return finish(this.executeInSlices(playable))
  }

  /** Like `execute`, but yields between slices of events, so that a UI stays responsive. */
  *executeInSlices({ scenario, input }: RunnableInput): Interruptible<RunResult> {
    const key = JSON.stringify(input)
    const cached = this.#runs.get(key)
    if (cached !== undefined) return cached
    const result = yield* inSlices(runInSteps(scenario, input, { digest: false }, eventsPerSlice))
    this.#runs.set(key, result)
    return result
  }

  /** Whether a run keeps a rule, and where it first fails if not. */
  check(rule: Rule, runnable: RunnableInput): RuleOutcome {
    return finish(this.checkInSlices(rule, runnable))
  }

  /** Like `check`, but yields between slices of events. `result` is the run, if the caller has it. */
  *checkInSlices(rule: Rule, runnable: RunnableInput, result?: RunResult): Interruptible<RuleOutcome> {
    const key = JSON.stringify(runnable.input)
    const known = this.#outcomes.get(rule) ?? new Map<string, RuleOutcome>()
    this.#outcomes.set(rule, known)
    const outcome = known.get(key) ?? (yield* checkRule(rule, result ?? (yield* this.executeInSlices(runnable))))
    known.set(key, outcome)
    return outcome
  }

  /**
   * The card that ends a lesson: the written card of its scenario, filled in from the lesson's own run. A lesson has none if that card
   * does not fit the run, or if its repairs are tests, because a card recommends a design.
   */
  *summaryInSteps(lesson: Lesson): Interruptible<Card | undefined> {
    if (lesson.repairsAreTests === true) return undefined
    const { scenario, input } = this.input(lesson, {})
    // If the lesson's design is the change that the card makes, its run is the card's right side.
    const left = spellDesign(input.design) === scenario.card?.change ? { ...input, design: {} } : input
    const card = yield* cardInSteps(yield* this.executeInSlices({ scenario, input: left }), { isWritten: true })
    // Only a written card has a question. A computed one is made for debugging.
    if (!card?.question || card.fix === undefined) return undefined
    return { ...card, problem: forSummary(card.problem), fix: forSummary(card.fix) }
  }

  /** Executes all runs of a lesson ahead of time, in slices, so that the student does not wait for them later. */
  *prefetch(lesson: Lesson): Interruptible<void> {
    const { challenge, questions, repairs } = lesson
    const answers = questions.flatMap((each) => each.answers.flatMap(({ rightIf }) => rightIf ?? each.on ?? []))
    for (const spec of [{}, ...answers, challenge.on]) yield* this.checkInSlices(lesson.rule, this.input(lesson, spec))
    for (const repair of repairs) {
      for (const trial of this.trials(lesson, repair)) yield* this.runTrialInSlices(lesson, trial)
      if (lesson.cost !== undefined) yield* this.executeInSlices(this.input(lesson, repair))
    }
  }

  /**
   * Whether a repair is correct beyond its trials. A design must be declared correct, and its parameters must meet the system's
   * constraints. A test must raise no false alarm under the correct design.
   */
  isCorrect(lesson: Lesson, repair: Repair): boolean {
    const { scenario, input } = this.input(lesson, repair)
    const { system, design } = resolveSetup(scenario, input)
    // A lesson on safety may run on a simpler algorithm, whose only flaw is that it can stall.
    const isGiven = ([choice, value]: readonly [string, string]) =>
      lesson.rule.invariant !== "available" &&
      repair.design?.[choice] === undefined &&
      system.designs[choice]?.values[value]?.breaks.join() === "available"
    const repaired = Object.fromEntries(Object.entries(design).filter((each) => !isGiven(each)))
    if (lesson.repairsAreTests !== true)
      return isCorrect(declarationOf(system, repaired)) && unmetConstraints(scenario, input.size).length === 0
    const defaults: Design = Object.fromEntries(
      Object.entries(system.designs).map(([name, choice]) => [name, choice.default]),
    )
    return this.runTrial(lesson, this.input(lesson, { ...repair, design: defaults })).unmet === undefined
  }

  /** The runs that test a repair. */
  trials(lesson: Lesson, repair: Repair): readonly RunnableInput[] {
    return lesson.trials.map((trial) =>
      this.input(lesson, {
        ...trial,
        ...repair,
        design: { ...trial.design, ...repair.design },
        parameters: { ...trial.parameters, ...repair.parameters },
      }),
    )
  }

  /** Whether a repair passes all of its trials. */
  passes(lesson: Lesson, repair: Repair): boolean {
    return this.trials(lesson, repair).every((trial) => isPassed(lesson, this.runTrial(lesson, trial)))
  }

  /** Runs a trial, and checks the lesson's requirements. */
  runTrial(lesson: Lesson, trial: RunnableInput): TrialResult {
    return finish(this.runTrialInSlices(lesson, trial))
  }

  /** The result of a trial, if it has already run. */
  cachedTrial({ name }: Lesson, { input }: RunnableInput): TrialResult | undefined {
    return this.#trialResults.get(JSON.stringify([name, input]))
  }

  /** Like `runTrial`, but yields between slices of events. */
  *runTrialInSlices(lesson: Lesson, trial: RunnableInput): Interruptible<TrialResult> {
    const cached = this.cachedTrial(lesson, trial)
    if (cached !== undefined) return cached
    const result = yield* this.#checkRequirements(lesson, trial)
    this.#trialResults.set(JSON.stringify([lesson.name, trial.input]), result)
    return result
  }

  *#checkRequirements(lesson: Lesson, trial: RunnableInput): Interruptible<TrialResult> {
    const { scenario, input } = trial
    // Traces are large, so only the verdicts of a trial are cached.
    const steps = runInSteps(scenario, input, { digest: false }, eventsPerSlice)
    const result = this.#runs.get(JSON.stringify(input)) ?? (yield* inSlices(steps))
    for (const rule of rulesOf(lesson)) {
      const { failure } = yield* this.checkInSlices(rule, trial, result)
      if (failure !== undefined) return { unmet: { rule, failure } }
    }
    return {}
  }
}
