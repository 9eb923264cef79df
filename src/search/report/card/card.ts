/**
 * Computes the explanation card of a run. A scenario writes the views and sentences for its script. Any other violation gets the
 * default card. In both cases, reruns determine the cause and the fix.
 */

import * as Result from "effect/Result"
import { type Design, parseDesign, spellDesign } from "#simulator/kit"
import {
  type Card,
  type CardLine,
  type CardSpec,
  type CardView,
  canonicalJson,
  type Input,
  parametersOf,
  parseFaults,
  type RunResult,
  resolveSetup,
  type Scenario,
  statesDuration,
  toSeconds,
} from "#simulator/run"
import { finish, type Interruptible } from "#simulator/util"
import type { ViolatedInvariant } from "../analysis/happened-before.ts"
import { type Analysis, analyse, invariantToExplain, violationOf } from "./analysis.ts"
import { subjectsOf } from "./cause.ts"
import { defaultCard, stepLines } from "./default-card.ts"
import { choicesOf, triedLines, withChange } from "./fix.ts"
import { Rerunner, read, type Traced } from "./rerunner.ts"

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

const isSame = (a: unknown, b: unknown): boolean => canonicalJson(a) === canonicalJson(b)

/** The faults that a card adds to the script of a `needsFault` scenario. */
const addedFaults = ({ card }: Scenario): Input["faults"] =>
  card?.faults === undefined ? [] : Result.getOrThrowWith(parseFaults(card.faults), (line) => new Error(line))

/** Whether an input has the design, the parameters and the operations of the script, which the terminal UI may have extended. */
const followsScript = (scenario: Scenario, input: Input): boolean => {
  if (scenario.fixed !== undefined) return false
  const script = scenario.script(input.seed)
  const settingsOf = (each: Input) => {
    const { design, parameters } = resolveSetup(scenario, each)
    return [design, parameters]
  }
  const { length } = script.operations
  return (
    input.strategy === script.strategy &&
    isSame(settingsOf(input), settingsOf(script)) &&
    isSame(input.operations.slice(0, length), script.operations)
  )
}

/** How long the workload of an extended script continues after the violation, in microseconds. */
const afterViolation = 1_000_000

/** Cuts an extended script soon after its violation, because the terminal UI extends scripts by hours. */
const shortened = ({ scenario, input }: RunResult, { violation }: ViolatedInvariant): Input => {
  if (input.calmAt <= violation.at + afterViolation) return input
  const calmAt = Math.max(violation.at + afterViolation, scenario.script(input.seed).calmAt)
  if (calmAt >= input.calmAt) return input
  const isBefore = ({ at }: { readonly at: number }) => at < calmAt
  const [operations, faults] = [input.operations.filter(isBefore), input.faults.filter(isBefore)]
  return { ...input, operations, faults, calmAt, until: calmAt + input.until - input.calmAt }
}

/** The values that a change replaces, such as `ack=local`. */
const settingBefore = ({ scenario, input }: RunResult, change: Design): string => {
  const all = [...choicesOf(scenario, input), ...parametersOf(scenario)]
  const before = (name: string) =>
    all.find((each) => each.name === name && (typeof each.value === "number") === /^\d+$/.test(change[name] ?? ""))
  return Object.keys(change)
    .map((name) => `${name}=${before(name)?.value}`)
    .join(" ")
}

/** The numbers of the steps that a view pins. */
export const pinsOf = (view: CardView): readonly (number | undefined)[] => {
  switch (view.kind) {
    case "chart":
      return view.pins.flatMap(({ at, step }) => (at >= view.from && at <= view.to ? step : []))
    case "lanes":
      return view.lanes.flatMap(({ spans }) => spans.map(({ step }) => step))
    case "logs":
    case "sequence":
      return view.rows.map(({ step }) => step)
    case "ring":
      return view.owners.map(({ step }) => step)
  }
}

/** How far into a span its step pauses, as a share of the time axis. At its start, nothing of the span is drawn yet. */
const spanLead = 1 / 25

/** The time of the run at which a view shows a step, in seconds. It is undefined unless the step is pinned on a time axis. */
const timeOfPin = (view: CardView, step: number, isLast: boolean): number | undefined => {
  if (view.kind === "sequence") {
    // A board shows the effect of a message only once it has arrived. One that is delayed until the next step pauses at its send.
    const [row, next] = [step, step + 1].map((nth) => view.rows.find((each) => each.step === nth))
    return row?.arrivesAt !== undefined && row.arrivesAt < (next?.at ?? Infinity) ? row.arrivesAt : row?.at
  }
  if (view.kind !== "chart" && view.kind !== "lanes") return undefined
  const spans = view.kind === "lanes" ? view.lanes.flatMap((lane) => lane.spans) : []
  const span = spans.find((each) => each.step === step)
  // A measured span is complete at its end, unless the next step happens during it.
  const next = spans.find((each) => each.step === step + 1)
  const waits = span !== undefined && statesDuration(span) && span.to <= (next?.from ?? (isLast ? view.to : span.from))
  const at =
    view.kind === "chart"
      ? view.pins.find((pin) => pin.step === step)?.at
      : span && Math.min(span.to, waits ? Infinity : span.from + spanLead * (view.to - view.from))
  return at === undefined ? undefined : (view.origin ?? 0) + at / (view.scale ?? 1)
}

const withoutSteps = (view: CardView): CardView =>
  view.kind === "chart"
    ? { ...view, pins: [] }
    : JSON.parse(JSON.stringify(view, (key, value: unknown) => (key === "step" ? undefined : value)))

/** Gives each chart the value axis, and each sequence diagram the clock, that also fits its counterpart on the other side. */
const withSameScale = (views: readonly CardView[], others: readonly CardView[]): readonly CardView[] =>
  views.map((view, nth) => {
    const other = others[nth]
    if (view.kind === "sequence" && other?.kind === "sequence") {
      const starts = [view, other].flatMap(({ origin, rows }) => origin ?? rows[0]?.at ?? [])
      return starts.length === 0 ? view : { ...view, origin: Math.min(...starts) }
    }
    return view.kind === "chart" && other?.kind === "chart" ? { ...view, max: Math.max(view.max, other.max) } : view
  })

const fixLines = (label: string, fix: string, price: string, tried: readonly CardLine[], { read }: CardSpec) => [
  { label, text: fix },
  { label: "Price", text: price },
  ...tried,
  { label: "Read", text: read },
]

/** Fills in a scenario's views and sentences. It throws if they do not fit the runs. `analysis` is absent if the scenario holds. */
function* writtenCard(
  spec: CardSpec,
  problem: Traced,
  fixed: Traced,
  change: Design,
  analysis?: Analysis,
): Interruptible<Card> {
  const { scenario } = problem.result
  const subjects = analysis?.subjects.map(({ id }) => id) ?? []
  const left = spec.views(problem, { isFix: false, problem, subjects })
  yield
  const right = (spec.otherViews ?? spec.views)(fixed, { isFix: true, problem, subjects }).map(withoutSteps)
  yield
  const { answer, steps, times = {}, why, fix, price } = spec.text(problem, fixed, { subjects })
  const pins = left.flatMap(pinsOf)
  const unpinned = steps.findIndex((_, nth) => !pins.includes(nth + 1))
  if (unpinned >= 0) throw new Error(`No view of ${scenario.name} pins step ${unpinned + 1}.`)
  const decidedAt = toSeconds(analysis?.violated.violation.at ?? problem.result.input.calmAt)
  const timeOf = (step: number) =>
    times[step] ?? left.flatMap((view) => timeOfPin(view, step, step === steps.length) ?? [])[0] ?? decidedAt
  const isWorse = fixed.result.verdict === "violated"
  return {
    scenario: scenario.name,
    concept: spec.concept,
    hook: spec.hook,
    // The opening may prompt for a key, which the user has pressed by now.
    question: scenario.opening?.question.replace(/^Press .+?\. /, "") ?? "",
    answer,
    decidedAt,
    problem: {
      tone: analysis ? "bad" : isWorse ? "ok" : "plain",
      heading: spec.headings[0],
      setting: settingBefore(problem.result, change),
      views: withSameScale(left, right),
      lines: [
        ...stepLines(steps.map((text, nth) => ({ at: timeOf(nth + 1), text }))),
        { label: "Why", text: why },
        ...(analysis?.rerun ? [{ label: "Rerun", text: analysis.rerun }] : []),
      ],
    },
    fix: {
      tone: isWorse ? "bad" : analysis ? "ok" : "plain",
      heading: spec.headings[1],
      setting: spellDesign(change),
      views: withSameScale(right, left),
      lines: fixLines(analysis ? "Fix" : "Change", fix, price, triedLines(analysis?.others ?? [], analysis?.fix), spec),
    },
  }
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

/** Whether an input has the script's faults, as far as it lasts. */
const hasScriptedFaults = (scenario: Scenario, { seed, faults, calmAt }: Input): boolean =>
  isSame(
    faults,
    scenario.script(seed).faults.filter(({ at }) => at < calmAt),
  )

/** Whether an input is exactly the script, although it may spell out the scenario's design. */
export const isScript = (scenario: Scenario, input: Input): boolean =>
  followsScript(scenario, input) &&
  isSame({ ...input, design: {}, size: {}, node: 0 }, { ...scenario.script(input.seed), design: {}, size: {}, node: 0 })

/**
 * Adds the written fix and price to a default card whose fix is that of the script. Their numbers come from this run. If the sentences do
 * not fit it, the price is the script's, and says so.
 */
const withWrittenFix = (card: Card, spec: CardSpec, script: Card, { problem, fixed, subjects }: Analysis): Card => {
  if (card.fix === undefined || fixed === undefined || card.fix.setting !== script.fix?.setting) return card
  const [ownFix, ...tried] = card.fix.lines
  const scriptPrice = script.fix.lines.find(({ label }) => label === "Price")?.text
  const { fix, price } = Result.getOrElse(
    Result.try(() => spec.text(problem, fixed, { subjects: subjects.map(({ id }) => id) })),
    () => ({ fix: ownFix?.text ?? "", price: `${scriptPrice} (Measured in the scripted run.)` }),
  )
  return {
    ...card,
    hook: spec.hook,
    problem: { ...card.problem, heading: spec.headings[0] },
    fix: { ...card.fix, heading: spec.headings[1], lines: fixLines("Fix", fix, price, tried, spec) },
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
  const { card, expects, about, needsFault } = scenario
  const isExpected = options.isDefault !== true && expects === "violated" && about.includes(invariant)
  const spec = isExpected && (options.isWritten || followsScript(scenario, input)) ? card : undefined
  const kindsOf = (faults: Input["faults"]) => faults.map(({ kind }) => kind).sort()
  const isWritten =
    options.isWritten ||
    (needsFault ? isSame(kindsOf(input.faults), kindsOf(addedFaults(scenario))) : isScript(scenario, input))
  // Other faults have the same cause as those of the script if its fix passes them too.
  const script =
    spec && !isWritten ? (options.scriptCard ?? (yield* scriptCardInSteps(scenario, input.seed))) : undefined
  const analysis = yield* analyse(rerunner, input, invariant, script?.fix ? { prefer: script.fix.setting } : spec)
  if (analysis === undefined) return undefined
  const { problem, fixed, fix } = analysis
  const written =
    spec && isWritten && fixed && fix
      ? yield* attempt(writtenCard(spec, problem, fixed, fix, analysis), options)
      : undefined
  const shown = written ?? defaultCard(analysis)
  return { card: spec && script ? withWrittenFix(shown, spec, script, analysis) : shown, analysis }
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

/** The views of a whole run, without the numbers of steps. */
export interface KnownViews {
  readonly views: readonly CardView[]
  /** The time of the violation, or else the end of the script, in microseconds. */
  readonly decidedAt: number
}

/**
 * The scenario's views of an input with the script's operations, under any design and faults, without a search for the cause. Their axes
 * are those of the script, and a design that avoids its violation is drawn as the fix. The result is undefined if the scenario has no card,
 * or if its views do not fit the run.
 */
export function* viewsInSteps(scenario: Scenario, input: Input): Interruptible<KnownViews | undefined> {
  const { card, expects, needsFault } = scenario
  const script = scenario.script(input.seed)
  if (card === undefined || input.strategy !== script.strategy || !isSame(input.operations, script.operations))
    return undefined
  const rerunner = new Rerunner(scenario)
  const result = yield* rerunner.traced(input)
  if (result === undefined) return undefined
  const isOwnDesign = followsScript(scenario, input)
  const isFix = expects === "violated" && result.verdict !== "violated" && !isOwnDesign
  const isOwn = isOwnDesign ? needsFault === true || hasScriptedFaults(scenario, input) : !isFix
  const flawed =
    (isOwn ? undefined : yield* rerunner.traced(needsFault ? { ...script, faults: input.faults } : script)) ?? result
  const run = yield* read(result)
  const problem = flawed === result ? run : yield* read(flawed)
  const violated = violationOf(flawed, invariantToExplain(flawed))
  const subjects = violated === undefined ? [] : subjectsOf(problem, violated).map(({ id }) => id)
  try {
    const views = card.views(run, { isFix, problem, subjects }).map(withoutSteps)
    return { views, decidedAt: violationOf(result, invariantToExplain(result))?.violation.at ?? input.calmAt }
  } catch {
    return undefined
  }
}
