/** Fills in the card that a scenario has written, from the run with the problem and the run with the change. */

import * as Result from "effect/Result"
import { assert, type Design, spellDesign } from "#simulator/kit"
import {
  type Card,
  type CardLine,
  type CardSpec,
  type CardView,
  type RunResult,
  replayOutcomeOf,
  resolveSetup,
  toSeconds,
} from "#simulator/run"
import { maskData } from "#simulator/text"
import type { Interruptible } from "#simulator/util"
import type { Analysis } from "./analysis.ts"
import { stepLines } from "./default-card.ts"
import { isParameterChange, triedLines } from "./fix.ts"
import { pinsOf, timeOfPin, withoutSteps } from "./pins.ts"
import type { Traced } from "./rerunner.ts"

/** The values that a change replaces, such as `ack=local`. */
const settingBefore = ({ scenario, input }: RunResult, change: Design): string => {
  const { design, parameters } = resolveSetup(scenario, input)
  const settings = Object.entries(change).map(([name, value]) => {
    const before = isParameterChange(scenario, name, value) ? parameters[name] : design[name]
    assert(before !== undefined, "a change names a parameter or a design choice")
    return `${name}=${before}`
  })
  return settings.join(" ")
}

/** The time from which a sequence diagram counts. An empty one may have none. */
const startOf = ({ origin, rows }: Extract<CardView, { kind: "sequence" }>): number | undefined => origin ?? rows[0]?.at

/** The time of a step in the first view that has one for it. */
const pinnedTimeOf = (views: readonly CardView[], step: number, isLast: boolean): number | undefined =>
  views.map((view) => timeOfPin(view, step, isLast)).find((time) => time !== undefined)

/** Gives each chart the value axis, and each sequence diagram the clock, that also fits its counterpart on the other side. */
const withSameScale = (views: readonly CardView[], others: readonly CardView[]): readonly CardView[] =>
  views.map((view, nth) => {
    const other = others[nth]
    if (view.kind === "sequence" && other?.kind === "sequence") {
      const starts = [view, other].map(startOf).filter((start) => start !== undefined)
      return starts.length === 0 ? view : { ...view, origin: Math.min(...starts) }
    }
    return view.kind === "chart" && other?.kind === "chart" ? { ...view, max: Math.max(view.max, other.max) } : view
  })

type Outcome = ReturnType<typeof replayOutcomeOf>

/** A side that holds is marked as good only in contrast to one that fails. One that only avoids the violation is not. */
const toneOf = (own: Outcome, other: Outcome): Card["problem"]["tone"] => {
  if (own === "violated") return "bad"
  return own === "holds" && other === "violated" ? "ok" : "plain"
}

const fixLines = (label: string, fix: string, price: string, tried: readonly CardLine[], { read }: CardSpec) => [
  { label, text: fix },
  { label: "Price", text: price },
  ...tried,
  { label: "Read", text: read },
]

/** Fills in a scenario's views and sentences. It throws if they do not fit the runs. `analysis` is absent if the scenario holds. */
export function* writtenCard(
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
  const timeOf = (step: number) => {
    const stated = times[step]
    if (stated !== undefined) return stated
    // A view without a time axis shows the state at the verdict.
    return pinnedTimeOf(left, step, step === steps.length) ?? decidedAt
  }
  const isViolated = analysis !== undefined
  const tried = isViolated ? triedLines(analysis.others, analysis.fix) : []
  const before = problem.result.verdict
  const after = isViolated ? replayOutcomeOf(fixed.result, analysis.violated.name) : fixed.result.verdict
  return maskData({
    scenario: scenario.name,
    concept: spec.concept,
    hook: spec.hook,
    // The opening may prompt for a key, which the user has pressed by now.
    question: scenario.opening?.question.replace(/^Press .+?\. /, "") ?? "",
    answer,
    decidedAt,
    problem: {
      tone: toneOf(before, after),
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
      tone: toneOf(after, before),
      heading: spec.headings[1],
      setting: spellDesign(change),
      views: withSameScale(right, left),
      lines: fixLines(isViolated ? "Fix" : "Change", fix, price, tried, spec),
    },
  })
}

/**
 * Adds the written fix and price to a default card whose fix is that of the script. Their numbers come from this run. If the sentences do
 * not fit it, the price is the script's, and says so.
 */
export const withWrittenFix = (
  card: Card,
  spec: CardSpec,
  script: Card,
  { problem, fixed, subjects }: Analysis,
): Card => {
  if (card.fix === undefined || fixed === undefined || card.fix.setting !== script.fix?.setting) return card
  const [ownFix, ...tried] = card.fix.lines
  assert(ownFix !== undefined, "the fix of a default card starts with its Fix line")
  const scriptPrice = script.fix.lines.find(({ label }) => label === "Price")?.text
  const written = Result.try(() => maskData(spec.text(problem, fixed, { subjects: subjects.map(({ id }) => id) })))
  if (Result.isFailure(written) && scriptPrice === undefined) return card
  const { fix, price } = Result.getOrElse(written, () => ({
    fix: ownFix.text,
    price: `${scriptPrice} (Measured in the scripted run.)`,
  }))
  return {
    ...card,
    hook: spec.hook,
    problem: { ...card.problem, heading: spec.headings[0] },
    fix: { ...card.fix, heading: spec.headings[1], lines: fixLines("Fix", fix, price, tried, spec) },
  }
}
