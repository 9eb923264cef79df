/** Measures the articles' claims, whose verdicts the guide lists. A changed verdict means that a system now teaches something else. */
import { expect, it } from "vitest"
import { LessonRunner } from "#lessons"
import { scenarios } from "#systems"
import { sample } from "../../support/thorough/scale.ts"
import { articles } from "./articles.ts"
import type { Claim, Experiment } from "./claim.ts"

const runner = new LessonRunner(scenarios)
const claims = articles.flatMap((article) => article.claims)

const measured = (claim: Claim, { measure = claim.measure, ...spec }: Experiment) =>
  measure(runner.execute(runner.input({ title: claim.section, scenario: spec.scenario }, spec)))

it.each(sample(claims, 6))("the claim in $section has its recorded verdict: $claims", (claim) => {
  const readings = [claim.asStated, claim.variation].flatMap((each) => (each ? [measured(claim, each)] : []))
  const [asStated, varied = true] = readings.map(({ value }) => claim.expects.isMet(value))
  const verdict = !asStated ? "wrong" : varied ? "right" : "imprecise"
  const figures = `the claim needs ${claim.expects.text}, and ${readings.map(({ text }) => text).join("; ")}`
  expect(verdict, figures).toBe(claim.verdict)
})
