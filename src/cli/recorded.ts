/** What a token or a file of `--save` spells: an input of a scenario there is, or one line that says why not. */
import * as Effect from "effect/Effect"
import { applyDesign, decodeToken, readSaved, type Scenario, wrongInput } from "#run"
import { accept, find, refuse } from "./usage.ts"

export const recordedIn = Effect.fnUntraced(function* (what: string, scenarios: readonly Scenario[]) {
  const recorded = yield* accept(/^\s*sg\d+\./.test(what) ? decodeToken(what, scenarios) : readSaved(what))
  const scenario = yield* accept(find("scenario", recorded.input.scenario, scenarios))
  // Applying the design replaces earlier names of its values. A design that cannot be applied is refused below.
  const renamed = applyDesign(scenario, recorded.input, recorded.input.design)
  const input = { ...(renamed._tag === "ok" ? renamed.input : recorded.input), scenario: scenario.name }
  const wrong = wrongInput(scenario, input)
  return wrong === undefined ? { ...recorded, scenario, input } : yield* refuse(wrong)
})
