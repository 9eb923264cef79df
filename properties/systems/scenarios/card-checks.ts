/** Checks the card of a scenario against independent reruns. */

import { expect, vi } from "vitest"
import { cardInSteps, pinsOf } from "#search/report"
import { isCorrect, parseDesign } from "#simulator/kit"
import { type Card, type CardSpec, type CardView, type Input, parseFaults, run, type Scenario } from "#simulator/run"
import { finish } from "#simulator/util"
import { neededFaults } from "../../../src/search/report/card/cause.ts"
import { choicesOf, withChange } from "../../../src/search/report/card/fix.ts"
import type { Rerunner } from "../../../src/search/report/card/rerunner.ts"
import { isTaught, stepDefectsOf } from "../../ui/board/step-checks.ts"
import { expectTallyAgrees } from "../../ui/board/tally-checks.ts"
import { cardFrameOf } from "../../ui/diagrams/card-frame.ts"

const verdictsOnly = { keep: "nothing", digest: false, metrics: false } as const

/** The script, with the faults that the card adds. */
const inputOf = (scenario: Scenario): Input => {
  const script = scenario.script(1)
  const added = scenario.card?.faults === undefined ? undefined : parseFaults(scenario.card.faults)
  if (added?._tag === "Failure") throw new Error(added.failure)
  return added === undefined ? script : { ...script, faults: [...script.faults, ...added.success] }
}

const isEmpty = (view: CardView): boolean => {
  switch (view.kind) {
    case "chart":
      return !(view.max > 0) || view.layers.every(({ values }) => values.length === 0)
    case "lanes":
      return view.lanes.every(({ spans }) => spans.length === 0)
    case "logs":
      return view.rows.every(({ entries }) => entries.length === 0)
    case "sequence":
      return view.rows.every(({ from }) => from === undefined)
    case "ring":
      return view.keys.length === 0
  }
}

const scaleOf = (view: CardView) => ({
  kind: view.kind,
  ...("from" in view && { from: view.from, to: view.to }),
  ...(view.kind === "chart" && { every: view.every, max: view.max }),
  ...(view.kind === "sequence" && { origin: view.origin ?? view.rows[0]?.at }),
})

/** The strings and numbers of a card that come from a failed lookup or calculation. */
const brokenValuesOf = (value: unknown): readonly unknown[] => {
  if (typeof value === "number") return Number.isFinite(value) ? [] : [value]
  if (typeof value === "string") return /\b(NaN|undefined|Infinity|null)\b|\[object /.test(value) ? [value] : []
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(brokenValuesOf) : []
}

const expectWellFormed = (card: Card): void => {
  const { problem, fix = expect.fail("The card has no right side.") } = card
  expect(card.question, "the scenario needs an opening question, and a fix that passes").not.toBe("")
  // The name of a scenario is not computed, and may contain "null".
  expect(brokenValuesOf({ ...card, scenario: "" })).toEqual([])
  expect([card.answer, ...[...problem.lines, ...fix.lines].map(({ text }) => text)]).not.toContain("")
  const steps = problem.lines.flatMap(({ step }) => step ?? [])
  expect([[1], [1, 2], [1, 2, 3]]).toContainEqual(steps)
  expect(new Set(problem.views.flatMap(pinsOf).flatMap((step) => step ?? []))).toEqual(new Set(steps))
  expect([1, 2]).toContain(problem.views.length)
  expect([...problem.views, ...fix.views].filter(isEmpty)).toEqual([])
  expect(fix.views.map(scaleOf)).toEqual(problem.views.map(scaleOf))
}

const expectNothingCut = (card: Card): void => {
  const cut = {
    "80×24, left": cardFrameOf(card, 80, 24, "none", "problem").omitted,
    "80×24, right": cardFrameOf(card, 80, 24, "none", "fix").omitted,
    "120×40": cardFrameOf(card, 120, 40, "none").omitted,
  }
  expect(Object.entries(cut).filter(([, texts]) => texts.length > 0)).toEqual([])
}

const expectFixPasses = (scenario: Scenario, input: Input, setting: string): void => {
  const change = parseDesign(setting)
  expect(run(scenario, withChange(scenario, input, change), verdictsOnly).verdict).toBe("holds")
  const flawed = choicesOf(scenario, input).filter(({ name, values }) => {
    const declaration = values[change[name] ?? ""]
    return declaration !== undefined && !isCorrect(declaration)
  })
  expect(flawed.map(({ name }) => name)).toEqual([])
}

/** The terminal UI plays from the opening, and pauses at each step. */
const expectStepsInOrder = ({ opening }: Scenario, { problem }: Card): void => {
  const steps = problem.lines.flatMap(({ step, at = Number.NaN }) => (step === undefined ? [] : at))
  const times = [(opening?.at ?? 0) / 1000, ...steps]
  expect(times, "the opening and the steps must be in the order of time").toEqual(times.toSorted((a, b) => a - b))
}

/** The card names the faults that `neededFaults` keeps. The violation must disappear without any one of them. */
const expectFaultsAreNeeded = (rerunner: Rerunner, input: Input, invariant: string): void => {
  const { scenario } = rerunner
  const { kept, isMinimal } = finish(neededFaults(rerunner, input, invariant))
  expect(isMinimal).toBe(true)
  for (const fault of kept) {
    const without = { ...input, faults: kept.filter((each) => each !== fault) }
    expect(run(scenario, without, { ...verdictsOnly, only: invariant }).verdict).not.toBe("violated")
  }
}

const withoutTones = (views: readonly CardView[]): unknown =>
  JSON.parse(JSON.stringify(views, (key, value: unknown) => (key === "tone" ? undefined : value)))

/** The terminal UI draws views under any design, so the side of the card must not select their data or their labels. */
const expectSideSelectsOnlyTones = ({ views }: CardSpec, calls: readonly Parameters<CardSpec["views"]>[]): void => {
  expect(calls.length).toBeGreaterThan(0)
  for (const [run, context] of calls) {
    const [left, right] = [false, true].map((isFix) => withoutTones(views(run, { ...context, isFix })))
    expect(left).toEqual(right)
  }
}

/** Computes the card of the rerunner's scenario, and checks that it is complete, and has a true cause and a correct fix. */
export const expectTrueCard = (rerunner: Rerunner): void => {
  const { scenario } = rerunner
  const input = inputOf(scenario)
  // The card reuses the rerunner's runs. The checks of its fix and its cause make their own.
  const result = finish(rerunner.traced(input)) ?? expect.fail("The run did not finish.")
  const spec = scenario.card ?? expect.fail("The scenario has no card.")
  const views = vi.spyOn(spec, "views")
  const card = finish(cardInSteps(result, { isStrict: true }, rerunner)) ?? expect.fail("There is no card.")
  const calls = [...views.mock.calls]
  views.mockRestore()
  expectSideSelectsOnlyTones(spec, calls)
  expectWellFormed(card)
  expectNothingCut(card)
  expectTallyAgrees(result, card)
  expectStepsInOrder(scenario, card)
  if (isTaught(scenario)) expect(stepDefectsOf(result, card)).toEqual([])
  if (scenario.expects === "holds") return
  const violated = result.invariants
    .filter(({ name, verdict }) => verdict === "violated" && scenario.about.includes(name))
    .sort((a, b) => (a.violation?.entry ?? 0) - (b.violation?.entry ?? 0))
  const { name } = violated[0] ?? expect.fail("The script does not violate what the scenario is about.")
  expectFixPasses(scenario, input, card.fix?.setting ?? "")
  expectFaultsAreNeeded(rerunner, input, name)
}
