/** A scenario's own card, for runs other than its script. */
import { expect, it } from "vitest"
import { cardOf } from "#search/report"
import { type Card, type CardSpec, run } from "#simulator/run"
import { scenarioNamed } from "#systems"
import type { Analysis } from "../../../src/search/report/card/analysis.ts"
import { withWrittenFix } from "../../../src/search/report/card/written-card.ts"

it("a default card gets no price if neither its run nor the script has one", () => {
  const { card: spec, ...scenario } = scenarioNamed("list/trim-race")
  const card = cardOf(run(scenario, scenario.script(1))) as Card
  // The written sentences cannot read these runs.
  const analysis = { problem: {}, fixed: {}, subjects: [] } as unknown as Analysis
  expect(card.fix).toBeDefined()
  expect(withWrittenFix(card, spec as CardSpec, card, analysis)).toEqual(card)
})
