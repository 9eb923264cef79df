/**
 * Computes the explanation card of a run. A scenario writes the views and sentences for its script. Any other violation gets the
 * default card. In both cases, reruns determine the cause and the fix.
 */

import { parseDesign } from "#simulator/kit"
import type { Card, CardSpec, Input, RunResult, Scenario } from "#simulator/run"
import { finish, type Interruptible } from "#simulator/util"
import { type Analysis, analyse, invariantToExplain, violationOf } from "./analysis.ts"
import { defaultCard } from "./default-card.ts"
import { withChange } from "./fix.ts"
import { Rerunner, read } from "./rerunner.ts"
import { addedFaults, followsScript, hasScriptedFaults, isScript, isWrittenFor, shortened } from "./script.ts"
import { withWrittenFix, writtenCard } from "./written-card.ts"

/** The options of `cardOf`. */
interface CardOptions {
  /** The invariant to explain. The default is the first violated one that the scenario is `about`, or else the first. */
  readonly invariant?: string
  /** Throws if the scenario's written card does not fit the run, instead of returning the default card. */
  readonly isStrict?: boolean
  /** Gives a violation the default card, with its sequence diagrams, even if the scenario has written one. */
  readonly isDefault?: boolean
  /** Fills in the scenario's written card from this run, although its design, parameters or faults are not those of the script. */
  readonly isWritten?: boolean
  /** The card of the scenario's script with the same seed, if it is known. That saves its reruns. */
  readonly scriptCard?: Card | undefined
}

/** Computes a written card. Unless `isStrict` is set, one that throws gives undefined. */
function* attempt(steps: Interruptible<Card>, { isStrict = false }: CardOptions): Interruptible<Card | undefined> {
  try {
    return yield* steps
  } catch (error) {
    if (isStrict) throw error
    return undefined
  }
}

/** Analyses a violation. Its card is the written one if that applies and fits, and otherwise the default card. */
export function* explainViolation(
  rerunner: Rerunner,
  input: Input,
  invariant: string,
  options: CardOptions = {},
): Interruptible<{ readonly card: Card; readonly analysis: Analysis } | undefined> {
  const { scenario } = rerunner
  const spec = specFor(scenario, input, invariant, options)
  if (spec === undefined) {
    const analysis = yield* analyse(rerunner, input, invariant)
    return analysis && { card: defaultCard(analysis), analysis }
  }

  if (options.isWritten || isWrittenFor(scenario, input)) {
    const analysis = yield* analyse(rerunner, input, invariant, spec)
    if (analysis === undefined) return undefined
    const { problem, fixed, fix } = analysis
    const written = fixed && fix && (yield* attempt(writtenCard(spec, problem, fixed, fix, analysis), options))
    return { card: written ?? defaultCard(analysis), analysis }
  }

  // Other faults have the same cause as those of the script if its fix passes them too.
  const script = options.scriptCard ?? (yield* scriptCardInSteps(scenario, input.seed))
  const analysis = yield* analyse(rerunner, input, invariant, script?.fix ? { prefer: script.fix.setting } : spec)
  if (analysis === undefined) return undefined
  const card = defaultCard(analysis)
  return { card: script ? withWrittenFix(card, spec, script, analysis) : card, analysis }
}

/** The scenario's written card, if it is about this violation and this workload. */
const specFor = (scenario: Scenario, input: Input, invariant: string, options: CardOptions): CardSpec | undefined => {
  const isExpected = scenario.expects === "violated" && scenario.about.includes(invariant)
  if (options.isDefault || !isExpected) return undefined
  return options.isWritten || followsScript(scenario, input) ? scenario.card : undefined
}

/** The card of a scenario's script. */
const cardOfScript = (rerunner: Rerunner, spec: CardSpec, script: Input, options: CardOptions) => {
  const added = addedFaults(rerunner.scenario).map((fault) => ({ ...fault, id: `${fault.id}-card` }))
  return cardOfInput(rerunner, spec, { ...script, faults: [...script.faults, ...added] }, options)
}

/** The card of an input that the scenario's written card describes. */
function* cardOfInput(
  rerunner: Rerunner,
  spec: CardSpec,
  input: Input,
  options: CardOptions,
): Interruptible<Card | undefined> {
  const { scenario } = rerunner
  const result = yield* rerunner.traced(input)
  if (result === undefined) return undefined
  const invariant = violationOf(result, options.invariant) ? options.invariant : invariantToExplain(result)
  if (invariant !== undefined) return (yield* explainViolation(rerunner, input, invariant, options))?.card
  if (scenario.expects === "violated") return undefined
  // A scenario that holds has nothing to fix, so its card compares the run with the change that it names.
  const change = spec.change === undefined ? {} : parseDesign(spec.change)
  const changed = yield* rerunner.traced(withChange(scenario, input, change), result.virtualMicros)
  if (changed === undefined) return undefined
  return yield* attempt(writtenCard(spec, yield* read(result), yield* read(changed), change), options)
}

/**
 * Computes the card of a run in steps of a few milliseconds. It reads only the input and the verdicts, so the run may be unfinished.
 * The result is undefined if there is nothing to explain: the run violates nothing, and is not a script with a card.
 */
export function* cardInSteps(
  result: RunResult,
  options: CardOptions = {},
  rerunner = new Rerunner(result.scenario),
): Interruptible<Card | undefined> {
  const { scenario, input } = result
  const { card: spec } = scenario
  if (spec !== undefined && options.isWritten) return yield* cardOfInput(rerunner, spec, input, options)
  const invariant = options.invariant ?? invariantToExplain(result)
  // An unfinished or extended script gets the card of the whole script, unless something unexpected has happened.
  const isExpected = invariant === undefined || (scenario.expects === "violated" && scenario.needsFault !== true)
  if (spec !== undefined && isExpected && followsScript(scenario, input) && hasScriptedFaults(scenario, input))
    return yield* cardOfScript(rerunner, spec, scenario.script(input.seed), options)
  const violated = violationOf(result, invariant)
  if (invariant === undefined || violated === undefined) return undefined
  return (yield* explainViolation(rerunner, shortened(result, violated), invariant, options))?.card
}

/** The card of a complete run with its trace, if that is exactly the script of a scenario that holds, and it does hold. */
export const cardOfPass = (result: RunResult): Card | undefined => {
  const { scenario, input, verdict } = result
  const { card: spec, expects } = scenario
  if (spec === undefined || expects !== "holds" || verdict !== "holds" || !isScript(scenario, input)) return undefined
  return finish(cardOfScript(new Rerunner(scenario, result), spec, input, {}))
}

/**
 * The explanation card of a run: what happened and why, and the same input with the fix. It reruns the input several times.
 *
 * @example
 * const card = cardOf(run(scenario, failingInput))
 */
export const cardOf = (result: RunResult, options: CardOptions = {}): Card | undefined =>
  finish(cardInSteps(result, options))

/** The card of a scenario's script, in steps. It is undefined if the scenario has written none. */
export function* scriptCardInSteps(scenario: Scenario, seed: number): Interruptible<Card | undefined> {
  return scenario.card && (yield* cardOfScript(new Rerunner(scenario), scenario.card, scenario.script(seed), {}))
}
