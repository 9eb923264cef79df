/** Every scenario can run as an open-ended session, and the session's input produces the same trace headless. */
import { expect, it } from "vitest"
import { Run } from "#simulator/run"
import { scenarios } from "#systems"
import { Session } from "../../../src/ui/session/session.ts"
import { rotating } from "../../support/thorough/scale.ts"
import { lasts } from "../scenes.ts"

it.each(rotating(scenarios, 12).map((scenario) => [scenario.name, scenario] as const))("%s", (_, scenario) => {
  const session = new Session(scenario, { lasts })
  for (let slices = 0; slices < 40; slices++) session.pass(100_000)
  // A violation pauses between entries of the same time. Advance slightly, so that all of them are included.
  const { head } = session
  while (session.head <= head && !session.run.ended) session.pass(1)
  const again = new Run(session.scenario, session.inputAt((Math.floor(session.head / 1000) + 1) * 1000))
  again.advance(session.head)
  expect(again.trace.digest).toBe(session.run.trace.digest)
})
